//! The check that test commands start and end.

use stormglass_core::history::Outcome;
use stormglass_core::verdict::Verdict;
use stormglass_linux::Exit;
use stormglass_subject::WholeRun;

use super::system::CheckedSystem;
use crate::system::workloads::commands::{FINISH, Kind, outcome_of};
use crate::system::workloads::operation::Operation;

pub(super) const END: &str = "commands-end";
pub(super) const ABOUT_END: &str = "test commands start and end; otherwise the run is undecided";

pub(super) fn commands_end(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let named = || {
        run.history.operations().iter().filter_map(|one| match &one.op {
            Operation::Command { name, .. } => Some((one, name, Kind::of(name)?)),
            _ => None,
        })
    };
    let has_ended = |outcome: &Outcome<_>| {
        let outcome = outcome.map(|_| ());
        (0..=u8::MAX).any(|status| outcome == outcome_of(Exit::Status(status)))
    };
    let has_users = run.history.operations().iter().any(|it| matches!(it.op, Operation::Stack(_)));
    let reason = match named().find(|(one, ..)| one.completed.is_none()) {
        Some((_, _, Kind::First)) => "the set-up has not ended, so no driver has started".to_owned(),
        Some((one, ..)) => {
            format!("`{}` has not ended; if it is only slow, lengthen `phases.finish`", one.op)
        }
        // The users of a stack take the place of the commands.
        None if has_users => return Verdict::Ok,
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
