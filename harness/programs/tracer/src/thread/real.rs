//! Lets a stopped thread execute a real call or a single instruction.

use nix::errno::Errno;
use nix::sys::ptrace;

use super::Thread;
use crate::arch::{self, Registers};
use crate::error::Error;
use crate::process::Status;

impl Thread {
    /// Lets the thread make a real call. Its registers stay as they are.
    pub(crate) fn call(&self, number: i64, arguments: [u64; 6]) -> Result<Result<u64, Errno>, Error> {
        self.run_code(self.registers.calling(arch::REAL_CALL, number, arguments))
            .map(|it| result(it.real_result()))
    }

    /// Lets the thread open a file, call `mmap` with it, and close it, all in one stop. The outer of the two inner errors is that of opening.
    pub(crate) fn open_and_map(
        &self,
        path: u64,
        access: i32,
        arguments: [u64; 6],
    ) -> Result<Result<Result<u64, Errno>, Errno>, Error> {
        let registers = self.run_code(self.registers.mapping(path, access, arguments))?;
        Ok(result(registers.opened()).map(|_| result(registers.real_result())))
    }

    /// Runs code of the shared page to its end.
    fn run_code(&self, mut registers: Registers) -> Result<Registers, Error> {
        loop {
            let status;
            (status, registers) = self.run_from(&registers)?;
            match status {
                Status::Call => return Ok(registers),
                Status::Signal(libc::SIGSEGV) => {
                    return Err(Error::Other("use the shared page", Errno::EFAULT));
                }
                Status::Signal(_) | Status::Trap(_) => {}
            }
        }
    }

    /// The same before the process has the shared pages and the filter. It borrows the first instructions of the program.
    pub(crate) fn call_before_filter(
        &mut self,
        number: i64,
        arguments: [u64; 6],
    ) -> Result<Result<u64, Errno>, Error> {
        let (memory, address) = (self.memory(), self.registers.instruction_pointer());
        let old = memory.patch(address, arch::CALL_AND_BREAK).map_err(Error::Ptrace)?;
        let (mut status, mut registers) =
            self.run_from(&self.registers.calling(address, number, arguments))?;
        while status != Status::Signal(libc::SIGTRAP) {
            (status, registers) = self.run_from(&registers)?;
        }
        memory.poke(address, old).map_err(Error::Ptrace)?;
        Ok(result(registers.result()))
    }

    pub(super) fn run_from(&self, registers: &Registers) -> Result<(Status, Registers), Error> {
        self.store(registers)?;
        ptrace::cont(self.id, None).map_err(|_| Error::Lost)?;
        let status = self.process.wait(self.id)?;
        self.is_in_call.set(status == Status::Call);
        Ok((status, self.real_registers()?))
    }

    /// Executes one instruction. Returns `false` if it has failed.
    pub(crate) fn step(&mut self) -> Result<bool, Error> {
        self.restore_vectors()?;
        let (was_in_call, start) = (self.is_in_call.take(), self.registers.instruction_pointer());
        let succeeds = self.real_step()?;
        // Linux reports the end of a call as a step. A copy makes calls in threads that the program has stopped elsewhere.
        if succeeds && was_in_call && self.registers.instruction_pointer() == start {
            return self.real_step();
        }
        Ok(succeeds)
    }

    fn real_step(&mut self) -> Result<bool, Error> {
        self.store(&self.registers)?;
        loop {
            ptrace::step(self.id, None).map_err(|_| Error::Lost)?;
            let status = self.process.wait(self.id)?;
            if status != Status::Signal(libc::SIGPROF) {
                self.registers = self.real_registers()?;
                return Ok(status == Status::Signal(libc::SIGTRAP));
            }
        }
    }

    fn real_registers(&self) -> Result<Registers, Error> {
        let mut registers = self.present.get();
        registers.reload(self.id).map_err(|_| Error::Lost)?;
        self.present.set(registers);
        Ok(registers)
    }

    fn store(&self, registers: &Registers) -> Result<(), Error> {
        registers.store(self.id, self.present.replace(*registers)).map_err(|_| Error::Lost)
    }
}

fn result(value: u64) -> Result<u64, Errno> {
    match value as i64 {
        error @ -4095..0 => Err(Errno::from_raw(-error as i32)),
        _ => Ok(value),
    }
}
