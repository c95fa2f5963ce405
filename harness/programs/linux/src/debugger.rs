//! A debugger of one process. It is called in the middle of a thread's turn, so the whole simulation waits, and no virtual time passes.

use std::collections::BTreeSet;
use std::fmt;
use std::fs::File;

use nix::errno::Errno;
use stormglass_tracer::{Memory, Stop};

use crate::fs::ROOT;
use crate::interface::{Exit, Failure};
use crate::os::Os;
use crate::paths::{self, Follow};
use crate::tasks::{Id, State, stacks};

/// Why the debugger is called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The owner of the machine has asked for it.
    Asked,
    Breakpoint(i32),
    Stepped(i32),
    /// An instruction of this thread has failed with this signal, which it gets when it continues.
    Fault(i32, i32),
    Ended(Exit),
}

pub(crate) type Handler = Box<dyn FnMut(&mut Debuggee<'_>, Halt)>;

pub(crate) struct Debugger {
    pub(crate) process: Id,
    breakpoints: BTreeSet<u64>,
    /// The thread that is to execute one instruction, and whether that has begun a call or a handler.
    step: Option<(Id, bool)>,
    handler: Option<Handler>,
}

impl Debugger {
    pub(crate) fn new(process: Id, handler: Handler) -> Debugger {
        Debugger { process, breakpoints: BTreeSet::new(), step: None, handler: Some(handler) }
    }
}

impl fmt::Debug for Debugger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Debugger({})", self.process)
    }
}

/// Runs a thread to its next stop. On the way, it may halt any number of times.
pub(crate) fn resume(os: &mut Os, id: Id) -> Result<Stop, Failure> {
    loop {
        let thread = os.tasks.thread_mut(id);
        let Some(debugger) = os.debugger.as_mut().filter(|it| it.process == thread.process) else {
            return Ok(thread.real.resume(&os.tracer)?);
        };
        let (stop, why) = match debugger.step.as_mut().filter(|(stepping, _)| *stepping == id) {
            Some((_, true)) => (None, Halt::Stepped(id)),
            Some((_, has_begun)) => {
                let stop = thread.real.resume_once(&os.tracer)?;
                *has_begun = stop != Some(Stop::Tick);
                (stop, Halt::Stepped(id))
            }
            None => (thread.real.resume_until(&debugger.breakpoints, &os.tracer)?, Halt::Breakpoint(id)),
        };
        match stop {
            None => halt(os, why),
            Some(Stop::Fault(fault)) => {
                halt(os, Halt::Fault(id, fault.signal));
                return Ok(Stop::Fault(fault));
            }
            Some(stop) => return Ok(stop),
        }
    }
}

pub(crate) fn halt(os: &mut Os, why: Halt) {
    let Some(mut debugger) = os.debugger.take() else { return };
    let Some(mut handler) = debugger.handler.take() else { return };
    debugger.step = None;
    handler(&mut Debuggee { os, debugger: &mut debugger }, why);
    debugger.handler = Some(handler);
    os.debugger = Some(debugger);
}

pub(crate) fn note_end(os: &mut Os, process: Id, exit: Exit) {
    if os.debugger.as_ref().is_some_and(|debugger| debugger.process == process) {
        halt(os, Halt::Ended(exit));
        os.debugger = None;
    }
}

/// A process while it is halted.
pub struct Debuggee<'d> {
    os: &'d mut Os,
    debugger: &'d mut Debugger,
}

impl Debuggee<'_> {
    #[must_use]
    pub fn threads(&self) -> Vec<i32> {
        self.os.tasks.threads_of(self.debugger.process)
    }

    /// What a thread does, in one line.
    #[must_use]
    pub fn activity(&self, thread: i32) -> String {
        self.own(thread).map(|id| stacks::activity(self.os, id)).unwrap_or_default()
    }

    /// In the format of gdb.
    pub fn registers(&self, thread: i32) -> Result<Vec<u8>, Errno> {
        self.os.tasks.thread(self.own(thread)?).real.gdb_registers()
    }

    pub fn set_registers(&mut self, thread: i32, bytes: &[u8]) -> Result<(), Errno> {
        let id = self.own(thread)?;
        // Its call will still return, and change them again.
        if matches!(self.os.tasks.thread(id).state, State::Calling(_)) {
            return Err(Errno::EBUSY);
        }
        self.os.tasks.thread_mut(id).real.set_gdb_registers(bytes)
    }

    pub fn read(&self, address: u64, buffer: &mut [u8]) -> Result<(), Errno> {
        let thread = self.threads().first().copied().ok_or(Errno::ESRCH)?;
        self.os.tasks.thread(thread).real.read_original(address, buffer)
    }

    pub fn write(&mut self, address: u64, bytes: &[u8]) -> Result<(), Errno> {
        self.memory()?.overwrite(address, bytes)
    }

    pub fn add_breakpoint(&mut self, address: u64) -> Result<(), Errno> {
        self.read(address, &mut [0]).map(|()| _ = self.debugger.breakpoints.insert(address))
    }

    pub fn remove_breakpoint(&mut self, address: u64) {
        self.debugger.breakpoints.remove(&address);
    }

    /// The process runs on without any breakpoint.
    pub fn detach(&mut self) {
        self.debugger.breakpoints.clear();
    }

    /// Halts again when this thread has executed one instruction. The seed decides when it does.
    pub const fn step(&mut self, thread: i32) {
        self.debugger.step = Some((thread, false));
    }

    /// The path of its program, and the bytes of its auxiliary vector.
    #[must_use]
    pub fn program(&self) -> (Vec<u8>, Vec<u8>) {
        let Some(&id) = self.threads().first() else { return Default::default() };
        let vector = stacks::auxiliary_vector(self.os, id).into_iter().flatten().flat_map(u64::to_ne_bytes);
        (self.os.fs.path_of(self.os.tasks.process_of(id).program.file), vector.collect())
    }

    /// An installed or mapped file, by the path that the process knows.
    pub fn open(&mut self, path: &[u8]) -> Option<File> {
        let process = self.os.tasks.processes.get(&self.debugger.process).map(|_| self.debugger.process)?;
        let ino = paths::walk(self.os, process, ROOT, path, Follow::Yes).and_then(|it| it.existing()).ok()?;
        self.os.fs.real_file(ino)
    }

    fn own(&self, thread: Id) -> Result<Id, Errno> {
        self.threads().into_iter().find(|&id| id == thread).ok_or(Errno::ESRCH)
    }

    fn memory(&self) -> Result<Memory, Errno> {
        self.threads().first().map(|&id| self.os.tasks.thread(id).real.memory()).ok_or(Errno::ESRCH)
    }
}
