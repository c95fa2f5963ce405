//! Turns a `syscall`, or the trap of an instruction such as `pause`, into a jump to the visiting supervisor.
//!
//! ```text
//!  a short jump in its place ─▶ a long one in the padding after a later `ret` ─▶ a trampoline ─▶ the supervisor
//! ```
//!
//! Without such padding, the long jump replaces the `mov` that sets the number of the call. Each live instruction keeps its address and its
//! length, so every address in the program means what it meant before.

use std::ops::Range;

use iced_x86::{Decoder, DecoderOptions, FlowControl, Mnemonic};

use super::switch::entrance;
use crate::memory::Memory;
use crate::page::PAGE;

const SYSCALL: [u8; 2] = [0x0f, 0x05];
const SHORT_JUMP: u8 = 0xeb;
const LONG_JUMP: u8 = 0xe9;
const SET_NUMBER: u8 = 0xb8;
const NOP: u8 = 0x90;
const LONG_JUMP_LEN: usize = 5;

/// Where trampolines are: within reach of libraries, of movable programs and of fixed ones, where Linux places nothing.
pub(crate) const TRAMPOLINES: [u64; 3] = [0x7fff_f800_0000, 0x5555_5554_0000, 0x1f_0000];
pub(crate) const TRAMPOLINES_LEN: u64 = 4 * PAGE;
pub(crate) const TRAMPOLINE_LEN: u64 = 64;
/// The place of the first trampoline has the address of the [`Switch`](super::Switch), and whether there is a protection key.
pub(crate) const HEADER: u64 = TRAMPOLINES[0];

/// How many bytes before an instruction [`rewritten`] needs, and how many from there on.
pub(crate) const AROUND: (usize, usize) = (LONG_JUMP_LEN + 1, 160);
/// The trampoline of a trap passes its own address instead of the next one, with the second byte of the trap from this bit on.
pub(super) const TRAP_BYTE: u32 = 56;

pub(crate) fn is_trampoline(address: u64) -> bool {
    TRAMPOLINES.iter().any(|&start| address.wrapping_sub(start) < TRAMPOLINES_LEN)
}

/// The bytes that lead the instruction at `site` to a trampoline, each with their address, in the order in which they can be written.
///
/// `code` begins [before](AROUND) the site. `number` is that of the call that it has made. `spare` is the address of two words for a trap.
/// `None` if there is no room, or the trampoline is too far.
pub(crate) fn rewritten(
    site: u64,
    code: &[u8],
    number: u64,
    [trampoline, spare]: [u64; 2],
) -> Option<Vec<(u64, Vec<u8>)>> {
    let (before, code) = code.split_at_checked(AROUND.0)?;
    // xchg rax, rcx; mov [SPARE], rax; mov rax, r11; mov [SPARE + 8], rax; mov rax, rcx
    let [one, other] = [spare, spare + 8].map(u64::to_le_bytes);
    let saving =
        [&[0x48, 0x91, 0x48, 0xa3][..], &one, &[0x4c, 0x89, 0xd8, 0x48, 0xa3], &other, &[0x48, 0x89, 0xc8]]
            .concat();
    let (len, first, passed) = match *code {
        [0xf4, second @ (0x31 | 0x90 | 0xa2), ..] => (2, &saving[..], site | u64::from(second) << TRAP_BYTE),
        [0xf4, 0x01, 0xf9, ..] => (3, &saving[..], site | 1 << TRAP_BYTE),
        _ => (2, code.starts_with(&SYSCALL).then_some(&[][..])?, site + 2),
    };
    // mov rcx, PASSED; mov r11, ENTRANCE; jmp r11
    let [after, entrance] = [passed, entrance()].map(u64::to_le_bytes);
    let leading =
        |first: &[u8]| [first, &[0x48, 0xb9], &after, &[0x49, 0xbb], &entrance, &[0x41, 0xff, 0xe3]].concat();
    let long_jump = |from: u64| {
        let far = i32::try_from(trampoline.wrapping_sub(from + LONG_JUMP_LEN as u64) as i64).ok()?;
        Some([&[LONG_JUMP][..], &far.to_le_bytes()].concat())
    };
    if let Some(free) = padding_in(&code[len..]).filter(|it| it.start + len - 2 <= i8::MAX as usize) {
        let padding = site + (len + free.start) as u64;
        // The rest of a long `nop` would be no instruction, and would mislead the search for the next padding.
        let mut long = long_jump(padding)?;
        long.resize(free.len(), NOP);
        let short = [SHORT_JUMP, (free.start + len - 2) as u8, NOP];
        return Some(vec![(trampoline, leading(first)), (padding, long), (site, short[..len].to_vec())]);
    }
    // With a prefix, the same bytes would set another register.
    let (&prefix, setting) = before.split_first()?;
    let sets_number =
        setting[0] == SET_NUMBER && setting[1..] == number.to_le_bytes()[..4] && prefix >> 4 != 4;
    let start = site - LONG_JUMP_LEN as u64;
    (first.is_empty() && sets_number)
        .then_some(vec![(trampoline, leading(setting)), (start, long_jump(start)?)])
}

/// The first padding that has room for a long jump. It follows a return or a jump, so nothing runs into it.
fn padding_in(code: &[u8]) -> Option<Range<usize>> {
    let (mut decoder, mut start, mut targets) =
        (Decoder::new(64, code, DecoderOptions::NONE), None, Vec::new());
    while start.unwrap_or(decoder.position()) <= i8::MAX as usize {
        let (position, instruction) = (decoder.position(), decoder.decode());
        // Go marks inlined calls with a `nop` of one byte, to which a branch can lead.
        let is_padding = match instruction.mnemonic() {
            Mnemonic::Nop => instruction.len() > 1 || start.is_some_and(|start| start < position),
            mnemonic => mnemonic == Mnemonic::Int3,
        };
        targets.push(instruction.near_branch_target());
        start = match instruction.flow_control() {
            _ if instruction.is_invalid() => return None,
            _ if is_padding => start.filter(|_| !targets.contains(&(position as u64))),
            FlowControl::Return | FlowControl::UnconditionalBranch | FlowControl::IndirectBranch => {
                Some(decoder.position())
            }
            _ => None,
        };
        if let Some(free) =
            start.map(|start| start..decoder.position()).filter(|it| it.len() >= LONG_JUMP_LEN)
        {
            return Some(free);
        }
    }
    None
}

/// Whether the instruction at this address is one of the jumps that lead to a trampoline.
pub(crate) fn is_rewritten(memory: Memory, address: u64) -> bool {
    let padding = match memory.array(address) {
        Ok([SHORT_JUMP, distance @ ..=127]) => address + 2 + u64::from(distance),
        _ => address,
    };
    matches!(memory.array::<LONG_JUMP_LEN>(padding), Ok([LONG_JUMP, far @ ..])
        if is_trampoline((padding + LONG_JUMP_LEN as u64).wrapping_add_signed(i32::from_le_bytes(far).into())))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOP5: [u8; 5] = [0x0f, 0x1f, 0x44, 0, 0];
    const RET: u8 = 0xc3;

    #[test]
    fn only_padding_that_nothing_leads_to_is_used() {
        assert_eq!(padding_in(&[&[RET][..], &NOP5].concat()), Some(1..6));
        assert_eq!(padding_in(&[RET, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc]), Some(1..6));
        // The `nop` before a loop is executed.
        assert_eq!(padding_in(&[&NOP5[..], &[RET]].concat()), None);
        // je +1; ret; nop
        assert_eq!(padding_in(&[&[0x74, 1, RET][..], &NOP5].concat()), None);
        // mov rax, 0xccccccccccccccc3
        assert_eq!(padding_in(&[0x48, 0xb8, RET, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc]), None);
        assert_eq!(padding_in(&[&[0x50; 127][..], &[RET], &NOP5].concat()), None);
    }
}
