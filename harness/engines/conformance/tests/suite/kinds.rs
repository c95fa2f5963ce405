//! Every kind of fault has an effect on every engine, and the verdict is the kernel's.

use stormglass_conformance::engines::EngineId;
use stormglass_conformance::suite::{Row, RowSubject, run};
use stormglass_conformance::table::table;
use stormglass_core::facts::Facts;
use stormglass_plan::kind::Kind;

fn rows(engines: &[EngineId]) -> Vec<Row> {
    let kinds = Kind::ALL.iter().filter(|kind| kind.unfit(Facts::default()).is_none());
    let kinds: Vec<RowSubject> = kinds.map(|&kind| RowSubject::Fault(kind)).collect();
    assert_eq!(kinds.len(), 43);
    let rows = run(&kinds, engines, 0, |_| ());
    let (text, unexplained) = table(&rows);
    assert_eq!(unexplained, 0, "{text}");
    for row in &rows {
        for (engine, cell) in &row.cells {
            assert!(cell.had_effect(), "{} did nothing on {}", row.subject.name(), engine.name());
        }
    }
    rows
}

#[test]
fn every_kind_of_fault_has_an_effect_in_virtual_time() {
    rows(&EngineId::VIRTUAL);
}

#[test]
fn every_kind_of_fault_has_an_effect_in_real_time() {
    rows(&[EngineId::Kernel, EngineId::Tokio]);
}
