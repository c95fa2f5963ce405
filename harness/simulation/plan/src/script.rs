//! Plans with a script: code of the test that begins and ends faults while the run goes on.
//!
//! The script runs on the last client, from the end of the warm-up. The chaos phase is its time limit, and ends as soon as it returns. The drawn
//! faults wait until it asks for a storm. `docs/decisions/scripts.md` has the reasons.

use serde::{Deserialize, Serialize};
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::Address;
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;

use crate::fault::{Clients, Crash, Direction, Fault, Hold, Isolate, Pause, Release, Sever, Target};
use crate::plan::{Plan, PlannedFault};
use crate::scenario::Scenario;

/// The doubt about a script that leaves tasks behind.
pub const TASKS_LEFT: &str = "the script returned while a task of it was still running, so the later assertions of that task were skipped; await the task, or abort it";
/// The check that the script runs to its end. Stories also call its host by this name.
pub const CHECK: &str = "script";
pub const ABOUT: &str = "the script runs to its end";
/// A wait fails after this time, unless the script sets another.
pub const PATIENCE: Duration = Duration::from_secs(30);
/// Each repetition of a storm adds this to the ids of its faults.
pub const REPEATED: u64 = 1 << 44;
/// The faults that a script injects have ids from here on.
pub const SCRIPTED: u64 = 1 << 62;

/// A fault that the search tries in a block of a script has this id, plus the number of earlier blocks. It has a fixed time, like a written fault.
pub const TRIED: u64 = crate::plan::TIMED * 1_000_000;
/// Without a script, the ids of tried faults follow those of all drawn ones.
pub const SEARCHED: u64 = 900_000;

/// The block in which the search tries the fault with this id.
#[must_use]
pub fn block_of(fault: u64) -> Option<u64> {
    (TRIED..REPEATED).contains(&fault).then(|| fault - TRIED)
}

/// Whether the search has added the fault with this id.
#[must_use]
pub fn is_tried(fault: u64) -> bool {
    block_of(fault).is_some() || (SEARCHED..crate::plan::TIMED).contains(&fault)
}

/// The script of a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Script {
    /// How long it may run.
    pub limit: Duration,
    /// As [`PlannedScript::test`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<String>,
}

/// The script of a plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlannedScript {
    /// The drawn faults fill this much time of storm, and then begin again.
    pub storm: Duration,
    /// Which of its tests it runs. The plans of different tests can share their boot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<String>,
}

impl Default for Script {
    fn default() -> Script {
        Script { limit: Duration::from_secs(120), test: None }
    }
}

/// The host of the script, if the plan has one.
#[must_use]
pub fn host_of(plan: &Plan) -> Option<Address> {
    plan.script.as_ref().and_then(|_| plan.cluster.clients().last()).map(Address::from)
}

/// The test that the script of a scenario runs, if it names one.
#[must_use]
pub fn test_of(scenario: &Scenario) -> Option<String> {
    scenario.script.as_ref()?.test.clone()
}

/// Whether this fault of the plan happens only in a storm that its script asks for.
#[must_use]
pub const fn waits_for_storm(plan: &Plan, fault: &PlannedFault) -> bool {
    plan.script.is_some() && fault.timed().is_none()
}

/// The faults that have a verb of their own in every language.
pub mod verbs {
    use super::*;

    #[must_use]
    pub fn isolate(hosts: &[Address]) -> Fault {
        Isolate { target: Target::of_hosts(hosts), direction: Direction::Both, clients: Clients::Reach }
            .into()
    }

    #[must_use]
    pub fn cut(one: &[Address], other: &[Address]) -> Fault {
        Sever { from: Target::of_hosts(one), to: Target::of_hosts(other), direction: Direction::Both }.into()
    }

    #[must_use]
    pub fn hold(from: &[Address], to: &[Address]) -> Fault {
        Hold {
            rate: Ratio::ONE,
            until: Release::Lifted,
            from: Target::of_hosts(from),
            to: Target::of_hosts(to),
        }
        .into()
    }

    #[must_use]
    pub fn kill(hosts: &[Address]) -> Fault {
        Crash { target: Target::of_hosts(hosts), after_effects: None, unsynced: CrashLoss::Nothing }.into()
    }

    #[must_use]
    pub fn power_off(hosts: &[Address]) -> Fault {
        Crash { target: Target::of_hosts(hosts), after_effects: None, unsynced: crate::fault::power_loss() }
            .into()
    }

    #[must_use]
    pub fn pause(hosts: &[Address]) -> Fault {
        Pause { target: Target::of_hosts(hosts) }.into()
    }
}

pub use crate::validate::script::{check_fault, check_point};
