//! One minimal example of every anomaly: a handwritten history that shows only this anomaly.

use stormglass_check::isolation::{Analysis, Anomaly, Class, Level, OrderSource, analyse};

use super::by_hand::{HistoryOf, history, names};

/// The transactions of an example, over lists or over registers.
enum Example {
    Lists(&'static [&'static str]),
    Registers(&'static [&'static str]),
}

use Example::{Lists, Registers};

/// Every anomaly needs an example here.
fn example(anomaly: Anomaly) -> Example {
    match anomaly {
        Anomaly::DuplicateElements => Lists(&["a x 1", "r x 1,1"]),
        Anomaly::UnwrittenRead => Lists(&["r x 9"]),
        Anomaly::CyclicVersions => Registers(&["r x 2; w x 1", "r x 1; w x 2"]),
        Anomaly::IncompatibleOrder => Lists(&["a x 1", "a x 2", "r x 1,2", "r x 2,1"]),
        Anomaly::G1a => Lists(&["fail a x 1", "r x 1"]),
        Anomaly::DirtyUpdate => Lists(&["fail a x 1", "a x 2", "r x 1,2"]),
        Anomaly::G1b => Lists(&["a x 1; a x 2", "r x 1"]),
        Anomaly::FutureRead => Lists(&["r x 1; a x 1"]),
        Anomaly::Internal => Lists(&["a x 1; r x -"]),
        Anomaly::LostUpdate => Lists(&["r x -; a x 1", "r x -; a x 2", "r x 1,2"]),
        Anomaly::Cycle(class, order_source) => Lists(cycle(class, order_source)),
        // Variants for process order and real time use the same search with more constraints.
        Anomaly::NoSnapshotOrder(_) => Registers(NO_SNAPSHOT_ORDER),
        // In either order of the writes of a, there is write skew.
        Anomaly::NoOrder(_) => Registers(&["w a 1; w b 1", "w a 2; r b 1", "r a 1; w b 2"]),
        Anomaly::NonMonotonicView => {
            Registers(&["w x 1; w y 1", "w x 2; w y 2", "r x 1; r y 2", "r x 2; r y 1"])
        }
        Anomaly::FracturedRead => Registers(&["w x 1; w y 1", "w x 2; w y 2", "r x 1; r y 2"]),
        Anomaly::CausalityViolation => {
            Registers(&["w x 1", "w x 2", "r x 1; w y 1", "r x 2; w z 1", "r y 1; r x 2", "r z 1; r x 1"])
        }
    }
}

fn cycle(class: Class, order_source: OrderSource) -> &'static [&'static str] {
    match (class, order_source) {
        (Class::G0, OrderSource::Data) => &["a x 1; a y 1", "a x 2; a y 2", "r x 1,2; r y 2,1"],
        (Class::G0, OrderSource::Process) => &["p1 0-1 a x 1", "p1 2-3 a x 2", "5-6 r x 2,1"],
        (Class::G0, OrderSource::Realtime) => &["0-1 a x 1", "2-3 a x 2", "5-6 r x 2,1"],
        (Class::G1c, OrderSource::Data) => &["a x 1; r y 1", "a y 1; r x 1"],
        (Class::G1c, OrderSource::Process) => &["p1 0-1 r x 1", "p1 2-3 a x 1"],
        (Class::G1c, OrderSource::Realtime) => &["0-1 r x 1", "2-3 a x 1"],
        (Class::GSingle, OrderSource::Data) => &["a x 1; a y 1", "a y 2", "r x -; r y 1,2"],
        (Class::GSingle, OrderSource::Process) => {
            &["0-9 a x 1; a y 1", "p1 0-1 a y 2", "p1 2-9 r x -", "2-9 r y 1,2"]
        }
        (Class::GSingle, OrderSource::Realtime) => &["0-1 a x 1", "2-3 r x -"],
        (Class::GNonadjacent, OrderSource::Data) => &["a x 1", "a y 1", "r x 1; r y -", "r x -; r y 1"],
        (Class::GNonadjacent, OrderSource::Process) => {
            &["p1 0-5 a x 1", "0-9 a y 1", "0-9 r x -; r y 1", "p1 6-9 r y -"]
        }
        (Class::GNonadjacent, OrderSource::Realtime) => {
            &["p1 0-5 a x 1", "0-9 a y 1", "0-9 r x -; r y 1", "6-9 r y -"]
        }
        (Class::G2Item, OrderSource::Data) => &["r x -; a y 1", "r y -; a x 1"],
        (Class::G2Item, OrderSource::Process) => &["p1 0-2 a y 1", "0-9 r y -; a x 1", "p1 3-9 r x -"],
        (Class::G2Item, OrderSource::Realtime) => &["p1 0-2 a y 1", "0-9 r y -; a x 1", "3-9 r x -"],
    }
}

/// Two registers with two writes each, in an unknown order. Reads see all four states, but every order has at most
/// three of them.
const NO_SNAPSHOT_ORDER: &[&str] =
    &["w x 1", "w x 2", "w y 1", "w y 2", "r x 1; r y 1", "r x 2; r y 2", "r x 1; r y 2", "r x 2; r y 1"];

fn every_anomaly() -> Vec<Anomaly> {
    let cycles = Class::ALL
        .into_iter()
        .flat_map(|class| OrderSource::ALL.map(|order_source| Anomaly::Cycle(class, order_source)));
    [
        Anomaly::DuplicateElements,
        Anomaly::UnwrittenRead,
        Anomaly::CyclicVersions,
        Anomaly::IncompatibleOrder,
        Anomaly::G1a,
        Anomaly::DirtyUpdate,
        Anomaly::G1b,
        Anomaly::FutureRead,
        Anomaly::Internal,
        Anomaly::LostUpdate,
        Anomaly::NonMonotonicView,
        Anomaly::FracturedRead,
        Anomaly::CausalityViolation,
    ]
    .into_iter()
    .chain(cycles)
    .chain([Anomaly::NoSnapshotOrder(OrderSource::Data), Anomaly::NoOrder(OrderSource::Data)])
    .collect()
}

fn analysed(anomaly: Anomaly) -> Analysis {
    match example(anomaly) {
        Lists(lines) => {
            let history: HistoryOf<Vec<u64>> = history(lines);
            analyse(&history)
        }
        Registers(lines) => {
            let history: HistoryOf<Option<u64>> = history(lines);
            analyse(&history)
        }
    }
}

/// Each example shows exactly its anomaly, and every level that forbids the anomaly names it in its verdict.
#[test]
fn every_anomaly_has_an_example_and_the_verdict_names_it() {
    for anomaly in every_anomaly() {
        let analysis = analysed(anomaly);
        let mut expected = vec![anomaly.to_string()];
        if anomaly == Anomaly::CausalityViolation {
            // This causality violation also leaves no order of snapshots.
            expected.insert(0, "no-snapshot-order".to_owned());
        }
        assert_eq!(names(&analysis), expected);
        let verdict = analysis.verdict(Level::StrictSerializable);
        let violation = verdict.violation().expect("the strongest level forbids everything");
        assert!(expected.contains(&violation.subject.clone().expect("an anomaly")), "{anomaly}: {verdict}");
        let own = Level::ALL.into_iter().find(|level| level.forbids(anomaly)).expect("some level forbids it");
        let verdict = analysis.verdict(own);
        let violation = verdict.violation().expect("it is forbidden");
        assert_eq!(violation.subject, Some(anomaly.to_string()), "{own}");
        assert!(
            violation.summary.starts_with(anomaly.meaning()) || violation.summary.contains(anomaly.meaning())
        );
        assert!(!violation.operations.is_empty() && !violation.evidence.is_empty(), "{anomaly}");
    }
}
