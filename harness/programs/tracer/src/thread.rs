//! One real thread, which runs to its next stop.

mod real;

use std::cell::{Cell, OnceCell, RefCell, RefMut};
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::ptrace;
use nix::unistd::Pid;

use crate::arch::{self, Registers, Trapped, Vectors};
use crate::error::Error;
use crate::filter;
use crate::generated::Generated;
use crate::memory::Memory;
use crate::page::Tracer;
use crate::process::{Process, Status};
use crate::space::Space;
use crate::visit::{Carrier, Hosting, ZONE};

/// A process stops with [`Stop::Tick`] whenever it has used this much real processor time.
pub const TICK_NANOS: u64 = 20_000_000;

/// Why a thread has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// It makes the system call with this number and these arguments. Linux does not execute it.
    Call(u64, [u64; 6]),
    /// It has read the clock many times in a row, or a breakpoint has preempted it.
    Yield,
    /// An instruction has failed.
    Fault(Fault),
    /// Its process has used more real processor time. This moment differs from run to run, so no result may depend on it.
    Tick,
}

/// An instruction that has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The signal that Linux would send.
    pub signal: i32,
    /// Its `si_code`.
    pub code: i32,
    /// Its `si_addr`.
    pub address: u64,
}

/// A stopped thread of a program.
#[derive(Debug)]
pub struct Thread {
    id: Pid,
    process: Rc<Process>,
    /// The registers with which it continues.
    registers: Registers,
    /// The registers that it has in Linux.
    present: Cell<Registers>,
    /// Its vector registers, while it runs on a carrier and Linux has old ones.
    pub(crate) vectors: RefCell<Option<Box<Vectors>>>,
    /// Whether Linux may have stopped it inside a system call.
    is_in_call: Cell<bool>,
    /// The breakpoint that has stopped it, until it continues.
    #[doc(hidden)]
    pub preempted_at: Option<u64>,
}

impl Thread {
    /// Takes over a new process that has just executed its program.
    pub(crate) fn executed(id: Pid) -> Result<Thread, Error> {
        let process = Rc::new(Process::default());
        process.threads.borrow_mut().push(id);
        process.wait(id)?;
        let registers = Registers::load(id).map_err(Error::Ptrace)?;
        let mut thread = Thread {
            id,
            process,
            registers,
            present: Cell::new(registers),
            vectors: RefCell::default(),
            is_in_call: Cell::new(false),
            preempted_at: None,
        };
        // After a real call, Linux would otherwise repeat `execveat`.
        thread.registers.take_call();
        unblock_signals(id)?;
        Ok(thread)
    }

    /// The memory of its process.
    #[must_use]
    pub fn memory(&self) -> Memory {
        Memory(self.id, self.hosting().is_prepared().then(|| self.runner()))
    }

    /// Its registers.
    #[must_use]
    pub const fn registers(&self) -> &Registers {
        &self.registers
    }

    /// Its registers. Changes take effect when it continues.
    pub const fn registers_mut(&mut self) -> &mut Registers {
        &mut self.registers
    }

    /// Sets the clocks for its next turn, as [`Clock::set`](crate::Clock::set) does.
    pub fn set_clock(&self, tracer: &Tracer, monotonic: i64, wall_offset: i64) {
        // The clock of another machine is not mapped where the supervisor may be, and a fault would be the slower way home.
        crate::visit::leave_unless(self.memory().1);
        tracer.clock().set(monotonic, wall_offset);
    }

    /// Runs the thread to its next stop.
    ///
    /// # Errors
    /// If its process is gone.
    pub fn resume(&mut self, tracer: &Tracer) -> Result<Stop, Error> {
        self.pass_breakpoint()?;
        loop {
            let signal = match self.run(tracer)? {
                Status::Call => match self.registers.take_call() {
                    Stop::Call(number, arguments) if filter::is_for_private_memory(number, &arguments) => {
                        self.manage_memory(number as i64, arguments)?;
                        continue;
                    }
                    stop => {
                        if let Stop::Call(number, arguments) = &stop {
                            self.hosting().note_call(*number, arguments);
                        }
                        return self.restore_lifted().map(|()| stop);
                    }
                },
                Status::Trap(trap) => match self.execute_trap(Some(trap), tracer) {
                    Trapped::Yields => return Ok(Stop::Yield),
                    _ => continue,
                },
                Status::Signal(libc::SIGPROF) => return Ok(Stop::Tick),
                Status::Signal(signal) => signal,
            };
            // Signals from outside the simulation are dropped.
            let Some(fault) = self.fault(signal)? else { continue };
            let before = self.registers.instruction_pointer().wrapping_sub(1);
            if signal == libc::SIGTRAP && self.space().breakpoints.is_hidden(before) {
                self.registers.jump(before);
                match self.meet_breakpoint()? {
                    true => return Ok(Stop::Yield),
                    false => continue,
                }
            }
            let trap = arch::trap_at(&self.registers, self.memory(), fault);
            match self.execute_trap(trap, tracer) {
                Trapped::No if self.follow_generated(fault)? => {}
                Trapped::No => return Ok(Stop::Fault(fault)),
                Trapped::Yields => return Ok(Stop::Yield),
                Trapped::Continues | Trapped::Paused(_) => {}
            }
        }
    }

    fn execute_trap(&mut self, trap: Option<[u8; 3]>, tracer: &Tracer) -> Trapped {
        match arch::execute_trapped(&mut self.registers, trap, tracer.clock()) {
            Trapped::Paused(address) => {
                let (is_timed, must_stop) = tracer.clock().pause();
                self.process.pauses.borrow_mut().count(self.memory(), address, is_timed || must_stop);
                if must_stop { Trapped::Yields } else { Trapped::Continues }
            }
            other => other,
        }
    }

    fn run(&mut self, tracer: &Tracer) -> Result<Status, Error> {
        if let Some(status) = self.run_visited(tracer)? {
            return Ok(status);
        }
        self.restore_vectors()?;
        let status;
        (status, self.registers) = self.run_from(&self.registers)?;
        Ok(status)
    }

    /// Executes a call that usually needs no stop, and so takes no virtual time.
    fn manage_memory(&mut self, number: i64, arguments: [u64; 6]) -> Result<(), Error> {
        self.space().is_unusual |=
            number == libc::SYS_madvise && filter::FORK_ADVICE.contains(&(arguments[2] as i32));
        self.make_room_at(arguments[0])?;
        let result = self.call(number, arguments)?;
        self.registers.set_result(result.unwrap_or_else(|errno| -(errno as i64) as u64));
        Ok(())
    }

    /// The program wants to use this address, so the supervisor must not be there.
    pub(crate) fn make_room_at(&self, address: u64) -> Result<(), Error> {
        if ZONE.contains(&address) && self.hosting().is_prepared() { self.end_visits() } else { Ok(()) }
    }

    /// Creates a thread or a process with the `CLONE_…` flags that concern memory and threads. It is stopped, with the same
    /// registers.
    ///
    /// # Errors
    /// If Linux refuses, or this process is gone.
    pub fn duplicate(&mut self, flags: i32, tracer: &Tracer) -> Result<Thread, Error> {
        self.child(flags, tracer)
    }

    pub(crate) fn child(&self, flags: i32, tracer: &Tracer) -> Result<Thread, Error> {
        let is_thread = flags & libc::CLONE_THREAD != 0;
        // All processes are real children of the tracer, so that it can reap them.
        let family = match is_thread {
            true => libc::CLONE_THREAD | libc::CLONE_SIGHAND | libc::CLONE_FILES | libc::CLONE_FS,
            false => libc::CLONE_PARENT,
        };
        let flags = flags & libc::CLONE_VM | family | libc::CLONE_PTRACE;
        self.restore_vectors()?;
        let id = self.call(libc::SYS_clone, [flags as u64, 0, 0, 0, 0, 0])?;
        let id = Pid::from_raw(id.map_err(|errno| Error::Other("start a thread or process", errno))? as i32);
        let process = if is_thread { self.process.clone() } else { Rc::new(self.process.child(flags)) };
        process.threads.borrow_mut().push(id);
        process.wait(id)?;
        let new = Thread {
            id,
            process,
            registers: self.registers,
            present: Cell::new(Registers::load(id).map_err(|_| Error::Lost)?),
            vectors: RefCell::default(),
            is_in_call: Cell::new(true),
            preempted_at: None,
        };
        if !is_thread {
            // A new process does not inherit the timer.
            let ticks = [0, TICK_NANOS / 1000, 0, TICK_NANOS / 1000].map(u64::to_ne_bytes);
            let ticks = tracer.argument(ticks.as_flattened());
            _ = new.call(libc::SYS_setitimer, [libc::ITIMER_PROF as u64, ticks, 0, 0, 0, 0])?;
        }
        Ok(new)
    }

    /// Ends this thread, but not its process.
    pub fn exit(self) {
        // The first thread cannot be reaped before the others, so it stays stopped.
        if self.process.threads.borrow().first() != Some(&self.id) {
            _ = self.call(libc::SYS_exit, [0; 6]);
        }
    }

    /// Sets the real limit of a resource of its process, as far as this computer allows.
    #[doc(hidden)]
    pub fn set_limit(&self, resource: u32, soft: u64, tracer: &Tracer) -> Result<(), Error> {
        if resource == libc::RLIMIT_AS && soft != libc::RLIM_INFINITY {
            self.end_visits()?;
        }
        let limits = tracer.argument(&[0; 16]);
        _ = self.call(libc::SYS_getrlimit, [resource.into(), limits, 0, 0, 0, 0])?;
        let [_, hard] = self.memory().words(limits).map_err(|_| Error::Lost)?;
        tracer.argument([soft.min(hard), hard].map(u64::to_ne_bytes).as_flattened());
        self.call(libc::SYS_setrlimit, [resource.into(), limits, 0, 0, 0, 0]).map(drop)
    }

    /// Takes the registers of another thread, and what the tracer has learnt about its process.
    pub(crate) fn become_like(&mut self, other: &Thread) {
        (self.registers, self.preempted_at) = (other.registers, other.preempted_at);
        self.generated().clone_from(&other.generated());
        self.process.pauses.borrow_mut().clone_from(&other.process.pauses.borrow());
        self.process.longest_round.set(other.longest_round());
    }

    pub(crate) fn shares_process(&self, other: &Thread) -> bool {
        Rc::ptr_eq(&self.process, &other.process)
    }

    pub(crate) fn shares_memory(&self, other: &Thread) -> bool {
        Rc::ptr_eq(&self.process.space, &other.process.space)
    }

    pub(crate) fn space(&self) -> RefMut<'_, Space> {
        self.process.space.borrow_mut()
    }

    pub(crate) fn hosting(&self) -> &Hosting {
        &self.process.hosting
    }

    pub(crate) fn own_carrier(&self) -> &OnceCell<Rc<Carrier>> {
        &self.process.carrier
    }

    /// The real thread on which it runs.
    fn runner(&self) -> Pid {
        self.own_carrier()
            .get()
            .filter(|_| self.hosting().is_prepared())
            .map_or(self.id, |carrier| carrier.id)
    }

    pub(crate) fn generated(&self) -> RefMut<'_, Generated> {
        self.process.generated.borrow_mut()
    }

    pub(crate) fn longest_round(&self) -> usize {
        self.process.longest_round.get()
    }

    pub(crate) fn note_round(&self, len: usize) {
        self.process.longest_round.update(|longest| longest.max(len));
    }

    /// `None` if no instruction of the thread has caused the signal.
    #[allow(unsafe_code, reason = "the address is in a union")]
    fn fault(&self, signal: i32) -> Result<Option<Fault>, Error> {
        if ![libc::SIGSEGV, libc::SIGBUS, libc::SIGILL, libc::SIGFPE, libc::SIGTRAP].contains(&signal) {
            return Ok(None);
        }
        let info = ptrace::getsiginfo(self.runner()).map_err(|_| Error::Lost)?;
        // SAFETY: Linux has filled the whole structure, and these signals have an address.
        let address = unsafe { info.si_addr() } as u64;
        let fault = match self.hosting().is_prepared() && ZONE.contains(&address) {
            // `SEGV_MAPERR`: as far as the program knows, nothing is there.
            true => Fault { signal: libc::SIGSEGV, code: 1, address },
            false => Fault { signal, code: info.si_code, address },
        };
        Ok((info.si_code > 0).then_some(fault))
    }
}

#[allow(unsafe_code, reason = "nix lacks this request")]
fn unblock_signals(id: Pid) -> Result<(), Error> {
    let none = 0_u64;
    // SAFETY: the request reads eight bytes from a live integer.
    let result = unsafe { libc::ptrace(libc::PTRACE_SETSIGMASK, id.as_raw(), 8, &raw const none) };
    Errno::result(result).map(drop).map_err(Error::Ptrace)
}
