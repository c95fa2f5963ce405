//! The code in a program or library, and the instructions in it that must trap.
//!
//! Some instructions read the real time or describe the real processor. Linux can make them trap, but not on every processor, and in
//! a virtual machine this triples the cost of each system call. So they are found in the file, and programs map a copy in which
//! they are replaced. A patch in memory would be gone when a program drops the page.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::File;
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use elf::endian::NativeEndian;
use elf::segment::ProgramHeader;
use elf::{ElfStream, abi};

use crate::arch;
use crate::error::Error;
use crate::page::{PAGE, memory_file};
use crate::search::find_all;
use crate::stack::Tables;

/// Identifies the content of a file: its device, inode, length and time of change.
type Version = (u64, u64, u64, i64, i64);

/// Every run loads the same files, and searching one takes milliseconds.
static KNOWN: Mutex<BTreeMap<Version, Option<Arc<Image>>>> = Mutex::new(BTreeMap::new());
/// Programs can write new files without end.
const MOST_KNOWN: usize = 4096;
/// Each copy takes a descriptor and memory, and the tables of a file take memory too.
const MOST_COPIES: usize = 256;
const MOST_COPIED_BYTES: u64 = 2 << 30;
/// The descriptor of the loader while a program is executed, and the path that its copy has for it.
pub(crate) const LOADER: (i32, &[u8]) = (2, b"/proc/self/fd/2\0");

/// The number of bytes that are searched at once.
const CHUNK: u64 = 1 << 18;

/// A program or library for this processor.
#[derive(Debug)]
pub struct Image {
    pub(crate) entry: u64,
    interpreter: Option<PathBuf>,
    pub(crate) segments: Vec<ProgramHeader>,
    /// Where the table of these segments ends in the file.
    headers_end: u64,
    /// The offsets in the file of the instructions that must trap.
    traps: Vec<u64>,
    /// The copy with the traps, and that which also names [`LOADER`].
    copies: [OnceLock<File>; 2],
    /// They are read when something needs them.
    pub(crate) tables: OnceLock<Tables>,
}

impl Image {
    /// Reads a file. `None` if it is no program or library for this processor.
    #[must_use]
    pub fn of(file: &File) -> Option<Arc<Image>> {
        let about = file.metadata().ok()?;
        let version = (about.dev(), about.ino(), about.len(), about.ctime(), about.ctime_nsec());
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if !known.contains_key(&version) {
            let copied = known.iter().filter(|(_, image)| image.as_ref().is_some_and(|it| it.is_copied()));
            let (count, bytes) =
                copied.fold((0, 0), |(count, bytes), (version, _)| (count + 1, bytes + version.2));
            if known.len() >= MOST_KNOWN || count >= MOST_COPIES || bytes > MOST_COPIED_BYTES {
                known.clear();
            }
        }
        known.entry(version).or_insert_with(|| Image::read(file).map(Arc::new)).clone()
    }

    /// The dynamic loader that Linux starts for this program.
    #[must_use]
    pub fn interpreter(&self) -> Option<&Path> {
        self.interpreter.as_deref()
    }

    fn read(file: &File) -> Option<Image> {
        let elf = ElfStream::<NativeEndian, _>::open_stream(file).ok()?;
        if elf.ehdr.e_machine != arch::MACHINE || elf.ehdr.class != elf::file::Class::ELF64 {
            return None;
        }
        let segments = elf.segments().clone();
        let content = |kind: u32| {
            let segment = segments.iter().find(|segment| segment.p_type == kind)?;
            Some((segment.p_vaddr, read(file, bytes_of(segment))))
        };
        let interpreter = content(abi::PT_INTERP)
            .map(|(_, path)| OsStr::from_bytes(path.strip_suffix(&[0]).unwrap_or(&path)).into());
        let functions = content(abi::PT_GNU_EH_FRAME);
        // Sections are more exact: a segment of code can contain constants.
        let sections =
            elf.section_headers().iter().filter(|it| it.sh_flags & u64::from(abi::SHF_EXECINSTR) != 0);
        let mut code: Vec<_> =
            sections.map(|it| it.sh_offset..it.sh_offset.saturating_add(it.sh_size)).collect();
        if code.is_empty() {
            code.extend(segments.iter().filter(|segment| is_code(segment)).map(bytes_of));
        }
        let mut image = Image {
            entry: elf.ehdr.e_entry,
            interpreter,
            headers_end: elf
                .ehdr
                .e_phoff
                .saturating_add(segments.len() as u64 * u64::from(elf.ehdr.e_phentsize)),
            segments,
            traps: Vec::new(),
            copies: Default::default(),
            tables: OnceLock::new(),
        };
        for range in code {
            for offset in candidates(file, &range) {
                let start = functions.as_ref().and_then(|table| image.function_at(file, table, offset));
                let from = start.unwrap_or(offset.saturating_sub(arch::CONTEXT).max(range.start));
                let bytes = read(file, from..range.end.min(offset + arch::CONTEXT));
                if arch::must_trap(&bytes, (offset - from) as usize, start.is_some()) {
                    image.traps.push(offset);
                }
            }
        }
        Some(image)
    }

    /// The offset of the function that contains an offset, according to the table for unwinding the stack and its address.
    fn function_at(&self, file: &File, (base, table): &(u64, Vec<u8>), offset: u64) -> Option<u64> {
        // All linkers write this encoding: pairs of 32-bit distances, to a function and to its description.
        let (pairs, _) = table.strip_prefix(&[1, 0x1b, 0x03, 0x3b])?.get(8..)?.as_chunks::<8>();
        let field = |pair: &[u8; 8], shift: u32| {
            base.wrapping_add_signed(i64::from((u64::from_le_bytes(*pair) >> shift) as i32))
        };
        let address = self.address_of(offset)?;
        let pair = &pairs[pairs.partition_point(|pair| field(pair, 0) <= address).checked_sub(1)?];
        let description = self.offset_of(field(pair, 32))?;
        let len = u32::from_le_bytes(read(file, description + 12..description + 16).try_into().ok()?);
        let distance = address - field(pair, 0);
        offset.checked_sub(distance).filter(|_| distance < u64::from(len))
    }

    fn address_of(&self, offset: u64) -> Option<u64> {
        let segment = self.segments.iter().find(|it| is_code(it) && bytes_of(it).contains(&offset))?;
        segment.p_vaddr.checked_add(offset - segment.p_offset)
    }

    pub(crate) fn offset_of(&self, address: u64) -> Option<u64> {
        let contains =
            |it: &&ProgramHeader| it.p_type == abi::PT_LOAD && address.wrapping_sub(it.p_vaddr) < it.p_filesz;
        self.segments.iter().find(contains).and_then(|it| it.p_offset.checked_add(address - it.p_vaddr))
    }

    fn is_copied(&self) -> bool {
        self.copies.iter().any(|copy| copy.get().is_some()) || self.tables.get().is_some()
    }

    /// What programs map instead of `file`, which has this code.
    pub(crate) fn with_traps<'f>(&'f self, file: &'f File) -> Result<&'f File, Error> {
        if self.traps.is_empty() { Ok(file) } else { self.copy(file, None) }
    }

    /// What is executed instead of `file`. It has the traps, and takes its loader from [`LOADER`] if it can.
    pub(crate) fn executable<'f>(&'f self, file: &'f File) -> Result<&'f File, Error> {
        self.loader_path().map_or_else(|| self.with_traps(file), |path| self.copy(file, Some(path.p_offset)))
    }

    /// The segment with the path of the loader, if [`LOADER`] fits into it.
    pub(crate) fn loader_path(&self) -> Option<&ProgramHeader> {
        self.segments.iter().find(|it| it.p_type == abi::PT_INTERP && it.p_filesz >= LOADER.1.len() as u64)
    }

    fn copy(&self, file: &File, loader_at: Option<u64>) -> Result<&File, Error> {
        const WHAT: &str = "copy a program";
        let slot = &self.copies[usize::from(loader_at.is_some())];
        if let Some(copy) = slot.get() {
            return Ok(copy);
        }
        let copy = memory_file(c"stormglass-code").map_err(|errno| Error::Other(WHAT, errno))?;
        let len = file.metadata().map_err(Error::io(WHAT))?.len();
        copy.set_len(len).map_err(Error::io(WHAT))?;
        // Programs can map any part of the other copy.
        let end = if loader_at.is_some() { len.min(self.loaded_len()) } else { len };
        let chunks = (0..end).step_by(CHUNK as usize).map(|at| (at, read(file, at..end.min(at + CHUNK))));
        let traps = self.traps.iter().map(|&offset| (offset, arch::TRAP.to_vec()));
        for (at, bytes) in chunks.chain(traps).chain(loader_at.map(|at| (at, LOADER.1.to_vec()))) {
            copy.write_all_at(&bytes, at).map_err(Error::io(WHAT))?;
        }
        Ok(slot.get_or_init(|| copy))
    }

    /// How much of the file Linux reads or maps to execute it. The debug information of a test follows, and is several times as large.
    fn loaded_len(&self) -> u64 {
        let ends = self.segments.iter().map(|segment| bytes_of(segment).end);
        ends.fold(self.headers_end, u64::max).checked_next_multiple_of(PAGE).unwrap_or(u64::MAX)
    }
}

pub(crate) fn is_code(segment: &ProgramHeader) -> bool {
    segment.p_type == abi::PT_LOAD && segment.p_flags & abi::PF_X != 0
}

fn bytes_of(segment: &ProgramHeader) -> Range<u64> {
    segment.p_offset..segment.p_offset.saturating_add(segment.p_filesz)
}

/// The offsets at which the bytes of such an instruction occur. Most are parts of other instructions.
fn candidates(file: &File, range: &Range<u64>) -> Vec<u64> {
    let mut found = Vec::new();
    for start in range.clone().step_by(CHUNK as usize) {
        let bytes = read(file, start..range.end.min(start + CHUNK + 2));
        if bytes.is_empty() {
            break;
        }
        for pattern in arch::PATTERNS {
            let offsets = find_all(&bytes, pattern).into_iter().map(|index| index as u64);
            found.extend(offsets.filter(|&index| index < CHUNK).map(|index| start + index));
        }
    }
    found
}

/// Empty if the file does not have these bytes.
pub(crate) fn read(file: &File, range: Range<u64>) -> Vec<u8> {
    let mut bytes = vec![0; range.end.saturating_sub(range.start).min(1 << 26) as usize];
    if file.read_exact_at(&mut bytes, range.start).is_err() {
        bytes.clear();
    }
    bytes
}
