//! Signals: their actions, masks and queues, and the timers that send them. The real process never gets one.

use libc::{SIGCHLD, SIGCONT, SIGKILL, SIGSEGV, SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU, SIGURG, SIGWINCH};
use stormglass_core::sorted::SortedMap;
use stormglass_tracer::arch::{Interrupted, SignalFrame};
use stormglass_tracer::{Fault, USER};

use super::{Id, Process, Tasks, Thread, end_process, tell_parent};
use crate::clock::{Alarm, Base, Nanos};
use crate::interface::Exit;
use crate::os::Os;

/// A set of signals. Signal 1 is the lowest bit.
pub(crate) type Set = u64;

pub(crate) const fn bit(signal: i32) -> Set {
    1 << (signal - 1)
}

pub(crate) const UNBLOCKABLE: Set = bit(SIGKILL) | bit(SIGSTOP);
const STOPPING: Set = bit(SIGSTOP) | bit(SIGTSTP) | bit(SIGTTIN) | bit(SIGTTOU);
const HARMLESS: Set = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);
/// From this signal on, several of one kind can be pending, up to a limit.
const FIRST_REAL_TIME: i32 = 32;
const LONGEST_QUEUE: usize = 4096;

const DEFAULT: u64 = 0;
const IGNORE: u64 = 1;

/// The first words of `siginfo_t`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Info {
    pub(crate) signal: i32,
    pub(crate) code: i32,
    /// The process and user of the sender, the address of a fault, or the id and overruns of a timer.
    pub(crate) origin: u64,
    /// The status of a child, or the value that the sender has attached.
    pub(crate) value: u64,
}

impl Info {
    pub(crate) const fn from_process(signal: i32, code: i32, sender: Id) -> Info {
        Info { signal, code, origin: sender as u64 | (USER as u64) << 32, value: 0 }
    }

    pub(crate) const fn of_child(signal: i32, code: i32, child: Id, status: i32) -> Info {
        Info { value: status as u64, ..Info::from_process(signal, code, child) }
    }

    pub(crate) const fn of_exit(signal: i32, child: Id, exit: Exit) -> Info {
        match exit {
            Exit::Status(status) => Info::of_child(signal, libc::CLD_EXITED, child, status as i32),
            Exit::Signal(killer) => Info::of_child(signal, libc::CLD_KILLED, child, killer as i32),
        }
    }

    pub(crate) fn words(&self) -> [u64; 16] {
        let mut words = [0; 16];
        words[..4].copy_from_slice(&[
            self.signal as u64,
            u64::from(self.code as u32),
            self.origin,
            self.value,
        ]);
        words
    }
}

/// `struct sigaction`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Action {
    pub(crate) handler: u64,
    pub(crate) flags: u64,
    pub(crate) restorer: u64,
    pub(crate) mask: Set,
}

impl Action {
    const fn has(&self, flag: i32) -> bool {
        self.flags & flag as u32 as u64 != 0
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Queue(Vec<Info>);

impl Queue {
    fn set(&self) -> Set {
        self.0.iter().fold(0, |set, info| set | bit(info.signal))
    }

    fn push(&mut self, info: Info) {
        if (info.signal >= FIRST_REAL_TIME && self.0.len() < LONGEST_QUEUE)
            || self.set() & bit(info.signal) == 0
        {
            self.0.push(info);
        }
    }

    /// Takes the lowest signal of a set.
    fn pop(&mut self, set: Set) -> Option<Info> {
        let wanted = self.0.iter().enumerate().filter(|(_, info)| bit(info.signal) & set != 0);
        let (index, _) = wanted.min_by_key(|(_, info)| info.signal)?;
        Some(self.0.remove(index))
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ProcessSignals {
    /// The actions that are not the default.
    pub(crate) actions: SortedMap<i32, Action>,
    queue: Queue,
    /// The timers of `timer_create`, and that of `alarm`.
    pub(crate) timers: SortedMap<i32, Timer>,
    /// The timers of `setitimer` that count the time of the process, by their signal: when each is due, and its interval.
    pub(crate) processor_timers: SortedMap<i32, (Nanos, Nanos)>,
}

/// The key of the timer of `alarm` and `setitimer`.
pub(crate) const ALARM: i32 = -1;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Timer {
    pub(crate) base: Base,
    pub(crate) alarm: Alarm,
    pub(crate) target: Target,
    pub(crate) info: Info,
    pub(crate) overruns: u64,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Target {
    Process(Id),
    Thread(Id),
}

impl ProcessSignals {
    pub(crate) fn action(&self, signal: i32) -> Action {
        self.actions.get(&signal).copied().unwrap_or_default()
    }

    pub(crate) fn ignores(&self, signal: i32) -> bool {
        let handler = self.action(signal).handler;
        handler == IGNORE || handler == DEFAULT && bit(signal) & HARMLESS != 0
    }

    pub(super) fn reaps_children(&self) -> bool {
        self.action(SIGCHLD).handler == IGNORE || self.action(SIGCHLD).has(libc::SA_NOCLDWAIT)
    }

    pub(crate) fn after_fork(&self) -> ProcessSignals {
        ProcessSignals { actions: self.actions.clone(), ..ProcessSignals::default() }
    }

    pub(crate) fn exec(&mut self) {
        self.actions.retain(|_, action| action.handler == IGNORE);
        self.timers.retain(|&key, _| key == ALARM);
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ThreadSignals {
    pub(crate) mask: Set,
    /// The mask to restore after a call that has its own, such as `ppoll`.
    pub(crate) saved_mask: Option<Set>,
    queue: Queue,
    /// The address and size of the alternate stack.
    pub(crate) stack: Option<(u64, u64)>,
}

impl ThreadSignals {
    pub(crate) fn inherited(&self, keeps_stack: bool) -> ThreadSignals {
        ThreadSignals {
            mask: self.mask,
            stack: self.stack.filter(|_| keeps_stack),
            ..ThreadSignals::default()
        }
    }

    pub(super) fn after_exec(&self) -> ThreadSignals {
        ThreadSignals { stack: None, ..self.clone() }
    }

    /// The alternate stack as `stack_t`, for a thread with this stack pointer.
    pub(crate) fn describe_stack(&self, pointer: u64) -> [u64; 3] {
        let Some((start, len)) = self.stack else { return [0, libc::SS_DISABLE as u64, 0] };
        [start, u64::from(pointer.wrapping_sub(start + 1) < len), len]
    }
}

/// The signals that wait for a thread or its process.
pub(crate) fn pending(tasks: &Tasks, id: Id) -> Set {
    tasks.thread(id).signals.queue.set() | tasks.process_of(id).signals.queue.set()
}

/// The signals that wait for a thread, and those that wait for its process.
pub(crate) fn pending_apart(thread: &Thread, process: &Process) -> [Set; 2] {
    [thread.signals.queue.set(), process.signals.queue.set()]
}

pub(crate) fn any_pending(thread: &Thread, process: &Process) -> bool {
    !thread.signals.queue.0.is_empty() || !process.signals.queue.0.is_empty()
}

/// Takes a pending signal of a set.
pub(crate) fn take(tasks: &mut Tasks, id: Id, set: Set) -> Option<Info> {
    let thread = tasks.thread_mut(id);
    let (own, process) = (thread.signals.queue.pop(set), thread.process);
    own.or_else(|| tasks.process_mut(process).signals.queue.pop(set))
}

/// The signals that this thread must handle now. As in Linux, the first thread is preferred.
fn deliverable(tasks: &Tasks, id: Id) -> Set {
    let thread = tasks.thread(id);
    let mut shared = tasks.process(thread.process).signals.queue.set();
    if shared != 0 && id != thread.process {
        shared &= tasks.threads.get(&thread.process).map_or(Set::MAX, |first| first.signals.mask);
    }
    (thread.signals.queue.set() | shared) & !thread.signals.mask
}

/// Whether a signal ends the wait of a thread.
pub(crate) fn is_interrupted(tasks: &Tasks, id: Id) -> bool {
    deliverable(tasks, id) != 0
}

/// Whether an interrupted call begins again after the signal. Only some calls do that after a handler.
pub(crate) fn restarts(tasks: &Tasks, id: Id, can_restart: bool) -> bool {
    let (set, signals) = (deliverable(tasks, id), &tasks.process_of(id).signals);
    let mut actions = (1..=64).filter(|&signal| set & bit(signal) != 0).map(|signal| signals.action(signal));
    actions
        .find(|action| action.handler > IGNORE)
        .is_none_or(|first| can_restart && first.has(libc::SA_RESTART))
}

/// Whether the thread has a handler for a signal from outside that would make a waiting call fail. `can_restart` is as in [`restarts`].
pub(crate) fn can_interrupt(tasks: &Tasks, id: Id, can_restart: bool) -> bool {
    const FROM_INSIDE: [i32; 8] = [
        libc::SIGILL,
        libc::SIGTRAP,
        libc::SIGABRT,
        libc::SIGBUS,
        libc::SIGFPE,
        libc::SIGSEGV,
        libc::SIGPIPE,
        libc::SIGSYS,
    ];
    let mask = tasks.threads[&id].signals.mask;
    tasks.process_of(id).signals.actions.iter().any(|(&signal, action)| {
        // The C library has the signals 32 and 33 for itself.
        let can_arrive = signal < 32 && !FROM_INSIDE.contains(&signal) && mask & bit(signal) == 0;
        can_arrive && action.handler > IGNORE && !(can_restart && action.has(libc::SA_RESTART))
    })
}

/// Removes pending signals from a process and its threads.
pub(crate) fn discard(tasks: &mut Tasks, process: Id, set: Set) {
    let threads =
        tasks.threads.values_mut().filter(|it| it.process == process).map(|it| &mut it.signals.queue);
    for queue in threads.chain(tasks.processes.get_mut(&process).map(|it| &mut it.signals.queue)) {
        queue.0.retain(|info| bit(info.signal) & set == 0);
    }
}

/// Whether a process has a handler for a signal, or blocks it.
pub(crate) fn is_expected(tasks: &Tasks, id: Id, signal: i32) -> bool {
    let blocks = |thread: &Thread| thread.process == id && thread.signals.mask & bit(signal) != 0;
    tasks.processes.get(&id).is_some_and(|it| it.signals.action(signal).handler != DEFAULT)
        || tasks.threads.values().any(blocks)
}

/// Sends a signal, unless it is 0 or its target has ended.
pub(crate) fn send(os: &mut Os, target: Target, info: Info) {
    let (id, first) = match target {
        Target::Process(id) => (id, id),
        Target::Thread(thread) => (os.tasks.threads.get(&thread).map_or(0, |it| it.process), thread),
    };
    if info.signal == 0 || !os.tasks.processes.contains_key(&id) {
        return;
    }
    os.tasks.signals_sent += 1;
    os.activity += 1;
    if info.signal == SIGCONT {
        discard(&mut os.tasks, id, STOPPING);
        set_stopped(os, id, SIGCONT);
    }
    let blocks =
        |thread: &Id| os.tasks.threads.get(thread).is_none_or(|it| it.signals.mask & bit(info.signal) != 0);
    let is_taken = match target {
        _ if os.tasks.process(id).is_stopped => info.signal == SIGKILL,
        Target::Process(_) => !os.tasks.threads_of(id).iter().all(blocks),
        Target::Thread(thread) => !blocks(&thread),
    };
    let signals = &os.tasks.process(id).signals;
    match target {
        _ if signals.ignores(info.signal) && !blocks(&first) => {}
        _ if is_taken && signals.action(info.signal).handler == DEFAULT => {
            act_by_default(os, id, info.signal);
        }
        Target::Process(_) => os.tasks.process_mut(id).signals.queue.push(info),
        Target::Thread(thread) => os.tasks.thread_mut(thread).signals.queue.push(info),
    }
}

fn act_by_default(os: &mut Os, process: Id, signal: i32) {
    if os.tasks.is_spared(process, signal) {
        return;
    }
    if bit(signal) & STOPPING != 0 {
        set_stopped(os, process, signal);
    } else if bit(signal) & HARMLESS == 0 {
        end_process(os, process, Exit::Signal(signal as u8));
    }
}

fn set_stopped(os: &mut Os, id: Id, signal: i32) {
    let (process, stops) = (os.tasks.process_mut(id), signal != SIGCONT);
    if std::mem::replace(&mut process.is_stopped, stops) == stops {
        return;
    }
    process.unreported = Some(signal);
    let (parent, code) = (process.family.parent, if stops { libc::CLD_STOPPED } else { libc::CLD_CONTINUED });
    if !stops {
        super::interrupt_waits(&mut os.tasks, id);
    }
    let is_wanted =
        os.tasks.processes.get(&parent).is_some_and(|it| !it.signals.action(SIGCHLD).has(libc::SA_NOCLDSTOP));
    tell_parent(os, parent, Info::of_child(if is_wanted { SIGCHLD } else { 0 }, code, id, signal));
}

/// An instruction has failed. If the thread cannot handle that now, its process ends.
pub(crate) fn raise_fault(os: &mut Os, id: Id, Fault { signal, code, address }: Fault) {
    let process = os.tasks.thread(id).process;
    os.tasks.caller = id;
    let is_blocked = os.tasks.thread(id).signals.mask & bit(signal) != 0;
    match is_blocked || os.tasks.process(process).signals.action(signal).handler <= IGNORE {
        true => end_process(os, process, Exit::Signal(signal as u8)),
        false => enter_handler(os, id, Info { signal, code, origin: address, value: 0 }),
    }
}

/// Acts on the signals of a thread that is about to compute. Returns whether it still can.
pub(crate) fn deliver(os: &mut Os, id: Id) -> bool {
    loop {
        let Some(process) = os.tasks.threads.get(&id).map(|thread| thread.process) else { return false };
        if os.tasks.process(process).is_stopped {
            return false;
        }
        let set = deliverable(&os.tasks, id);
        if set == 0 {
            let signals = &mut os.tasks.thread_mut(id).signals;
            let Some(mask) = signals.saved_mask.take() else { return true };
            signals.mask = mask;
        } else if let Some(info) = take(&mut os.tasks, id, set) {
            os.tasks.caller = id;
            match os.tasks.process(process).signals.action(info.signal).handler {
                DEFAULT => act_by_default(os, process, info.signal),
                IGNORE => {}
                _ => enter_handler(os, id, info),
            }
        }
    }
}

fn enter_handler(os: &mut Os, id: Id, info: Info) {
    let process = os.tasks.thread(id).process;
    let action = os.tasks.process(process).signals.action(info.signal);
    if action.has(libc::SA_RESETHAND) {
        os.tasks
            .process_mut(process)
            .signals
            .actions
            .insert(info.signal, Action { handler: DEFAULT, ..action });
    }
    os.report.digest_word(info.signal as u64);
    let thread = os.tasks.thread_mut(id);
    let signals = &mut thread.signals;
    let alternate_stack @ [start, flags, len] =
        signals.describe_stack(thread.real.registers().stack_pointer());
    let frame = SignalFrame {
        handler: action.handler,
        restorer: action.restorer,
        stack: (action.has(libc::SA_ONSTACK) && flags == 0).then_some(start.wrapping_add(len)),
        info: info.words(),
        interrupted: Interrupted { mask: signals.saved_mask.take().unwrap_or(signals.mask), alternate_stack },
    };
    signals.mask |= action.mask | if action.has(libc::SA_NODEFER) { 0 } else { bit(info.signal) };
    if thread.real.enter_handler(&frame).is_err() {
        end_process(os, process, Exit::Signal(SIGSEGV as u8));
    }
}

/// Sends the signals of timers that have expired. Returns the time until the next one.
pub(crate) fn fire_timers(os: &mut Os) -> Option<Nanos> {
    let (mut expired, mut next) = (Vec::new(), None::<Nanos>);
    for timer in os.tasks.processes.values_mut().flat_map(|process| process.signals.timers.values_mut()) {
        if let Some(missed) = timer.alarm.expire(&os.clock).checked_sub(1) {
            timer.overruns = missed;
            let overruns = if timer.info.code == libc::SI_TIMER { missed.min(i32::MAX as u64) } else { 0 };
            expired.push((timer.target, Info { origin: timer.info.origin | overruns << 32, ..timer.info }));
        }
        next = next.into_iter().chain(timer.alarm.next.map(|at| os.clock.until(at))).min();
    }
    for (target, info) in expired {
        send(os, target, info);
    }
    next
}
