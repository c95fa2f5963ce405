//! The page of code as a shared library. It takes the place of the vDSO, through which programs read clocks without a system call.
//!
//! The library has one segment that begins at offset 0, and all addresses equal offsets. glibc ignores any other vDSO, or aborts.

use elf::abi;

use crate::arch::{self, FUNCTIONS};
use crate::page::PAGE;

const DYNAMIC: u64 = 0x100;
const HASH: u64 = 0x1a0;
const SYMBOL_VERSIONS: u64 = 0x1d0;
const VERSIONS: u64 = 0x1e0;
const SYMBOLS: u64 = 0x200;
const STRINGS: u64 = 0x300;
/// The offset of [`arch::code`].
pub(crate) const TEXT: u64 = 0x400;

const SYMBOL_SIZE: u64 = 24;
/// The hash of `LINUX_2.6`, the version of all symbols.
const VERSION_HASH: u32 = 0x03ae_75f6;

/// The content of the page.
pub(crate) fn page() -> Vec<u8> {
    let mut page = Fields(b"\x7fELF\x02\x01\x01".to_vec());
    page.at(16).u16(abi::ET_DYN).u16(arch::MACHINE).u32(1).u64(0).u64(64).u64(0).u32(0);
    page.u16(64).u16(56).u16(2).u16(64).u16(0).u16(0);
    let segments = [
        (abi::PT_LOAD, abi::PF_R | abi::PF_X, 0, PAGE),
        (abi::PT_DYNAMIC, abi::PF_R, DYNAMIC, HASH - DYNAMIC),
    ];
    for (kind, flags, at, len) in segments {
        page.u32(kind).u32(flags).u64(at).u64(at).u64(at).u64(len).u64(len).u64(len);
    }

    page.at(DYNAMIC);
    let tables = [(abi::DT_HASH, HASH), (abi::DT_SYMTAB, SYMBOLS), (abi::DT_STRTAB, STRINGS)];
    let others = [(abi::DT_STRSZ, TEXT - STRINGS), (abi::DT_SYMENT, SYMBOL_SIZE), (abi::DT_SONAME, 1)];
    let versions = [(abi::DT_VERSYM, SYMBOL_VERSIONS), (abi::DT_VERDEF, VERSIONS), (abi::DT_VERDEFNUM, 1)];
    for (tag, value) in [tables, others, versions].concat() {
        page.u64(tag as u64).u64(value);
    }

    // The hash table has one bucket, whose chain leads from the last symbol to the first.
    let count = FUNCTIONS.len() as u32;
    page.at(HASH).u32(1).u32(count + 1).u32(count).u32(0);
    for previous in 0..count {
        page.u32(previous);
    }

    let mut strings = b"\0linux-vdso.so.1\0".to_vec();
    // Go needs a version. Its number is 2, because 0 and 1 are reserved.
    page.at(SYMBOL_VERSIONS).u16(0);
    for _ in FUNCTIONS {
        page.u16(2);
    }
    page.at(VERSIONS).u16(1).u16(0).u16(2).u16(1).u32(VERSION_HASH).u32(20).u32(0);
    page.u32(strings.len() as u32).u32(0);
    strings.extend(b"LINUX_2.6\0");

    page.at(SYMBOLS + SYMBOL_SIZE);
    for (name, offset) in FUNCTIONS {
        let kind = u16::from(abi::STB_GLOBAL << 4 | abi::STT_FUNC);
        page.u32(strings.len() as u32).u16(kind).u16(1).u64(TEXT + offset).u64(0);
        strings.extend(name.bytes().chain([0]));
    }
    page.at(STRINGS).0.extend(strings);
    page.at(TEXT).0.extend(arch::code());
    page.0
}

/// Writes numbers one after another.
struct Fields(Vec<u8>);

impl Fields {
    /// Continues at an offset, after zeros.
    fn at(&mut self, offset: u64) -> &mut Fields {
        assert!(self.0.len() as u64 <= offset, "two parts of the vDSO overlap at {offset}");
        self.0.resize(offset as usize, 0);
        self
    }

    fn u16(&mut self, value: u16) -> &mut Fields {
        self.0.extend(value.to_ne_bytes());
        self
    }

    fn u32(&mut self, value: u32) -> &mut Fields {
        self.0.extend(value.to_ne_bytes());
        self
    }

    fn u64(&mut self, value: u64) -> &mut Fields {
        self.0.extend(value.to_ne_bytes());
        self
    }
}
