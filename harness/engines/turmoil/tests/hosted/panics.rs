//! No panic of an application ends the process.

use stormglass_core::disk::CrashLoss;
use stormglass_plan::fault::{CrashInRecovery, Fault, Target};
use stormglass_plan::scenario::TimedFault;

use crate::echo::Behaviour;
use crate::{crash_at, ms, run, summaries};

#[test]
fn a_failed_assertion_in_a_task_is_a_violation() {
    assert_eq!(summaries(&run(Behaviour::Asserts, [])), ["n1 panicked: too few servers"]);
}

#[test]
fn a_panic_while_a_task_unwinds_does_not_abort() {
    assert_eq!(summaries(&run(Behaviour::PanicsTwice, [])), ["n1 panicked: the echo task failed"]);
}

#[test]
fn two_destructors_of_one_task_may_panic_at_a_crash_and_at_the_end() {
    for crash in [Some(crash_at(2_000, Target::All)), None] {
        assert_eq!(
            summaries(&run(Behaviour::PanicsTwiceInDrop, crash)),
            ["n1 panicked: the guard was not released"]
        );
    }
}

/// tokio drops tasks in an order that depends on all runtimes of the process.
#[test]
fn a_panic_among_channels_gives_the_same_run_every_time() {
    let first = run(Behaviour::PanicsAmongChannels, []);
    assert!(first.stats.events > 0);
    for _ in 0..20 {
        let again = run(Behaviour::PanicsAmongChannels, []);
        assert_eq!((again.digest, &again.verdicts), (first.digest, &first.verdicts));
    }
}

#[test]
fn a_task_is_not_blamed_for_the_missing_disk_of_a_crashed_host() {
    let crash = Fault::CrashInRecovery(CrashInRecovery {
        target: Target::All,
        after_effects: Some(2),
        every: false,
        down: ms(100),
        times: Some(3),
        first_unsynced: None,
        unsynced: CrashLoss::Everything,
    });
    let run = run(Behaviour::UnwrapsDisk, [TimedFault::at(ms(2_000)).lasts(ms(3_000)).inject(crash)]);
    assert_eq!((&run.verdicts[..], run.stats.crashes), (&[][..], 3));
}

#[test]
#[cfg_attr(
    not(all(target_os = "linux", target_env = "gnu", not(target_feature = "crt-static"))),
    ignore = "needs Linux with a dynamically linked glibc"
)]
fn a_real_file_is_a_violation_because_it_needs_a_thread() {
    let refused = format!("n1 panicked: {}", stormglass_threads::REFUSED);
    assert_eq!(summaries(&run(Behaviour::ReadsRealFile, [])), [refused]);
}
