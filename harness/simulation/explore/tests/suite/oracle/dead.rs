//! A system that stops answering fails `recovers`, with and without a promise. One that only fails now and then passes.

use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::workload::{Kv, Mix};

use super::*;

const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// The checks that some seeds of the default phases violate: 21 s of requests, 7 s without, and 2 s at the end.
fn violated(toy: &Toy, faults: &[TimedFault]) -> Vec<String> {
    let workload = Kv { rate: 20, mix: Mix { read: 1, write: 1, cas: 0 }, ..Kv::default() };
    let scenario = Scenario::named("toy/dies").about("It answers.").system("toy").nodes(1).workload(workload);
    let scenario = Scenario { params: to_table(toy), faults: faults.to_vec(), ..scenario };
    let case =
        Registry::new().with(SystemUnderTest::<Toy>::unjudged()).get("toy").unwrap().case(&scenario).unwrap();
    let mut checks: Vec<String> =
        (0..20).map(|seed| case.run(Seed(seed), Tracing::Off).unwrap().verdict.check().to_owned()).collect();
    checks.dedup();
    checks
}

fn pause() -> TimedFault {
    TimedFault::at(secs(2)).lasts(secs(1)).inject(Fault::Pause(Pause { target: Target::All }))
}

#[test]
fn a_system_that_stops_for_ever_fails() {
    for promise in [None, Some(secs(1)), Some(secs(10))] {
        for deadline in [None, Some(Duration::from_millis(300))] {
            for faults in [&[][..], &[pause()]] {
                for from in [secs(2), secs(25), Duration::from_millis(28_300)] {
                    let (span, toy) = (vec![(from, secs(99))], Toy { promise, deadline, ..Toy::default() });
                    // Before the promised time, only a silence that long is a violation.
                    if promise == Some(secs(10)) && !faults.is_empty() && from > secs(2) {
                        continue;
                    }
                    for toy in [Toy { ignores: span.clone(), ..toy.clone() }, Toy { refuses: span, ..toy }] {
                        assert_eq!(violated(&toy, faults), ["recovers"], "{toy:?} {faults:?}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_system_without_a_promise_may_fail_for_long_but_not_often() {
    assert_eq!(violated(&Toy { errors: 50, ..Toy::default() }, &[pause()]), ["recovers"]);
    assert_eq!(violated(&Toy { refuses: vec![(secs(2), secs(20))], ..Toy::default() }, &[pause()]), [""]);
}

/// The promised time counts from the end of the fault, not from the end of the phase.
#[test]
fn a_fault_excuses_no_outage_beyond_the_promised_time() {
    let toy = |until| Toy { refuses: vec![(secs(2), secs(until))], promise: Some(secs(3)), ..Toy::default() };
    assert_eq!(violated(&toy(6), &[pause()]), [""]);
    assert_eq!(violated(&toy(8), &[pause()]), ["recovers"]);
}

/// The toy reports what it forgets at 2 s. It is silent about the wipe, after which its only key is written before it is read.
#[test]
fn a_reported_loss_does_not_vouch_for_a_later_one() {
    let verdict = |later: &str| {
        let text = format!(
            "name = 'toy'\nabout = 'A drill.'\nsystem = 'toy'\nbudget = 'unlimited'\ncluster.nodes = 1\nchecks = ['availability']\n\
             params = {{ forgets = ['1800ms', '2s'], reports = true, deadline = '100ms' }}\navailability.lost-writes = 30\n\
             workload.kv = {{ keys = 1, rate = 50, mix = {{ read = 1, write = 50, cas = 0 }} }}\n\
             fault = [{{ at = '2s', lasts = '100ms', inject.isolate.target = 'one' }}, {later}]"
        );
        let scenario = stormglass_files::Source::new("toy.toml", text).scenario(&["toy"]).unwrap();
        let registry = Registry::new().with(stormglass_explore::linearizable_kv::<Toy>());
        registry.get("toy").unwrap().case(&scenario).unwrap().run(Seed(0), Tracing::Off).unwrap().verdict
    };
    assert!(verdict("").is_ok(), "{}", verdict(""));
    let wiped = verdict("{ at = '6s', lasts = '100ms', inject.wipe.target = 'one' }").to_string();
    assert!(wiped.contains("more than 30 may be lost"), "{wiped}");
}
