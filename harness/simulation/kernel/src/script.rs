//! What the [script](stormglass_plan::script) of a run has done so far.

use std::sync::Arc;

use stormglass_core::counts::Counts;
use stormglass_core::finding::Sign;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::InjectedFault;

use stormglass_plan::plan::Plan;

/// A script passes this crash point where it takes a step, so that the step happens in order with its messages.
pub const STEP_MARK: &str = "\0script";

#[derive(Clone, Debug)]
pub(crate) struct ScriptState {
    /// The plan before the script has changed it.
    pub(crate) original: Arc<Plan>,
    pub(crate) phase: Phase,
    /// Whether the system is called at a [`STEP_MARK`], and not after an event.
    pub(crate) is_at_mark: bool,
    pub(crate) begun: Vec<Begun>,
    /// How many blocks it has begun.
    pub(crate) blocks: u64,
    /// The tried faults that were due before their block began, by their indexes in the plan.
    pub(crate) early: Vec<(usize, CausalId)>,
    /// How much of the drawn storm it has used.
    pub(crate) stormed: Duration,
    /// How many points it has waited for.
    pub(crate) watches: u32,
    /// When it last needed an id, and how many it needed then.
    pub(crate) last_id: (Time, u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    Waiting,
    Running,
    Ended,
}

/// A fault or a storm that the script has begun.
#[derive(Clone, Debug)]
pub(crate) struct Begun {
    /// It is the same in all seeds: `the isolate at tests/raft.rs:12`.
    pub(crate) name: String,
    /// The indexes of its faults in the plan.
    pub(crate) faults: Vec<usize>,
    /// When it ends by itself, if it is a storm.
    pub(crate) until: Option<Time>,
    pub(crate) has_ended: bool,
    /// If it is a block in which the search tries each fault: the number of earlier blocks.
    pub(crate) block: Option<u64>,
}

impl ScriptState {
    /// `None` if the plan has no script.
    pub(crate) fn of(plan: &Arc<Plan>) -> Option<Box<ScriptState>> {
        plan.script.as_ref()?;
        Some(Box::new(ScriptState {
            original: plan.clone(),
            phase: Phase::Waiting,
            is_at_mark: false,
            begun: Vec::new(),
            blocks: 0,
            early: Vec::new(),
            stormed: Duration::ZERO,
            watches: 0,
            last_id: (Time::ZERO, 0),
        }))
    }

    /// The latest block that has not ended.
    pub(crate) fn open_block(&self) -> Option<u64> {
        let mut open = self.begun.iter().rev().filter(|it| self.phase == Phase::Running && !it.has_ended);
        open.find_map(|it| it.block)
    }

    /// A sweep is undecided if a fault or a storm has an effect in none of its runs.
    pub(crate) fn count_effects(&self, injected: &[InjectedFault], counts: &mut Counts) {
        let mut felt = SortedMap::<&str, bool>::new();
        counts.has_block = self.blocks > 0;
        for Begun { name, faults, .. } in self.begun.iter().filter(|it| it.block.is_none()) {
            *felt.entry(name).or_default() |=
                injected.iter().any(|it| !it.effect.is_none() && faults.contains(&it.fault));
        }
        for (name, is_felt) in felt {
            let text =
                format!("{name} had no effect in any run; let it last longer, or send something meanwhile");
            // The line of the step moves when an entry that accepts this is pasted above it.
            let step = name.split(" at ").next().unwrap_or(name);
            Sign::IdleFault.note(step, text).add_unless(is_felt, counts);
        }
    }
}
