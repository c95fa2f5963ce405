//! What one instruction reads and writes.

use iced_x86::{
    Decoder, DecoderOptions, FlowControl, Instruction, InstructionInfoFactory, Mnemonic, OpAccess, OpKind,
    Register, RflagsBits,
};

use super::registers::Registers;
use crate::memory::Memory;

const LONGEST_INSTRUCTION: usize = 15;
/// A number of 64 bits below this one does not overflow by small steps within any run.
const FAR_FROM_OVERFLOW: u64 = 1 << 62;
const SMALL_STEP: u64 = 1 << 16;
/// The flags that report an overflow.
pub(crate) const OVERFLOW_FLAGS: u32 = RflagsBits::CF | RflagsBits::OF;

/// Where a number is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    /// The general register with this number.
    Register(usize),
    Memory(u64),
}

/// Each place comes with the number of its bytes. Vector registers and the stack pointer are left out.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Effects {
    address: u64,
    pub(crate) reads: Vec<(Place, usize)>,
    pub(crate) writes: Vec<(Place, usize)>,
    /// The registers that are part of an address.
    pub(crate) addressing: Vec<Place>,
    pub(crate) flags_read: u32,
    pub(crate) flags_written: u32,
    /// Whether it only copies, adds or subtracts.
    pub(crate) is_linear: bool,
    /// Whether what it reads decides the next instruction or the stack pointer.
    pub(crate) steers: bool,
    /// Whether it uses registers other than the general ones.
    pub(crate) uses_vectors: bool,
    /// The registers of which it needs at most the lowest byte, each with whether it reads that.
    pub(crate) lowest_bytes: Vec<(Place, bool)>,
    pub(crate) counting: Option<Counting>,
}

/// The parts of a checked addition, on a register of 64 bits that is far from an overflow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Counting {
    /// It adds this small constant.
    Adds(u64),
    /// It compares two registers that have this small distance.
    Compares(u64),
}

impl Counting {
    fn of(instruction: &Instruction, registers: &mut Registers) -> Option<Counting> {
        let mut value = |operand| {
            let register = instruction.op_register(operand);
            let is_wide = instruction.op_kind(operand) == OpKind::Register && register.is_gpr64();
            is_wide.then(|| *registers.general(register.number())).filter(|&it| it < FAR_FROM_OVERFLOW)
        };
        let small = |number: u64| (1..=SMALL_STEP).contains(&number).then_some(number);
        match instruction.mnemonic() {
            Mnemonic::Inc => value(0).map(|_| Counting::Adds(1)),
            Mnemonic::Add => {
                value(0).and(instruction.try_immediate(1).ok()).and_then(small).map(Counting::Adds)
            }
            Mnemonic::Cmp => small(value(0)?.abs_diff(value(1)?)).map(Counting::Compares),
            _ => None,
        }
    }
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
            address: at,
            flags_read: instruction.rflags_read(),
            flags_written: instruction.rflags_modified(),
            is_linear: {
                use Mnemonic::{Add, Dec, Inc, Lea, Mov, Pop, Push, Sub, Xadd};
                matches!(instruction.mnemonic(), Mov | Push | Pop | Add | Sub | Inc | Dec | Xadd | Lea)
            },
            steers: instruction.flow_control() != FlowControl::Next
                || instruction.is_string_instruction()
                || instruction.op0_register() == Register::RSP,
            uses_vectors: (info.used_registers().iter())
                .any(|used| !used.register().is_gpr() && !used.register().is_segment_register()),
            counting: Counting::of(&instruction, &mut registers),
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
            let uses =
                || info.used_registers().iter().filter(|it| place_of(it.register()) == place_of(register));
            if uses().all(|it| {
                is_lowest_byte(it.register()) || it.access() == OpAccess::Write && it.register().size() >= 4
            }) {
                let is_read = uses().any(|it| it.access() != OpAccess::Write);
                effects.lowest_bytes.extend(place_of(register).map(|place| (place, is_read)));
            }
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

fn is_lowest_byte(register: Register) -> bool {
    register.is_gpr8() && ![Register::AH, Register::BH, Register::CH, Register::DH].contains(&register)
}

fn place_of(register: Register) -> Option<Place> {
    let whole = register.full_register();
    (whole.is_gpr64() && whole != Register::RSP).then(|| Place::Register(whole.number()))
}
