//! The test commands that nodes have in `/opt/antithesis/test/v1/TEMPLATE`, and the rules by which they run. Each start is an operation.
//!
//! | prefix | runs |
//! |---|---|
//! | `first_` | One of them runs when a program has said that the set-up is complete, alone and without faults. |
//! | `parallel_driver_` | They run again and again, also beside each other. Half of the seeds use only some of them. |
//! | `serial_driver_` | They run again and again, while no other driver does. |
//! | `singleton_driver_` | It runs once, as the only driver of its run. |
//! | `anytime_` | They run beside any driver. |
//! | `eventually_` | After the settle phase, it kills all other commands, and runs without faults. |
//! | `finally_` | It runs instead, when all other commands have ended, unless a fault has killed one. |
//! | `helper_` | They never run. |
//!
//! Each seed draws one template. Seeds share a boot only if they have the same command `first_`. Drivers start in the chaos phase. When the last command
//! has ended, nothing more is simulated.
//!
//! A command that exits with another status than 0 violates `commands-succeed`, unless a fault of its disk explains that. `commands-end` makes a run undecided if no
//! driver has started, if no command has run to its end, or if one still runs when the run ends.

mod draw;
mod finding;
mod starts;

use stormglass_core::history::Outcome;
use stormglass_core::verdict::Verdict;
use stormglass_subject::WholeRun;

pub(super) use draw::draw;
pub(super) use finding::{FOUND, find};
pub(super) use starts::{Stage, Starts};

use super::layout::Member;
use super::programs::{Cx, Programs};
use super::supervisor::Supervisor;
use super::workloads::{Operation, Returned};

pub(super) const FOLDER: &str = "/opt/antithesis/test/v1";
pub(super) const END: &str = "commands-end";
pub(super) const ABOUT_END: &str = "test commands start and end; otherwise the run is undecided";
/// The operations that stand for the first command and the last one, if a template has none.
const BEGIN: &str = "begin";
const FINISH: &str = "finish";
/// Why an operation has no result.
const KILLED: &str = "killed, because the last command begins";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    First,
    Parallel,
    Serial,
    Singleton,
    Anytime,
    Eventually,
    Finally,
}

impl Kind {
    const PREFIXES: [(&str, Kind); 7] = [
        ("first_", Kind::First),
        ("parallel_driver_", Kind::Parallel),
        ("serial_driver_", Kind::Serial),
        ("singleton_driver_", Kind::Singleton),
        ("anytime_", Kind::Anytime),
        ("eventually_", Kind::Eventually),
        ("finally_", Kind::Finally),
    ];

    /// The kind of `TEMPLATE/FILE`.
    pub(super) fn of(name: &str) -> Option<Kind> {
        match name.split_once('/') {
            Some((_, file)) => {
                Kind::PREFIXES.iter().find(|(prefix, _)| file.starts_with(prefix)).map(|&(_, kind)| kind)
            }
            None => [(BEGIN, Kind::First), (FINISH, Kind::Finally)]
                .into_iter()
                .find(|(own, _)| *own == name)
                .map(|(_, kind)| kind),
        }
    }

    pub(super) fn name(self) -> &'static str {
        Kind::PREFIXES
            .iter()
            .find(|(_, kind)| *kind == self)
            .map_or("", |(prefix, _)| prefix.trim_end_matches('_'))
    }

    const fn is_last(self) -> bool {
        matches!(self, Kind::Eventually | Kind::Finally)
    }

    /// Whether it runs in the chaos phase.
    const fn is_in_the_middle(self) -> bool {
        !self.is_last() && !matches!(self, Kind::First)
    }
}

/// The name of the condition that a command has passed. A sweep so names the commands that never have.
pub(super) fn condition(name: &str) -> String {
    format!("{name} exits with status 0")
}

/// A client invokes a command. It only waits, while a node runs it.
pub(super) fn invoke(op: &Operation, member: &Member, cx: &mut Cx<'_>) {
    let (Operation::Command { name, on, replica }, Some(client)) = (op, member.address.client()) else {
        return;
    };
    let nodes = member
        .programs
        .groups
        .iter()
        .position(|group| group.name == on)
        .map(|group| member.layout.nodes_of(group));
    let node = nodes.map(|nodes| nodes[*replica as usize % nodes.len()]);
    match Kind::of(name).filter(|_| node.is_some() == name.contains('/')) {
        Some(kind) => {
            Supervisor::change(member, cx, |supervisor| supervisor.starts.add(client, node, name, kind));
        }
        None => {
            cx.emit(super::event::Event::Error(format!("`{name}` on `{on}` is no test command of a group")));
        }
    }
}

/// Completes the operation of a client if its command has ended.
pub(super) fn complete(member: &Member, cx: &mut Cx<'_>) {
    if let Some(outcome) =
        member.address.client().and_then(|client| Supervisor::of(cx).starts.take_outcome(client))
    {
        cx.complete(outcome.map(|()| Returned::Done.into()));
    }
}

pub(super) fn commands_end(run: &WholeRun<'_, Programs>) -> Verdict {
    let named = || {
        run.history.operations().iter().filter_map(|one| match &one.op {
            Operation::Command { name, .. } => Some((one, name, Kind::of(name)?)),
            _ => None,
        })
    };
    let has_ended = |outcome: &Outcome<_>| {
        outcome.ok().is_some() || matches!(outcome, Outcome::Fail(why) if why.as_str().starts_with("exits"))
    };
    let reason = match named().find(|(one, ..)| one.completed.is_none()) {
        Some((_, _, Kind::First)) => "the set-up has not ended, so no driver has started".to_owned(),
        Some((one, ..)) => {
            format!("`{}` has not ended; if it is only slow, lengthen `phases.finish`", one.op)
        }
        None if !named().any(|(.., kind)| kind.is_in_the_middle()) => {
            "no driver has started; lengthen `phases.chaos`".to_owned()
        }
        None if !named()
            .any(|(one, name, kind)| kind != Kind::First && name != FINISH && has_ended(&one.outcome)) =>
        {
            "no command has run to its end".to_owned()
        }
        None => return Verdict::Ok,
    };
    Verdict::unknown(END, reason)
}
