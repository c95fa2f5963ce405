//! A library and a program through which other programs talk to the simulation.
//!
//! Both are written out here. So they need no compiler and no C library, and their bytes are the same in every build, as runs must be.

use elf::abi;

/// The number of a system call that Linux does not have. Its arguments are the address and the length of a text in JSON.
pub const TELL_JSON: u16 = 0x5347;
/// Another one. Its argument is the address of the number of a program's arguments, which their addresses follow.
pub const TELL_WORDS: u16 = 0x5348;

const PAGE: u64 = 4096;
const HEADER: usize = 64;
const SEGMENT: usize = 56;
const SYMBOL: u64 = 24;
/// Where the program is loaded.
const BASE: u64 = 0x40_0000;

/// `xor eax, eax; ret`
const RETURN_ZERO: &[u8] = &[0x31, 0xc0, 0xc3];
/// `mov eax, TELL_JSON; syscall; ret`
const JSON: &[u8] = &[0xb8, TELL_JSON as u8, (TELL_JSON >> 8) as u8, 0, 0, 0x0f, 0x05, 0xc3];
/// `push rax; mov rdi, rsp; mov esi, 8; xor edx, edx; mov eax, SYS_getrandom; syscall; pop rax; ret`
const RANDOM: &[u8] =
    &[0x50, 0x48, 0x89, 0xe7, 0xbe, 8, 0, 0, 0, 0x31, 0xd2, 0xb8, 0x3e, 1, 0, 0, 0x0f, 0x05, 0x58, 0xc3];
/// `mov rdi, rsp; mov eax, TELL_WORDS; syscall; mov edi, eax; mov eax, SYS_exit_group; syscall`
const WORDS: &[u8] = &[
    0x48,
    0x89,
    0xe7,
    0xb8,
    TELL_WORDS as u8,
    (TELL_WORDS >> 8) as u8,
    0,
    0,
    0x0f,
    0x05,
    0x89,
    0xc7,
    0xb8,
    0xe7,
    0,
    0,
    0,
    0x0f,
    0x05,
];

/// The functions that the SDKs of Antithesis look for.
const FUNCTIONS: [(&str, &[u8]); 7] = [
    ("fuzz_json_data", JSON),
    ("fuzz_get_random", RANDOM),
    ("fuzz_flush", RETURN_ZERO),
    ("init_coverage_module", RETURN_ZERO),
    ("notify_coverage", RETURN_ZERO),
    ("__sanitizer_cov_trace_pc_guard_init", RETURN_ZERO),
    ("__sanitizer_cov_trace_pc_guard_internal", RETURN_ZERO),
];

/// The file of a program that passes its arguments to the simulation.
#[must_use]
pub fn messenger() -> Vec<u8> {
    let start = (HEADER + 2 * SEGMENT) as u64;
    let code = segment(abi::PT_LOAD, abi::PF_R | abi::PF_X, [0, BASE, start + WORDS.len() as u64]);
    [header(abi::ET_EXEC, BASE + start, &[code, stack()]), WORDS.to_vec()].concat()
}

/// The file `libvoidstar.so`.
#[must_use]
pub fn sdk_library() -> Vec<u8> {
    let (start, count) = ((HEADER + 4 * SEGMENT) as u64, FUNCTIONS.len() as u32 + 1);
    let (mut body, mut names, mut symbols) =
        (Vec::new(), b"\0libvoidstar.so\0".to_vec(), vec![0; SYMBOL as usize]);
    let mut append = |bytes: &[u8]| {
        let at = start + body.len() as u64;
        body.extend(bytes);
        body.resize(body.len().next_multiple_of(16), 0);
        at
    };
    for (name, code) in FUNCTIONS {
        // Any section will do, except that of undefined symbols.
        let kind = u64::from(abi::STB_GLOBAL << 4 | abi::STT_FUNC) << 32 | 1 << 48;
        symbols.extend(words(&[names.len() as u64 | kind, append(code), code.len() as u64]));
        names.extend(name.bytes().chain([0]));
    }
    // The table of hashes has one bucket, in which each symbol leads to the one before it.
    let hashes = [1, count, count - 1, 0].into_iter().chain(0..count - 1).flat_map(u32::to_le_bytes);
    let entries = [
        (abi::DT_SONAME, 1),
        (abi::DT_HASH, append(&hashes.collect::<Vec<_>>())),
        (abi::DT_SYMTAB, append(&symbols)),
        (abi::DT_SYMENT, SYMBOL),
        (abi::DT_STRTAB, append(&names)),
        (abi::DT_STRSZ, names.len() as u64),
        (abi::DT_NULL, 0),
    ];
    let dynamic = words(entries.map(|(tag, value)| [tag as u64, value]).as_flattened());
    let at = append(&dynamic);
    // Loaders write into the dynamic section, so the page is mapped a second time.
    let writable = |kind| segment(kind, abi::PF_R | abi::PF_W, [at, PAGE + at, dynamic.len() as u64]);
    let code = segment(abi::PT_LOAD, abi::PF_R | abi::PF_X, [0, 0, at]);
    [header(abi::ET_DYN, 0, &[code, writable(abi::PT_LOAD), writable(abi::PT_DYNAMIC), stack()]), body]
        .concat()
}

fn header(kind: u16, entry: u64, segments: &[Vec<u8>]) -> Vec<u8> {
    let identity =
        [&abi::ELFMAGIC[..], &[abi::ELFCLASS64, abi::ELFDATA2LSB, abi::EV_CURRENT], &[0; 9]].concat();
    let kind = u64::from(kind) | u64::from(super::MACHINE) << 16 | u64::from(abi::EV_CURRENT) << 32;
    let sizes = (HEADER as u64) << 32 | (SEGMENT as u64) << 48;
    [identity, words(&[kind, entry, HEADER as u64, 0, sizes, segments.len() as u64]), segments.concat()]
        .concat()
}

fn segment(kind: u32, access: u32, [offset, address, len]: [u64; 3]) -> Vec<u8> {
    words(&[u64::from(kind) | u64::from(access) << 32, offset, address, address, len, len, PAGE])
}

/// Without it, the stack would be made executable.
fn stack() -> Vec<u8> {
    segment(abi::PT_GNU_STACK, abi::PF_R | abi::PF_W, [0; 3])
}

fn words(words: &[u64]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_le_bytes()).collect()
}
