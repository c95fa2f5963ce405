//! Estimates what programs cost, in a unit that depends on neither the computer nor its load.

use crate::interface::Notice;
use crate::os::Os;
use crate::tasks::Id;

/// A system call is one unit. This many first calls of a program count more, because it loads and compiles its code between them.
const YOUNG_CALLS: u32 = 5_000;
const YOUNG_WEIGHT: u64 = 8;
/// Work is reported in parts of this size.
const PART: u64 = 500;

/// The work of one program.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Work {
    calls: u32,
    unreported: u64,
}

/// A thread has made a call.
pub(super) fn count_call(os: &mut Os, id: Id) {
    let process = os.tasks.thread(id).process;
    let program = &mut os.tasks.process_mut(process).program;
    program.work.calls = program.work.calls.saturating_add(1);
    program.work.unreported += if program.work.calls <= YOUNG_CALLS { YOUNG_WEIGHT } else { 1 };
    if program.work.unreported >= PART {
        os.report.notices.push(Notice::Worked(program.name(), std::mem::take(&mut program.work.unreported)));
    }
}
