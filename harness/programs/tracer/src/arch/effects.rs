//! What one instruction reads and writes.

use iced_x86::{Decoder, DecoderOptions, InstructionInfoFactory, Mnemonic, OpAccess, Register};

use super::registers::Registers;
use crate::memory::Memory;

const LONGEST_INSTRUCTION: usize = 15;

/// Where a number is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    /// The general register with this number.
    Register(usize),
    Memory(u64),
}

/// Each place comes with the number of its bytes. Vector registers and the stack pointer are left out.
#[derive(Debug, Default)]
pub(crate) struct Effects {
    pub(crate) reads: Vec<(Place, usize)>,
    pub(crate) writes: Vec<(Place, usize)>,
    /// The registers that are part of an address.
    pub(crate) addressing: Vec<Place>,
    pub(crate) flags_read: u32,
    pub(crate) flags_written: u32,
    /// Whether it only copies, adds or subtracts.
    pub(crate) is_linear: bool,
}

impl Effects {
    /// Those of the next instruction. `None` if they are unknown.
    pub(crate) fn of_next(mut registers: Registers, memory: Memory) -> Option<Effects> {
        let (at, mut code) = (registers.0.rip, [0; LONGEST_INSTRUCTION]);
        let len = (1..=code.len()).rfind(|&len| memory.read(at, &mut code[..len]).is_ok())?;
        let instruction = Decoder::with_ip(64, &code[..len], at, DecoderOptions::NONE).decode();
        let mut factory = InstructionInfoFactory::new();
        let info = factory.info(&instruction);
        let mut effects = Effects {
            flags_read: instruction.rflags_read(),
            flags_written: instruction.rflags_modified(),
            is_linear: {
                use Mnemonic::{Add, Dec, Inc, Lea, Mov, Pop, Push, Sub, Xadd};
                matches!(instruction.mnemonic(), Mov | Push | Pop | Add | Sub | Inc | Dec | Xadd | Lea)
            },
            ..Effects::default()
        };
        // The decoder reports a write of 32 bits as one of the whole register.
        let written_size = instruction.op0_register().size().max(1);
        for used in info.used_registers() {
            let (register, access) = (used.register(), used.access());
            let size = if instruction.op0_register().full_register() == register {
                written_size
            } else {
                register.size()
            };
            effects.add(place_of(register).map(|place| (place, size)), access);
        }
        for used in info.used_memory() {
            let address = used.virtual_address(0, |register, _, _| match register {
                Register::FS => Some(registers.0.fs_base),
                Register::GS => Some(registers.0.gs_base),
                _ if register.is_segment_register() => Some(0),
                _ => register.is_gpr64().then(|| *registers.general(register.number())),
            })?;
            let size = Some(used.memory_size().size()).filter(|&size| size > 0);
            let size = size.or_else(|| Some(instruction.memory_size().size()).filter(|&size| size > 0))?;
            effects.addressing.extend([used.base(), used.index()].into_iter().filter_map(place_of));
            for offset in (0..size).step_by(8) {
                effects.add(
                    Some((Place::Memory(address + offset as u64), (size - offset).min(8))),
                    used.access(),
                );
            }
        }
        (!instruction.is_invalid()).then_some(effects)
    }

    fn add(&mut self, place: Option<(Place, usize)>, access: OpAccess) {
        use OpAccess::{CondRead, CondWrite, Read, ReadCondWrite, ReadWrite, Write};
        // A write that may not happen, or that covers only a part of a register, keeps what was there.
        let is_partial = matches!(place, Some((Place::Register(_), ..4)));
        if matches!(access, Read | CondRead | CondWrite | ReadWrite | ReadCondWrite) || is_partial {
            self.reads.extend(place);
        }
        if matches!(access, Write | CondWrite | ReadWrite | ReadCondWrite) {
            self.writes.extend(place);
        }
    }
}

fn place_of(register: Register) -> Option<Place> {
    let whole = register.full_register();
    (whole.is_gpr64() && whole != Register::RSP).then(|| Place::Register(whole.number()))
}
