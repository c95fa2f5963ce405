//! Runs that are paused, copied, continued without faults, and traced.

use std::sync::{Arc, Mutex};

use crate::common::ms;
use crate::storm::{probe, storm};
use stormglass_core::trace::{Kind, Logs};
use stormglass_kernel::{Kernel, MonitoredRun};
use stormglass_plan::engine::{Engine as _, Tracing};

/// A run that is paused and copied has the same result as an uninterrupted run, and so has the copy.
#[test]
fn a_paused_run_and_its_copy_have_the_same_result() {
    let plan = Arc::new(storm(4));
    let whole = Kernel.run(&probe(), &plan, Tracing::Off);
    let mut run = MonitoredRun::new(&probe(), &plan, Tracing::Off);
    for after in [0, 300, 301, 1_500, 2_900] {
        run.run_until(ms(after));
        assert!(run.world().now() <= ms(after));
        for copy in [run.clone(), run.clone()] {
            let run = copy.finish();
            assert_eq!(
                (run.digest, &run.stats, &run.recovery),
                (whole.digest, &whole.stats, &whole.recovery)
            );
        }
    }
    while run.step(ms(100_000)) {}
    assert_eq!(run.finish().digest, whole.digest);
}

/// After faults are cancelled, no fault begins. Before that, the run is the same.
#[test]
fn cancelled_faults_do_not_begin() {
    let plan = Arc::new(storm(4));
    let whole = Kernel.run(&probe(), &plan, Tracing::Off);
    for after in [0, 900, 1_500] {
        let mut run = MonitoredRun::new(&probe(), &plan, Tracing::Off);
        run.run_until(ms(after));
        run.world_mut().cancel_faults();
        let begun: Vec<_> = run.finish().injected_faults.iter().map(|injected| injected.at).collect();
        let expected: Vec<_> =
            whole.injected_faults.iter().map(|injected| injected.at).filter(|&at| at <= ms(after)).collect();
        assert_eq!(begun, expected);
    }
    assert!(whole.injected_faults.len() > 2);
}

/// An overview of a run is its trace without messages, timers and syncs.
#[test]
fn a_story_is_a_part_of_the_trace() {
    let plan = Arc::new(storm(4));
    let [all, overview] =
        [Tracing::On, Tracing::Overview].map(|tracing| Kernel.run(&probe(), &plan, tracing).trace.unwrap());
    let kinds = [Kind::Start, Kind::Crash, Kind::Fault, Kind::Phase, Kind::Event, Kind::Log];
    let part: Vec<_> = all.records.iter().filter(|record| kinds.contains(&record.kind)).cloned().collect();
    assert!(part.len() > 10 && part.len() < all.records.len() / 2);
    assert_eq!(overview.records, part);
}

/// Returns one line for each call.
struct LineCounter(Mutex<u64>);

impl Logs for LineCounter {
    fn take(&self) -> Vec<String> {
        let mut count = self.0.lock().unwrap();
        *count += 1;
        vec![format!("line {count}")]
    }
}

/// Log lines of a step are recorded between the input and the effects of the step, with its time and host.
#[test]
fn log_lines_belong_to_their_step() {
    let plan = Arc::new(storm(4));
    let logs = Arc::new(LineCounter(Mutex::new(0)));
    let mut run = MonitoredRun::new(&probe(), &plan, Tracing::On);
    run.world_mut().record_logs(logs);
    let run = run.finish();
    let records = run.trace.unwrap().records;
    assert_eq!(run.digest, Kernel.run(&probe(), &plan, Tracing::Off).digest);
    let mut logged = 0;
    for pair in records.windows(2) {
        let inputs = [Kind::Start, Kind::Deliver, Kind::Timer, Kind::Sync, Kind::Invoke];
        if pair[1].kind == Kind::Log && inputs.contains(&pair[0].kind) {
            logged += 1;
            assert_eq!(
                (pair[1].at, pair[1].address, pair[1].cause),
                (pair[0].at, pair[0].address, pair[0].id)
            );
        }
    }
    assert!(logged > 100, "{logged}");
}

#[test]
fn a_log_line_is_never_taken_for_a_note_of_the_kernel() {
    struct Impostor;
    impl Logs for Impostor {
        fn take(&self) -> Vec<String> {
            vec!["role: impostor".to_owned()]
        }
    }
    let mut run = MonitoredRun::new(&probe(), &Arc::new(storm(4)), Tracing::Overview);
    run.world_mut().record_logs(Arc::new(Impostor));
    let mut events = run.finish().trace.unwrap().records;
    events.retain(|event| event.text == "role: impostor");
    assert!(!events.is_empty() && events.iter().all(|event| event.note().is_none()));
}
