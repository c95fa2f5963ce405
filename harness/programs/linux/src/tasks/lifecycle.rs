//! The end of threads, processes and jobs.

use super::signals::{self, Info, Target};
use super::stacks::{self, Stacks};
use super::{Family, INIT, Id, State, Tasks, futex, namespace};
use crate::calls::{Pending, Wait};
use crate::descriptors;
use crate::interface::{Exit, Job, Notice};
use crate::os::Os;
use crate::proc;

/// A thread exits. Its process ends with the last one.
pub(crate) fn end_thread(os: &mut Os, id: Id, status: u8) {
    let process = os.tasks.thread(id).process;
    if os.tasks.threads_of(process).len() == 1 {
        return end_process(os, process, Exit::Status(status));
    }
    futex::announce_exit(&mut os.tasks, id);
    os.tasks.counts.ended += 1;
    os.tasks.counts.ended_early += u64::from(os.tasks.thread(id).is_early);
    remove_thread(os, id).exit();
}

/// Forgets a thread. The real one ends with the last thread of its process.
pub(super) fn remove_thread(os: &mut Os, id: Id) -> stormglass_tracer::Thread {
    futex::release_robust(&mut os.tasks, id);
    let thread = os.tasks.threads.remove(&id).expect("a thread ends once");
    if let State::Calling(pending) = thread.state {
        pending.progress.end(os);
    }
    thread.real
}

pub(crate) fn end_process(os: &mut Os, id: Id, exit: Exit) {
    let exit = os.tasks.true_cause(id, exit);
    let name = os.tasks.processes.get(&id).map(|process| process.program.name());
    let (caller, has_crashed) =
        (os.tasks.caller, exit.is_fault() || exit == Exit::Signal(libc::SIGABRT as u8));
    if has_crashed && os.tasks.threads.get(&caller).is_some_and(|thread| thread.process == id) {
        let heading = format!("the stack of {}:", os.tasks.describe(caller));
        let stack = stacks::with_functions(heading, &Stacks::default().of(os, caller, stacks::REPORTED));
        os.report.notices.push(Notice::Stack(stack));
    }
    let Some((family, name)) = remove_process(os, id).zip(name) else { return };
    crate::debugger::note_end(os, id, exit);
    os.tasks.zombies.insert(id, (family, exit));
    if os.tasks.first != namespace::First::Host {
        let Tasks { zombies, zombie_names, .. } = &mut os.tasks;
        zombie_names.retain(|other, _| zombies.contains_key(other));
        zombie_names.insert(id, name.clone());
    }
    if family.job == Job(id) {
        os.report.notices.push(Notice::Exited(family.job, exit));
    } else if has_crashed {
        os.report.notices.push(Notice::Crashed(name, exit));
    } else if family.parent == INIT {
        os.report.notices.push(Notice::OrphanExited(family.job, exit));
    }
    if os.tasks.processes.values().all(|other| other.family.job != family.job) {
        close_input(os, family.job);
        os.report.notices.push(Notice::Ended(family.job));
    }
    namespace::end_with(os, id);
    hand_over_children(os, id, family.parent);
    announce_end(os, id);
}

/// Tells the parent of a process that has ended, and forgets the process if the parent will not wait for it.
fn announce_end(os: &mut Os, id: Id) {
    let Some(&(family, exit)) = os.tasks.zombies.get(&id) else { return };
    if os.tasks.processes.get(&family.parent).is_none_or(|parent| parent.signals.reaps_children()) {
        os.tasks.zombies.remove(&id);
    }
    tell_parent(os, family.parent, Info::of_exit(family.exit_signal, id, exit));
}

/// The children of a process that has ended get the nearest ancestor that adopts orphans as their parent.
fn hand_over_children(os: &mut Os, id: Id, parent: Id) {
    let family = |id: &Id| os.tasks.processes.get(id).map(|process| process.family);
    let mut ancestors = std::iter::successors(Some(parent), |id| family(id).map(|it| it.parent));
    let heir = ancestors.find(|id| family(id).is_some_and(|it| it.adopts_orphans)).unwrap_or(INIT);
    let children: Vec<_> = os.tasks.families().filter(|(_, child)| child.parent == id).collect();
    for (child, Family { orphan_signal, .. }) in children {
        if let Some((family, _)) = os.tasks.zombies.get_mut(&child) {
            family.parent = heir;
            announce_end(os, child);
        } else if let Some(process) = os.tasks.processes.get_mut(&child) {
            process.family.parent = heir;
            signals::send(os, Target::Process(child), Info::from_process(orphan_signal, libc::SI_USER, id));
        }
    }
}

/// A child has ended, stopped or continued.
pub(crate) fn tell_parent(os: &mut Os, parent: Id, info: Info) {
    os.tasks.changes += 1;
    signals::send(os, Target::Process(parent), info);
}

/// Kills the processes of one job or of all, without any signal or notice.
pub(crate) fn kill_job(os: &mut Os, job: Option<Job>) {
    let doomed: Vec<_> = os.tasks.families().filter(|(_, it)| job.is_none_or(|job| it.job == job)).collect();
    for (id, family) in doomed {
        remove_process(os, id);
        os.tasks.zombies.remove(&id);
        close_input(os, family.job);
    }
}

/// Sends a signal to a job, as a service manager does.
pub(crate) fn signal_job(os: &mut Os, job: Job, signal: i32) {
    let is_running = os.tasks.processes.contains_key(&job.0);
    let is_main =
        |&(id, it): &(Id, Family)| if is_running { id == job.0 } else { it.job == job && it.parent == INIT };
    for (id, family) in os.tasks.families().filter(is_main).collect::<Vec<_>>() {
        match signal {
            // From outside, this signal also reaches process 1.
            libc::SIGKILL => end_process(os, id, Exit::Signal(signal as u8)),
            _ => signals::send(
                os,
                Target::Process(id),
                Info::from_process(signal, libc::SI_USER, family.parent),
            ),
        }
    }
}

fn remove_process(os: &mut Os, id: Id) -> Option<Family> {
    for thread in os.tasks.threads_of(id) {
        remove_thread(os, thread);
    }
    let mut process = os.tasks.processes.remove(&id)?;
    os.activity += 1;
    os.requests.is_exiting = true;
    for file in process.descriptors.take_where(|_, _| true) {
        descriptors::close(os, id, file);
    }
    os.requests.is_exiting = false;
    if let Some(parent) = os.tasks.processes.get_mut(&process.family.parent) {
        parent.children_time += process.time + process.children_time;
    }
    crate::calls::forget_process(os, id);
    os.fs.release(process.root);
    os.fs.release(process.folder);
    os.fs.release(process.program.file);
    proc::forget(os, id);
    continue_vfork_parent(os, id);
    Some(process.family)
}

pub(crate) fn close_input(os: &mut Os, job: Job) {
    if let Some(input) = os.tasks.inputs.remove(&job) {
        descriptors::release(os, input);
    }
}

/// A child no longer uses the memory of its parent.
pub(super) fn continue_vfork_parent(os: &mut Os, child: Id) {
    for thread in os.tasks.threads.values_mut() {
        if let State::Calling(Pending { wait, .. }) = &mut thread.state {
            wait.take_if(|wait| matches!(wait, Wait::Vfork(id) if *id == child));
        }
    }
}
