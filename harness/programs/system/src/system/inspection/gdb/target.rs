//! A halted process as the crate `gdbstub` wants it. Each request is an order to the thread of the run.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::sync::mpsc::{Sender, channel};

use gdbstub::arch::{Arch, Registers};
use gdbstub::common::{Pid, Signal, Tid};
use gdbstub::stub::MultiThreadStopReason;
use gdbstub::target::ext::auxv::{Auxv, AuxvOps};
use gdbstub::target::ext::base::BaseOps;
use gdbstub::target::ext::base::multithread::*;
use gdbstub::target::ext::breakpoints::{Breakpoints, BreakpointsOps, SwBreakpoint, SwBreakpointOps};
use gdbstub::target::ext::exec_file::{ExecFile, ExecFileOps};
use gdbstub::target::ext::host_io::*;
use gdbstub::target::ext::thread_extra_info::{ThreadExtraInfo, ThreadExtraInfoOps};
use gdbstub::target::{TargetError, TargetResult};
use stormglass_core::sorted::SortedMap;
use stormglass_linux::net::Errno;
use stormglass_linux::{Debuggee, Exit, GDB_DESCRIPTION, GDB_INSTRUCTION_POINTER, Halt};

pub(super) type Reason = MultiThreadStopReason<u64>;
pub(super) const KILLED: Reason = Reason::Terminated(Signal::SIGKILL);
const GONE: &str = "the run has ended";

pub(super) enum Order {
    Do(Box<dyn FnOnce(&mut Debuggee<'_>) + Send>),
    Continue,
}

pub(super) struct Target {
    orders: Sender<Order>,
    stepping: Option<Tid>,
    files: SortedMap<u32, File>,
}

impl Target {
    pub(super) const fn new(orders: Sender<Order>) -> Target {
        Target { orders, stepping: None, files: SortedMap::new() }
    }

    pub(super) fn reason(&self, why: Halt) -> Reason {
        let signalled = |thread, signal| Reason::SignalWithThread { tid: tid(thread), signal };
        match why {
            Halt::Asked => {
                let first = self.ask(|it| it.threads().first().copied()).ok().flatten();
                first.map_or(KILLED, |thread| signalled(thread, Signal::SIGINT))
            }
            Halt::Breakpoint(thread) => Reason::SwBreak(tid(thread)),
            Halt::Stepped(thread) => signalled(thread, Signal::SIGTRAP),
            Halt::Fault(thread, number) => signalled(thread, signal(number as u8)),
            Halt::Ended(Exit::Status(status)) => Reason::Exited(status),
            Halt::Ended(Exit::Signal(number)) => Reason::Terminated(signal(number)),
        }
    }

    fn ask<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Debuggee<'_>) -> T + Send + 'static,
    ) -> Result<T, &'static str> {
        let (answer, answered) = channel();
        _ = self.orders.send(Order::Do(Box::new(move |process| _ = answer.send(work(process)))));
        answered.recv().map_err(|_| GONE)
    }

    fn attempt<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Debuggee<'_>) -> Result<T, Errno> + Send + 'static,
    ) -> TargetResult<T, Self> {
        self.ask(work).map_err(TargetError::Fatal)?.map_err(|errno| TargetError::Errno(errno as u8))
    }

    fn file(&self, number: u32) -> HostIoResult<&File, Self> {
        self.files.get(&number).ok_or(HostIoError::Errno(HostIoErrno::EBADF))
    }
}

fn tid(thread: i32) -> Tid {
    Tid::new(thread as usize).unwrap_or(Tid::MIN)
}

const fn id(tid: Tid) -> i32 {
    tid.get() as i32
}

/// gdb has numbers of its own.
const fn signal(number: u8) -> Signal {
    match number {
        7 => Signal::SIGBUS,
        10 => Signal::SIGUSR1,
        12 => Signal::SIGUSR2,
        ..=15 => Signal(number),
        _ => Signal::UNKNOWN,
    }
}

fn copy_part(bytes: &[u8], offset: u64, most: usize, buffer: &mut [u8]) -> usize {
    let rest = bytes.get(offset as usize..).unwrap_or_default();
    let len = rest.len().min(most).min(buffer.len());
    buffer[..len].copy_from_slice(&rest[..len]);
    len
}

pub(super) enum Processor {}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct AllRegisters(Vec<u8>);

impl Arch for Processor {
    type Usize = u64;
    type Registers = AllRegisters;
    type BreakpointKind = usize;
    type RegId = ();

    fn target_description_xml() -> Option<&'static str> {
        Some(GDB_DESCRIPTION)
    }
}

impl Registers for AllRegisters {
    type ProgramCounter = u64;

    fn pc(&self) -> u64 {
        self.0
            .get(GDB_INSTRUCTION_POINTER..)
            .and_then(<[u8]>::first_chunk)
            .map_or(0, |it| u64::from_le_bytes(*it))
    }

    fn gdb_serialize(&self, write: impl FnMut(Option<u8>)) {
        self.0.iter().copied().map(Some).for_each(write);
    }

    fn gdb_deserialize(&mut self, bytes: &[u8]) -> Result<(), ()> {
        self.0 = bytes.to_vec();
        Ok(())
    }
}

impl gdbstub::target::Target for Target {
    type Arch = Processor;
    type Error = &'static str;

    fn base_ops(&mut self) -> BaseOps<'_, Processor, &'static str> {
        BaseOps::MultiThread(self)
    }

    fn support_breakpoints(&mut self) -> Option<BreakpointsOps<'_, Self>> {
        Some(self)
    }

    fn support_host_io(&mut self) -> Option<HostIoOps<'_, Self>> {
        Some(self)
    }

    fn support_exec_file(&mut self) -> Option<ExecFileOps<'_, Self>> {
        Some(self)
    }

    fn support_auxv(&mut self) -> Option<AuxvOps<'_, Self>> {
        Some(self)
    }
}

impl MultiThreadBase for Target {
    fn read_registers(&mut self, registers: &mut AllRegisters, tid: Tid) -> TargetResult<(), Self> {
        self.attempt(move |it| it.registers(id(tid))).map(|bytes| registers.0 = bytes)
    }

    fn write_registers(&mut self, registers: &AllRegisters, tid: Tid) -> TargetResult<(), Self> {
        let bytes = registers.0.clone();
        self.attempt(move |it| it.set_registers(id(tid), &bytes))
    }

    fn read_addrs(&mut self, address: u64, buffer: &mut [u8], _: Tid) -> TargetResult<usize, Self> {
        // The next page may not exist, and gdb asks again for the rest.
        let mut bytes = vec![0; buffer.len().min(4096 - address as usize % 4096)];
        let bytes = self.attempt(move |it| it.read(address, &mut bytes).map(|()| bytes))?;
        Ok(copy_part(&bytes, 0, usize::MAX, buffer))
    }

    fn write_addrs(&mut self, address: u64, bytes: &[u8], _: Tid) -> TargetResult<(), Self> {
        let bytes = bytes.to_vec();
        self.attempt(move |it| it.write(address, &bytes))
    }

    fn list_active_threads(&mut self, visit: &mut dyn FnMut(Tid)) -> Result<(), &'static str> {
        self.ask(|it| it.threads()).map(|threads| threads.into_iter().map(tid).for_each(visit))
    }

    fn support_resume(&mut self) -> Option<MultiThreadResumeOps<'_, Self>> {
        Some(self)
    }

    fn support_thread_extra_info(&mut self) -> Option<ThreadExtraInfoOps<'_, Self>> {
        Some(self)
    }
}

impl MultiThreadResume for Target {
    fn resume(&mut self) -> Result<(), &'static str> {
        self.stepping.take().map_or(Ok(()), |tid| self.ask(move |it| it.step(id(tid))))?;
        self.orders.send(Order::Continue).map_err(|_| GONE)
    }

    fn clear_resume_actions(&mut self) -> Result<(), &'static str> {
        self.stepping = None;
        Ok(())
    }

    /// A thread gets the signal of its fault in any case.
    fn set_resume_action_continue(&mut self, _: Tid, _: Option<Signal>) -> Result<(), &'static str> {
        Ok(())
    }

    fn support_single_step(&mut self) -> Option<MultiThreadSingleStepOps<'_, Self>> {
        Some(self)
    }

    fn support_scheduler_locking(&mut self) -> Option<MultiThreadSchedulerLockingOps<'_, Self>> {
        Some(self)
    }
}

impl MultiThreadSingleStep for Target {
    fn set_resume_action_step(&mut self, tid: Tid, _: Option<Signal>) -> Result<(), &'static str> {
        self.stepping = Some(tid);
        Ok(())
    }
}

/// gdb asks for this to step over a breakpoint. The thread keeps its turn until its next call, and then the seed decides.
impl MultiThreadSchedulerLocking for Target {
    fn set_resume_action_scheduler_lock(&mut self) -> Result<(), &'static str> {
        Ok(())
    }
}

impl ThreadExtraInfo for Target {
    fn thread_extra_info(&self, tid: Tid, buffer: &mut [u8]) -> Result<usize, &'static str> {
        self.ask(move |it| it.activity(id(tid))).map(|text| copy_part(text.as_bytes(), 0, usize::MAX, buffer))
    }
}

impl Breakpoints for Target {
    fn support_sw_breakpoint(&mut self) -> Option<SwBreakpointOps<'_, Self>> {
        Some(self)
    }
}

impl SwBreakpoint for Target {
    fn add_sw_breakpoint(&mut self, address: u64, _: usize) -> TargetResult<bool, Self> {
        self.attempt(move |it| it.add_breakpoint(address).map(|()| true))
    }

    fn remove_sw_breakpoint(&mut self, address: u64, _: usize) -> TargetResult<bool, Self> {
        self.ask(move |it| it.remove_breakpoint(address)).map(|()| true).map_err(TargetError::Fatal)
    }
}

impl ExecFile for Target {
    fn get_exec_file(
        &self,
        _: Option<Pid>,
        offset: u64,
        most: usize,
        buffer: &mut [u8],
    ) -> TargetResult<usize, Self> {
        self.attempt(|it| Ok(it.program().0)).map(|path| copy_part(&path, offset, most, buffer))
    }
}

impl Auxv for Target {
    fn get_auxv(&self, offset: u64, most: usize, buffer: &mut [u8]) -> TargetResult<usize, Self> {
        self.attempt(|it| Ok(it.program().1)).map(|vector| copy_part(&vector, offset, most, buffer))
    }
}

/// gdb reads the program and its libraries as the node has them.
impl HostIo for Target {
    fn support_open(&mut self) -> Option<HostIoOpenOps<'_, Self>> {
        Some(self)
    }

    fn support_close(&mut self) -> Option<HostIoCloseOps<'_, Self>> {
        Some(self)
    }

    fn support_pread(&mut self) -> Option<HostIoPreadOps<'_, Self>> {
        Some(self)
    }

    fn support_fstat(&mut self) -> Option<HostIoFstatOps<'_, Self>> {
        Some(self)
    }
}

impl HostIoOpen for Target {
    fn open(&mut self, path: &[u8], _: HostIoOpenFlags, _: HostIoOpenMode) -> HostIoResult<u32, Self> {
        let (path, number) = (path.to_vec(), self.files.last_key_value().map_or(1, |(last, _)| last + 1));
        let file = self.ask(move |it| it.open(&path)).map_err(HostIoError::Fatal)?;
        self.files.insert(number, file.ok_or(HostIoError::Errno(HostIoErrno::ENOENT))?);
        Ok(number)
    }
}

impl HostIoClose for Target {
    fn close(&mut self, number: u32) -> HostIoResult<(), Self> {
        self.files.remove(&number).map(drop).ok_or(HostIoError::Errno(HostIoErrno::EBADF))
    }
}

impl HostIoPread for Target {
    fn pread(
        &mut self,
        number: u32,
        most: usize,
        offset: u64,
        buffer: &mut [u8],
    ) -> HostIoResult<usize, Self> {
        let len = most.min(buffer.len());
        Ok(self.file(number)?.read_at(&mut buffer[..len], offset)?)
    }
}

impl HostIoFstat for Target {
    #[rustfmt::skip]
    fn fstat(&mut self, number: u32) -> HostIoResult<HostIoStat, Self> {
        let (st_size, st_mode) = (self.file(number)?.metadata()?.len(), HostIoOpenMode::S_IFREG | HostIoOpenMode::S_IRUSR);
        Ok(HostIoStat {
            st_size, st_mode, st_nlink: 1, st_blksize: 4096, st_blocks: st_size.div_ceil(512),
            st_dev: 0, st_ino: 0, st_uid: 0, st_gid: 0, st_rdev: 0, st_atime: 0, st_mtime: 0, st_ctime: 0,
        })
    }
}
