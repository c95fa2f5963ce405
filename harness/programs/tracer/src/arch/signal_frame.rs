//! Calls a signal handler and returns from it, with the frame that Linux would write on the stack.

use nix::errno::Errno;

use crate::thread::Thread;

/// Functions may use this many bytes below the stack pointer.
const RED_ZONE: u64 = 128;
/// The space for floating-point and vector registers, up to AVX-512.
const EXTENDED_SIZE: usize = 2696;

// The indexes of the words of `struct rt_sigframe`.
const CONTEXT: usize = 1;
const ALTERNATE_STACK: usize = 3;
const REGISTERS: usize = 6;
const SEGMENTS: usize = REGISTERS + 18;
const FAULT_ADDRESS: usize = SEGMENTS + 4;
const EXTENDED_POINTER: usize = SEGMENTS + 5;
const MASK: usize = REGISTERS + 32;
const INFO: usize = MASK + 1;

/// The flags for single steps, for the direction of copies, and for resuming. Handlers begin without them.
const CLEARED_FLAGS: u64 = 0x1_0500;

/// What a handler interrupts, apart from the registers. The handler can read and change it.
#[derive(Clone, Copy, Debug)]
pub struct Interrupted {
    /// The blocked signals.
    pub mask: u64,
    /// The alternate stack as `stack_t`: its address, flags and size.
    pub alternate_stack: [u64; 3],
}

/// The call of a signal handler.
#[derive(Clone, Copy, Debug)]
pub struct SignalFrame {
    /// The handler.
    pub handler: u64,
    /// The code to which it returns.
    pub restorer: u64,
    /// The top of the stack for the handler, if that is not the current one.
    pub stack: Option<u64>,
    /// The words of `siginfo_t`. The first one begins with the signal.
    pub info: [u64; 16],
    /// What the handler interrupts.
    pub interrupted: Interrupted,
}

impl Thread {
    /// Saves the registers on the stack, and lets the thread continue in a handler.
    ///
    /// # Errors
    /// If the stack has no space.
    pub fn enter_handler(&mut self, frame: &SignalFrame) -> Result<(), Errno> {
        let (memory, registers) = (self.memory(), *self.registers());
        let top = frame.stack.unwrap_or(registers.0.rsp.wrapping_sub(RED_ZONE));
        let extended_at = top.wrapping_sub(EXTENDED_SIZE as u64) & !63;
        let mut words = [0; INFO + 16];
        let start = (extended_at.wrapping_sub(size_of_val(&words) as u64) & !15).wrapping_sub(8);
        words[0] = frame.restorer;
        words[ALTERNATE_STACK..REGISTERS].copy_from_slice(&frame.interrupted.alternate_stack);
        words[REGISTERS..SEGMENTS].copy_from_slice(&registers.words());
        words[SEGMENTS] = registers.0.cs | registers.0.ss << 48;
        words[FAULT_ADDRESS] = frame.info[2];
        words[EXTENDED_POINTER] = extended_at;
        words[MASK] = frame.interrupted.mask;
        words[INFO..].copy_from_slice(&frame.info);

        let mut extended = self.extended_state()?;
        // The state of x87 and SSE counts as used, so that changes of the handler take effect.
        extended[512] |= 3;
        memory.write_words(start, words)?;
        memory.write(extended_at, &extended[..extended.len().min(EXTENDED_SIZE)])?;
        // A handler begins with an empty x87 stack, and with the default rounding.
        extended[..5].copy_from_slice(&[0x7f, 0x03, 0, 0, 0]);
        extended[24..28].copy_from_slice(&0x1f80_u32.to_ne_bytes());
        self.set_extended_state(&mut extended)?;

        let real = &mut self.registers_mut().0;
        (real.rip, real.rsp, real.rax) = (frame.handler, start, 0);
        (real.rdi, real.rsi) = (frame.info[0] & 0xff, start + 8 * INFO as u64);
        real.rdx = start + 8 * CONTEXT as u64;
        real.eflags &= !CLEARED_FLAGS;
        Ok(())
    }

    /// Executes `rt_sigreturn`: restores the registers from the stack.
    ///
    /// # Errors
    /// If the stack has no valid frame.
    pub fn leave_handler(&mut self) -> Result<Interrupted, Errno> {
        let memory = self.memory();
        let words: [u64; INFO] = memory.words(self.registers().0.rsp.wrapping_sub(8))?;
        if words[EXTENDED_POINTER] != 0 {
            let mut extended = self.extended_state()?;
            let len = extended.len().min(EXTENDED_SIZE);
            memory.read(words[EXTENDED_POINTER], &mut extended[..len])?;
            self.set_extended_state(&mut extended)?;
        }
        for (field, &word) in self.registers_mut().fields().into_iter().zip(&words[REGISTERS..]) {
            *field = word;
        }
        let alternate_stack = [0, 1, 2].map(|field| words[ALTERNATE_STACK + field]);
        Ok(Interrupted { mask: words[MASK], alternate_stack })
    }
}
