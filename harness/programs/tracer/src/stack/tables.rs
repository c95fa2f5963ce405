//! The symbols of a file, and its tables for unwinding.

use std::fs::File;
use std::ops::Range;

use elf::ElfStream;
use elf::abi::STT_FUNC;
use elf::endian::NativeEndian;
use elf::string_table::StringTable;
use elf::symbol::SymbolTable;
use gimli::{BaseAddresses, CfaRule, EhFrame, EhFrameHdr, RegisterRule, UnwindContext, UnwindSection};

use super::go::GoTable;
use crate::arch::Frame;
use crate::memory::Memory;

type Elf<'f> = ElfStream<NativeEndian, &'f File>;

/// Templates of C++ have names of any length.
const LONGEST_NAME: usize = 200;

#[derive(Default)]
pub(super) struct Tables {
    functions: Vec<(Range<u64>, String)>,
    /// `.eh_frame` and its index, each with its address.
    frames: (u64, Vec<u8>),
    index: (u64, Vec<u8>),
    pub(super) go: Option<GoTable>,
}

impl Tables {
    pub(super) fn read(file: &File, bias: u64, memory: Memory) -> Option<Tables> {
        let mut elf = Elf::open_stream(file).ok()?;
        let mut functions = functions_of(elf.symbol_table().ok().flatten());
        functions.extend(functions_of(elf.dynamic_symbol_table().ok().flatten()));
        let go = section(&mut elf, ".gopclntab").or_else(|| section(&mut elf, ".data.rel.ro.gopclntab"));
        let go = go.and_then(|(address, bytes)| {
            let by_symbol = functions.iter().find(|(_, name)| name == "runtime.text").map(|it| it.0.start);
            let text = by_symbol.or(elf.section_header_by_name(".text").ok()?.map(|it| it.sh_addr))?;
            GoTable::new(bytes, text, |offset| {
                let [word] = memory.words(address.wrapping_add(bias) + offset).ok()?;
                word.checked_sub(bias)
            })
        });
        let [frames, index] =
            [".eh_frame", ".eh_frame_hdr"].map(|it| section(&mut elf, it).unwrap_or_default());
        Some(Tables { functions, frames, index, go })
    }

    /// Of several names, the public one is shortest.
    pub(super) fn name(&self, address: u64) -> Option<String> {
        let names = self.functions.iter().filter(|(range, _)| range.contains(&address)).map(|(_, name)| name);
        let name = names.min_by_key(|name| (name.starts_with('_'), name.len()))?;
        let of_cpp = || {
            let options = cpp_demangle::DemangleOptions::new().no_params().no_return_type();
            cpp_demangle::Symbol::new(name.as_bytes()).ok()?.demangle_with_options(&options).ok()
        };
        let name = match rustc_demangle::try_demangle(name) {
            Ok(name) => format!("{name:#}"),
            Err(_) => name.starts_with("_Z").then(of_cpp).flatten().unwrap_or_else(|| name.clone()),
        };
        Some(name.chars().take(LONGEST_NAME).collect())
    }

    /// `None` if the tables do not tell. The inner value is `None` for the outermost function.
    pub(super) fn caller(&self, address: u64, frame: Frame, memory: Memory) -> Option<Option<Frame>> {
        let frames = EhFrame::new(&self.frames.1, gimli::NativeEndian);
        let bases = BaseAddresses::default().set_eh_frame(self.frames.0).set_eh_frame_hdr(self.index.0);
        let index = EhFrameHdr::new(&self.index.1, gimli::NativeEndian).parse(&bases, 8).ok();
        let entry = match index.as_ref().and_then(|index| index.table()) {
            Some(index) => index.fde_for_address(&frames, &bases, address, EhFrame::cie_from_offset),
            None => frames.fde_for_address(&bases, address, EhFrame::cie_from_offset),
        };
        let mut context = UnwindContext::new();
        let row = entry.ok()?.unwind_info_for_address(&frames, &bases, &mut context, address).ok()?;
        let &CfaRule::RegisterAndOffset { register, offset } = row.cfa() else { return None };
        let top = frame.0.get(usize::from(register.0))?.wrapping_add_signed(offset);
        let mut caller = frame;
        (caller.0[Frame::STACK], caller.0[Frame::INSTRUCTION]) = (top, 0);
        for (register, rule) in row.registers() {
            let Some(value) = caller.0.get_mut(usize::from(register.0)) else { continue };
            match *rule {
                RegisterRule::Offset(offset) => {
                    [*value] = memory.words(top.wrapping_add_signed(offset)).ok()?
                }
                RegisterRule::Register(other) => *value = *frame.0.get(usize::from(other.0))?,
                _ => {}
            }
        }
        Some((caller.0[Frame::INSTRUCTION] != 0).then_some(caller))
    }
}

fn section(elf: &mut Elf<'_>, name: &str) -> Option<(u64, Vec<u8>)> {
    let header = *elf.section_header_by_name(name).ok()??;
    Some((header.sh_addr, elf.section_data(&header).ok()?.0.to_vec()))
}

fn functions_of(
    table: Option<(SymbolTable<'_, NativeEndian>, StringTable<'_>)>,
) -> Vec<(Range<u64>, String)> {
    let Some((symbols, names)) = table else { return Vec::new() };
    let defined = symbols.iter().filter(|it| it.st_symtype() == STT_FUNC && !it.is_undefined());
    let named = defined.filter_map(|it| {
        Some((
            it.st_value..it.st_value.saturating_add(it.st_size),
            names.get(it.st_name as usize).ok()?.to_owned(),
        ))
    });
    named.collect()
}
