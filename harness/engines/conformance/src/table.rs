//! The table of all rows and engines, followed by reasons for cells that differ from the kernel's.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use stormglass_report::columns;

use crate::known_differences::known_reason;
use crate::suite::Row;

/// Returns the table as text, and the number of unexplained differences.
#[must_use]
pub fn table(rows: &[Row]) -> (String, usize) {
    let cell =
        |row: &Row, column: usize| row.cells.get(column).map_or(String::new(), |(_, cell)| cell.to_string());
    let lines =
        rows.iter().map(|row| [row.subject.name(), cell(row, 0), cell(row, 1), cell(row, 2), cell(row, 3)]);
    let names = rows.first().map(|row| row.cells.iter().map(|(engine, _)| engine.name()).collect::<Vec<_>>());
    let names = names.unwrap_or_default();
    let name = |column: usize| names.get(column).copied().unwrap_or_default();
    let mut text = columns(["", name(0), name(1), name(2), name(3)], lines);
    let (reasons, unexplained) = reasons(rows);
    for (reason, cells) in &reasons {
        write!(text, "\n{}: {reason}.\n", cells.join(", ")).expect("writing to a string never fails");
    }
    for (cell, evidence) in &unexplained {
        write!(text, "\nUNEXPLAINED {cell}: {evidence}\n").expect("writing to a string never fails");
    }
    (text, unexplained.len())
}

type Reasons = BTreeMap<&'static str, Vec<String>>;

/// Groups differing cells by reason. Also returns those without a known reason, with their evidence.
fn reasons(rows: &[Row]) -> (Reasons, Vec<(String, String)>) {
    let (mut reasons, mut unexplained) = (Reasons::new(), Vec::new());
    for row in rows {
        let Some(((_, kernel), others)) = row.cells.split_first() else { continue };
        for (engine, cell) in others.iter().filter(|(_, cell)| !cell.agrees_with(kernel)) {
            let name = format!("{} on {}", row.subject.name(), engine.name());
            match known_reason(&row.subject, *engine, kernel, cell) {
                Some(reason) => reasons.entry(reason).or_default().push(name),
                None => unexplained.push((name, format!("{cell}, kernel: {kernel}\n{}", cell.evidence))),
            }
        }
    }
    (reasons, unexplained)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cell::{Cell, CellResult};
    use crate::engines::EngineId;
    use crate::suite::RowSubject;
    use stormglass_plan::engine::Effect;
    use stormglass_plan::kind::Kind;

    fn row(kind: Kind, ours: (CellResult, u64), theirs: (CellResult, u64)) -> Row {
        let cell = |(result, dropped)| Cell {
            result,
            effect: Some(Effect { dropped, ..Effect::default() }),
            note: String::new(),
            evidence: "because".to_owned(),
        };
        let cells = vec![(EngineId::Kernel, cell(ours)), (EngineId::Turmoil, cell(theirs))];
        Row { subject: RowSubject::Fault(kind), cells }
    }

    /// Different verdicts, and faults without effect, are reported with their evidence. The size of an effect may differ.
    #[test]
    fn unexplained_differences_are_reported_and_counted() {
        let violated = || CellResult::Violated("linearizable".to_owned());
        let rows = [
            row(Kind::Loss, (CellResult::Ok, 3), (CellResult::Ok, 4)),
            row(Kind::Partition, (CellResult::Ok, 3), (violated(), 3)),
            row(Kind::Sever, (CellResult::Ok, 3), (CellResult::Ok, 0)),
            row(Kind::Wipe, (CellResult::Ok, 3), (CellResult::ExpectedLoss, 3)),
        ];
        let (text, unexplained) = table(&rows);
        assert_eq!(unexplained, 2, "{text}");
        assert!(text.contains("UNEXPLAINED partition on turmoil: violated · linearizable"), "{text}");
        assert!(text.contains("UNEXPLAINED sever on turmoil: ok · nothing"), "{text}");
        assert!(text.contains("wipe on turmoil: the fault destroyed data"), "{text}");
    }
}
