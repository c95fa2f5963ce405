//! The instructions `cpuid`, `rdtsc`, `rdtscp` and `pause`: how they are recognized in code, made to trap, and executed by the tracer.

use iced_x86::{Code, Decoder, DecoderOptions};

use super::processor::cpuid;
use super::registers::Registers;
use crate::memory::Memory;
use crate::page::Clock;
use crate::thread::Fault;

/// The bytes of the four instructions.
pub(crate) const PATTERNS: [&[u8]; 4] = [&[0x0f, 0xa2], &[0x0f, 0x31], &[0x0f, 0x01, 0xf9], PAUSE];
pub(crate) const PAUSE: &[u8] = &[0xf3, 0x90];
/// `hlt` replaces their first byte. The others still tell them apart.
pub(crate) const TRAP: &[u8] = &[0xf4];

/// How many bytes before and after an instruction [`must_trap`] wants to see.
pub(crate) const CONTEXT: u64 = 256;
/// How many of them must look like code if the beginning of the function is unknown. Random bytes hardly ever do.
const PLAUSIBLE: usize = 96;

/// Whether an instruction begins at the index of one of the [`PATTERNS`].
///
/// If `code` begins with a function, the answer is certain. Otherwise the decoder finds the boundaries after a few instructions, but
/// the bytes may be a table of constants, which must not be changed.
pub(crate) fn must_trap(code: &[u8], index: usize, begins_with_function: bool) -> bool {
    let mut decoder = Decoder::new(64, code, DecoderOptions::NONE);
    let end = if begins_with_function { index + 1 } else { code.len().min(index + PLAUSIBLE) };
    let mut found = false;
    while decoder.position() < end {
        let (position, instruction) = (decoder.position(), decoder.decode().code());
        if !begins_with_function
            && position + PLAUSIBLE >= index
            && is_implausible(instruction, code[position])
        {
            return false;
        }
        found |= position == index;
    }
    found
}

/// Whether compilers never emit an instruction with this first byte: it is invalid, or uses ports, segments or far jumps.
pub(super) fn is_implausible(instruction: Code, first: u8) -> bool {
    instruction == Code::INVALID
        || matches!(first, 0x6c..=0x6f | 0x8c | 0x8e | 0xa0..=0xa3 | 0xc8 | 0xca | 0xcb | 0xcf | 0xd7)
        || matches!(first, 0xe0..=0xe2 | 0xe4..=0xe7 | 0xec..=0xef | 0xf1 | 0xfa | 0xfb)
}

/// Whether a fault was a trap of the tracer, and what the thread does next.
pub(crate) enum Trapped {
    No,
    Continues,
    /// It has read the clock many times in a row.
    Yields,
    /// It has executed the `pause` at this address.
    Paused(u64),
}

/// The bytes of the instruction that has failed, if it can be a trap.
pub(crate) fn trap_at(registers: &Registers, memory: Memory, fault: Fault) -> Option<[u8; 3]> {
    ((fault.signal, fault.code) == (libc::SIGSEGV, libc::SI_KERNEL))
        .then(|| memory.array(registers.0.rip).ok())?
}

/// Executes the instruction that a trap with these bytes has replaced. The counter of cycles counts nanoseconds of virtual time.
pub(crate) fn execute_trapped(registers: &mut Registers, trap: Option<[u8; 3]>, clock: &Clock) -> Trapped {
    let real = &mut registers.0;
    match trap {
        Some([0xf4, 0xa2, _]) => {
            [real.rax, real.rbx, real.rcx, real.rdx] = cpuid(real.rax as u32, real.rcx as u32).map(u64::from);
            real.rip += 2;
            return Trapped::Continues;
        }
        Some([0xf4, 0x31, _]) => real.rip += 2,
        Some([0xf4, 0x01, 0xf9]) => (real.rip, real.rcx) = (real.rip + 3, 0),
        Some([0xf4, 0x90, _]) => {
            real.rip += 2;
            return Trapped::Paused(real.rip - 2);
        }
        _ => return Trapped::No,
    }
    let (now, must_stop) = clock.read();
    (real.rax, real.rdx) = (u64::from(now as u32), now as u64 >> 32);
    if must_stop { Trapped::Yields } else { Trapped::Continues }
}

/// Whether the next instruction can be executed as a single step. `syscall` would stop twice, `pushf` would save the flag that
/// makes single steps, and `int3` looks like the end of one.
pub(crate) fn can_step(registers: &Registers, memory: Memory) -> bool {
    match memory.array(registers.0.rip) {
        Ok([0x0f, 0x05] | [0x9c | 0xcc | 0xcd, _]) | Err(_) => false,
        Ok([0xe9 | 0xeb, _]) => !super::is_rewritten(memory, registers.0.rip),
        Ok(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CPUID: [u8; 2] = [0x0f, 0xa2];

    #[test]
    fn equal_bytes_inside_another_instruction_are_left_alone() {
        // mov eax, 0xa20f; cpuid; ret
        let code = [0xb8, 0x0f, 0xa2, 0, 0, 0x0f, 0xa2, 0xc3];
        for begins_with_function in [true, false] {
            assert!(!must_trap(&code, 1, begins_with_function));
            assert!(must_trap(&code, 5, begins_with_function));
        }
    }

    #[test]
    fn tables_of_random_constants_are_left_alone() {
        let mut state = 1_u64;
        let mut byte = || {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 56) as u8
        };
        for table in 0..2_000 {
            let mut bytes: Vec<u8> = (0..2 * CONTEXT).map(|_| byte()).collect();
            bytes[CONTEXT as usize..][..2].copy_from_slice(&CPUID);
            assert!(!must_trap(&bytes, CONTEXT as usize, false), "table {table}");
        }
    }
}
