//! The registers of a thread, and how system calls use them.

use nix::errno::Errno;
use nix::sys::ptrace;
use nix::unistd::Pid;

use super::code::{END_OF_CALL, MAP_FILE, REAL_CALL, YIELD};
use super::rewriting::TRAP_BYTE;
use super::{CHANGING, Words};
use crate::memory::Memory;
use crate::thread::Stop;

/// The value of `orig_rax` with which Linux neither executes nor restarts a call.
const NO_CALL: u64 = u64::MAX;
/// The length of the instruction `syscall`.
const CALL_LEN: u64 = 2;

/// Only the selectors of data segments follow these registers.
const STORED: usize = CHANGING + 2;
const WORD: usize = size_of::<u64>();

/// The general registers of a stopped thread.
#[derive(Clone, Copy, Debug)]
pub struct Registers(pub(super) libc::user_regs_struct);

/// The arguments of `clone`, whose order depends on the architecture.
#[derive(Clone, Copy, Debug, Default)]
pub struct CloneArguments {
    /// The flags, and the signal for the parent.
    pub flags: u64,
    /// The stack of the new thread; 0 for the current one.
    pub stack: u64,
    /// Where the parent wants the id.
    pub parent_id: u64,
    /// Where the new thread wants its id.
    pub child_id: u64,
    /// The pointer to thread-local storage.
    pub thread_pointer: u64,
}

impl From<[u64; 6]> for CloneArguments {
    fn from([flags, stack, parent_id, child_id, thread_pointer, _]: [u64; 6]) -> CloneArguments {
        CloneArguments { flags, stack, parent_id, child_id, thread_pointer }
    }
}

impl Registers {
    pub(crate) fn load(thread: Pid) -> Result<Registers, Errno> {
        ptrace::getregs(thread).map(Registers)
    }

    /// Loads the registers that a program can have changed. Each one costs time, and the segments most.
    pub(crate) fn reload(&mut self, thread: Pid) -> Result<(), Errno> {
        transfer(libc::PTRACE_GETREGSET, libc::NT_PRSTATUS, thread, &mut self.bytes()[..CHANGING * WORD])
            .map(drop)
    }

    /// Stores the registers up to the last one that differs from `present`, which the thread has now.
    pub(crate) fn store(mut self, thread: Pid, mut present: Registers) -> Result<(), Errno> {
        let (new, old) = (self.bytes(), present.bytes());
        // This runs for every call, and iterators are slow without optimisation.
        let mut len = STORED * WORD;
        while len > 0 && new[len - 1] == old[len - 1] {
            len -= 1;
        }
        if len == 0 {
            return Ok(());
        }
        transfer(libc::PTRACE_SETREGSET, libc::NT_PRSTATUS, thread, &mut new[..len.next_multiple_of(WORD)])
            .map(drop)
    }

    /// The registers as ptrace transfers them.
    #[allow(unsafe_code, reason = "libc has no such view")]
    const fn bytes(&mut self) -> &mut [u8; size_of::<libc::user_regs_struct>()] {
        // SAFETY: the structure has the layout of C and only fields of 64 bits, so it has no padding, and any bytes are valid in it.
        unsafe { &mut *(&raw mut self.0).cast() }
    }

    pub(crate) fn to_words(mut self) -> Words {
        let words = self.bytes().as_chunks().0;
        std::array::from_fn(|index| u64::from_ne_bytes(words[index]))
    }

    pub(crate) fn set_words(&mut self, words: &Words) {
        self.bytes()[..size_of::<Words>()].copy_from_slice(words.map(u64::to_ne_bytes).as_flattened());
    }

    /// The address of the `syscall` at which the thread has stopped, and the number of the call, unless that must stay. Unwinders know the
    /// return from a handler by its bytes, and the other calls mostly need no stop.
    pub(crate) fn call_to_rewrite(&self) -> Option<(u64, u64)> {
        let staying = [libc::SYS_rt_sigreturn, libc::SYS_mmap, libc::SYS_mprotect, libc::SYS_madvise];
        (!staying.contains(&(self.0.orig_rax as i64))).then(|| (self.0.rip - CALL_LEN, self.0.orig_rax))
    }

    /// The bytes of the trap from whose trampoline the thread has come, if it has. It is then at that trap, with the two registers that were saved.
    pub(crate) const fn take_trap(&mut self, [rcx, r11]: [u64; 2]) -> Option<[u8; 3]> {
        let (second, real) = ((self.0.rip >> TRAP_BYTE) as u8, &mut self.0);
        if second == 0 {
            return None;
        }
        (real.rax, real.rcx, real.r11) = (real.orig_rax, rcx, r11);
        (real.rip, real.orig_rax) = (real.rip & ((1 << TRAP_BYTE) - 1), NO_CALL);
        Some([0xf4, second, 0xf9])
    }

    /// The stack pointer.
    #[must_use]
    pub const fn stack_pointer(&self) -> u64 {
        self.0.rsp
    }

    /// The address of the next instruction.
    #[doc(hidden)]
    #[must_use]
    pub const fn instruction_pointer(&self) -> u64 {
        self.0.rip
    }

    /// At the entry of a function, this is its first argument.
    pub(crate) const fn first_argument(&self) -> u64 {
        self.0.rdi
    }

    /// Lets the thread continue at another instruction.
    #[doc(hidden)]
    pub const fn jump(&mut self, address: u64) {
        self.0.rip = address;
    }

    /// The general register with this number in machine code.
    #[rustfmt::skip]
    pub(crate) fn general(&mut self, number: usize) -> &mut u64 {
        let libc::user_regs_struct { rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15, .. } = &mut self.0;
        [rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15].into_iter().nth(number).expect("there are sixteen")
    }

    /// Sets the result of the call at which the thread has stopped.
    pub const fn set_result(&mut self, result: u64) {
        self.0.rax = result;
    }

    pub(crate) const fn result(&self) -> u64 {
        self.0.rax
    }

    /// Lets the thread make the call at which it has stopped again. The call has this number.
    pub const fn repeat_call(&mut self, number: u64) {
        self.0.rax = number;
        self.0.rip -= CALL_LEN;
    }

    /// Turns a copy of the caller's registers into those of a new thread.
    pub const fn start_clone(&mut self, arguments: &CloneArguments) {
        self.0.rax = 0;
        if arguments.stack != 0 {
            self.0.rsp = arguments.stack;
        }
        if arguments.flags & libc::CLONE_SETTLS as u64 != 0 {
            self.0.fs_base = arguments.thread_pointer;
        }
    }

    /// Executes `arch_prctl`, which reads and sets the pointers to thread-local storage.
    ///
    /// # Errors
    /// As in Linux.
    pub fn arch_prctl(&mut self, code: u64, value: u64, memory: Memory) -> Result<(), Errno> {
        match code {
            0x1001 | 0x1002 if value >> 47 != 0 => return Err(Errno::EPERM),
            0x1001 => self.0.gs_base = value,
            0x1002 => self.0.fs_base = value,
            0x1003 => memory.write_words(value, [self.0.fs_base])?,
            0x1004 => memory.write_words(value, [self.0.gs_base])?,
            _ => return Err(Errno::EINVAL),
        }
        Ok(())
    }

    /// Returns the call at which the thread has stopped, and keeps Linux from executing it.
    pub(crate) const fn take_call(&mut self) -> Stop {
        let real = &mut self.0;
        match std::mem::replace(&mut real.orig_rax, NO_CALL) {
            YIELD => Stop::Yield,
            number => Stop::Call(number, [real.rdi, real.rsi, real.rdx, real.r10, real.r8, real.r9]),
        }
    }

    /// Registers with which the instruction `syscall` at an address makes a call.
    pub(crate) const fn calling(&self, address: u64, number: i64, arguments: [u64; 6]) -> Registers {
        let [rdi, rsi, rdx, r10, r8, r9] = arguments;
        let (rip, rax, orig_rax) = (address, number as u64, NO_CALL);
        Registers(libc::user_regs_struct {
            rip,
            rax,
            orig_rax,
            rdi,
            rsi,
            rdx,
            r10,
            r8,
            r9,
            r15: END_OF_CALL,
            ..self.0
        })
    }

    /// Registers with which the shared page opens the file whose path is at an address, and calls `mmap` with it.
    pub(crate) const fn mapping(
        &self,
        path: u64,
        access: i32,
        [r12, r13, r14, flags, _, offset]: [u64; 6],
    ) -> Registers {
        let opening = self.calling(REAL_CALL, libc::SYS_open, [path, access as u64, 0, flags, 0, offset]);
        Registers(libc::user_regs_struct { r12, r13, r14, r15: MAP_FILE, ..opening.0 })
    }

    /// The result of that `open`.
    pub(crate) const fn opened(&self) -> u64 {
        self.0.r8
    }

    /// The result of the call at [`REAL_CALL`].
    pub(crate) const fn real_result(&self) -> u64 {
        self.0.rdi
    }

    /// The registers that programs change, in the order of `struct sigcontext`.
    pub(crate) fn words(mut self) -> [u64; 18] {
        self.fields().map(|field| *field)
    }

    pub(super) const fn fields(&mut self) -> [&mut u64; 18] {
        let libc::user_regs_struct {
            r8,
            r9,
            r10,
            r11,
            r12,
            r13,
            r14,
            r15,
            rdi,
            rsi,
            rbp,
            rbx,
            rdx,
            rax,
            rcx,
            rsp,
            rip,
            eflags,
            ..
        } = &mut self.0;
        [r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rax, rcx, rsp, rip, eflags]
    }
}

impl PartialEq for Registers {
    fn eq(&self, other: &Registers) -> bool {
        self.words() == other.words()
    }
}

/// Reads or writes the beginning of a set of registers. Returns the number of bytes.
#[allow(unsafe_code, reason = "nix transfers only whole sets, and lacks the vector registers")]
pub(super) fn transfer(
    request: impl Into<i64>,
    set: i32,
    thread: Pid,
    bytes: &mut [u8],
) -> Result<usize, Errno> {
    let mut vector = libc::iovec { iov_base: bytes.as_mut_ptr().cast(), iov_len: bytes.len() };
    // SAFETY: both requests read or write at most `iov_len` bytes of `bytes`, and store their number in `vector`.
    let result = unsafe { libc::ptrace(request.into() as _, thread.as_raw(), set as usize, &raw mut vector) };
    Errno::result(result).map(|_| vector.iov_len)
}
