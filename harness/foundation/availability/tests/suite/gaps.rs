//! Gaps in service on thousands of small random histories, checked against an oracle that looks at every moment
//! separately.

use stormglass_availability::{ClusterEvents, Label, MeasurementSettings, measure};
use stormglass_core::history::{History, Outcome};
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::time::{Duration, Time};

/// An operation in nanoseconds: when it was invoked, when it completed if it did, and whether it succeeded.
type Op = (u64, Option<u64>, bool);

fn random(seed: u64) -> Vec<Op> {
    let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Workload), Purpose::Workload);
    let mut ops: Vec<Op> = (0..draws.between(1, 8))
        .map(|_| {
            let invoked = draws.below(40);
            let completed = (draws.below(8) > 0).then(|| invoked + draws.below(9));
            (invoked, completed, completed.is_some() && draws.below(2) == 0)
        })
        .collect();
    ops.sort_by_key(|op| op.0);
    ops
}

/// Whether the moment half a nanosecond after `tick` is in a gap, directly from the definition: clients are sending
/// requests (pauses up to `quiet` included), and one of them has waited since the last success.
fn in_gap(ops: &[Op], quiet: u64, tick: u64) -> bool {
    let end = ops.iter().map(|op| op.1.unwrap_or(op.0)).max().expect("at least one operation");
    let answers: Vec<u64> = ops.iter().filter(|op| op.2).filter_map(|op| op.1).collect();
    let request = |op: &Op| {
        let next = answers.iter().copied().filter(|&answer| answer >= op.0).min();
        (op.0, op.1.or(next).unwrap_or(end))
    };
    let requests: Vec<(u64, u64)> = ops.iter().map(request).collect();
    let covered = requests.iter().any(|&(from, until)| from <= tick && tick < until);
    let before = requests.iter().filter(|request| request.0 <= tick).map(|request| request.1).max();
    let after = requests.iter().map(|request| request.0).filter(|&from| from > tick).min();
    let bridged = before.zip(after).is_some_and(|(before, after)| after - before.min(after) <= quiet);
    let last = answers.iter().copied().filter(|&answer| answer <= tick).max();
    let waited = requests.iter().any(|&(from, until)| from <= tick && last.is_none_or(|last| until > last));
    (covered || bridged) && waited
}

/// On 20,000 histories, the measured gaps cover exactly the moments that the definition gives.
#[test]
fn measured_gaps_agree_with_the_definition() {
    let mut judged = 0;
    for seed in 0..20_000 {
        let (ops, quiet) = (random(seed), seed % 7);
        let mut history: History<(), ()> = History::new();
        for &(invoked, completed, ok) in &ops {
            let id = history.invoke(ProcessId(0), ClientId(0), (), Time::from_nanos(invoked));
            let outcome = if ok { Outcome::Ok(()) } else { Outcome::Fail("".into()) };
            if let Some(completed) = completed {
                history.complete(id, outcome, None, Time::from_nanos(completed));
            }
        }
        let settings = MeasurementSettings {
            shortest: Duration::ZERO,
            quiet: Duration::from_nanos(quiet),
            ..MeasurementSettings::default()
        };
        let label = |_: &_| Label { region: String::new(), kind: String::new() };
        let Ok(measured) = measure(&history, label, &ClusterEvents::default(), &settings) else { continue };
        judged += 1;
        let gaps = &measured.whole().unavailable;
        for tick in 0..60 {
            let (at, next) = (Time::from_nanos(tick), Time::from_nanos(tick + 1));
            let measured = gaps.iter().any(|gap| gap.from <= at && next <= gap.until);
            assert_eq!(
                measured,
                in_gap(&ops, quiet, tick),
                "seed {seed}, tick {tick}, quiet {quiet}: {ops:?}\n{gaps:?}"
            );
        }
    }
    assert!(judged > 15_000, "only {judged} histories could be measured");
}
