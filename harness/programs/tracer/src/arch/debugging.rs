//! Registers as unwinding and gdb number them, and the instructions of breakpoints.

use std::ops::Range;

use nix::errno::Errno;

use super::Registers;
use crate::memory::Memory;
use crate::thread::Thread;

/// `int3`.
pub(crate) const BREAK: u8 = 0xcc;
/// `mov rax, SYS_rt_sigreturn; syscall`, to which a handler of a signal returns.
const RETURN_FROM_SIGNAL: [u8; 9] = [0x48, 0xc7, 0xc0, 15, 0, 0, 0, 0x0f, 0x05];
/// The offset of the registers in `struct ucontext`.
const CONTEXT: u64 = 40;

/// Lets gdb choose the registers that it knows for Linux.
pub const GDB_DESCRIPTION: &str =
    r#"<target version="1.0"><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi></target>"#;
/// The offset of the instruction pointer in these registers.
pub const GDB_INSTRUCTION_POINTER: usize = 128;
const GDB_FLAGS: usize = 136;
/// Where the vector registers are in these, and in the format of `xsave`.
const GDB_VECTORS: Range<usize> = 276..532;
const VECTORS: Range<usize> = 160..416;
/// The byte of that format which says which registers it has, and the bit for these.
const HAS_VECTORS: (usize, u8) = (512, 2);

/// The registers of a function on a stack, by their numbers in DWARF.
#[derive(Clone, Copy)]
pub(crate) struct Frame(pub(crate) [u64; 17]);

impl Frame {
    const BASE: usize = 6;
    pub(crate) const STACK: usize = 7;
    pub(crate) const INSTRUCTION: usize = 16;

    pub(crate) fn of(registers: &Registers) -> Frame {
        Frame::of_context(registers.words())
    }

    const fn of_context(words: [u64; 18]) -> Frame {
        let [r8, r9, r10, r11, r12, r13, r14, r15, di, si, bp, bx, dx, ax, cx, sp, ip, _] = words;
        Frame([ax, dx, cx, bx, si, di, bp, sp, r8, r9, r10, r11, r12, r13, r14, r15, ip])
    }

    /// The function that a signal has interrupted, if this frame returns from its handler.
    pub(crate) fn before_signal(&self, memory: Memory) -> Option<Frame> {
        memory.array(self.0[Frame::INSTRUCTION]).ok().filter(|code| *code == RETURN_FROM_SIGNAL)?;
        memory.words(self.0[Frame::STACK] + CONTEXT).ok().map(Frame::of_context)
    }

    /// The caller of a function that has this many bytes on the stack.
    pub(crate) fn caller(mut self, size: u64, memory: Memory) -> Option<Frame> {
        let top = self.0[Frame::STACK].checked_add(size)?;
        [self.0[Frame::INSTRUCTION]] = memory.words(top).ok()?;
        self.0[Frame::STACK] = top + 8;
        Some(self)
    }

    /// The caller of a function that keeps a pointer to its frame.
    pub(crate) fn caller_by_pointer(mut self, memory: Memory) -> Option<Frame> {
        let size = self.0[Frame::BASE].checked_sub(self.0[Frame::STACK])?;
        [self.0[Frame::BASE]] = memory.words(self.0[Frame::BASE]).ok()?;
        self.caller(size + 8, memory)
    }
}

/// The address after the next instruction, if that cannot be a single step: a call, `pushf`, or one that traps.
pub(crate) fn after_special(registers: &Registers, memory: Memory) -> Option<u64> {
    let len = match memory.array::<3>(registers.0.rip).ok()? {
        [0x9c, ..] => 1,
        [0x0f, 0x05, _] | [0xf4, 0xa2 | 0x31 | 0x90, _] => 2,
        [0xf4, 0x01, 0xf9] => 3,
        _ => return None,
    };
    Some(registers.0.rip + len)
}

#[rustfmt::skip]
const fn in_order_of_gdb(registers: &mut Registers) -> [&mut u64; 17] {
    let libc::user_regs_struct { rax, rbx, rcx, rdx, rsi, rdi, rbp, rsp, r8, r9, r10, r11, r12, r13, r14, r15, rip, .. } = &mut registers.0;
    [rax, rbx, rcx, rdx, rsi, rdi, rbp, rsp, r8, r9, r10, r11, r12, r13, r14, r15, rip]
}

/// All registers of a thread, as in an answer to the packet `g`.
pub(crate) fn to_gdb(thread: &Thread) -> Result<Vec<u8>, Errno> {
    let mut registers = *thread.registers();
    let (state, real) = (thread.extended_state()?, registers.0);
    let mut bytes = in_order_of_gdb(&mut registers).map(|it| it.to_le_bytes()).concat();
    let small = [real.eflags, real.cs, real.ss, real.ds, real.es, real.fs, real.gs];
    bytes.extend(small.map(|it| (it as u32).to_le_bytes()).as_flattened());
    bytes.extend(state[32..160].chunks(16).flat_map(|number| &number[..10]));
    // The control word and the status word. The other six only describe the last exception.
    bytes.extend([state[0], state[1], 0, 0, state[2], state[3]]);
    bytes.resize(GDB_VECTORS.start, 0);
    bytes.extend([&state[VECTORS], &state[24..28]].concat());
    bytes.extend([u64::MAX, real.fs_base, real.gs_base].map(u64::to_le_bytes).as_flattened());
    Ok(bytes)
}

/// Takes the general registers, the flags and the vector registers from the packet `G`.
pub(crate) fn from_gdb(bytes: &[u8], thread: &mut Thread) -> Result<(), Errno> {
    let (vectors, mut state) = (bytes.get(GDB_VECTORS).ok_or(Errno::EINVAL)?, thread.extended_state()?);
    let registers = thread.registers_mut();
    for (register, word) in in_order_of_gdb(registers).into_iter().zip(bytes.as_chunks().0) {
        *register = u64::from_le_bytes(*word);
    }
    registers.0.eflags = u32::from_le_bytes(bytes[GDB_FLAGS..].as_chunks().0[0]).into();
    state[VECTORS].copy_from_slice(vectors);
    state[HAS_VECTORS.0] |= HAS_VECTORS.1;
    thread.set_extended_state(&mut state)
}
