//! A library and two programs through which other programs talk to the simulation.
//!
//! They are written out here. So they need no compiler and no C library, and their bytes are the same in every build, as runs must be.

use elf::abi;

/// The number of a system call that Linux does not have. Its arguments are the address and the length of a text in JSON.
pub const TELL_JSON: u16 = 0x5347;
/// Another one. Its argument is the address of the number of a program's arguments, which their addresses follow.
pub const TELL_WORDS: u16 = 0x5348;

/// The program has a module with instrumentation. The arguments are its number of edges and the address of its name. The result is the
/// number of its first edge.
pub const TELL_MODULE: u16 = 0x5349;
/// The same for a compiler's instrumentation. The arguments are the start and the end of a list, into which the numbers are written.
pub const TELL_GUARDS: u16 = 0x534a;
/// The process has reached the edge with this number for the first time.
pub const TELL_EDGE: u16 = 0x534b;
/// The numbers of edges are below this.
pub const MOST_EDGES: u32 = 1 << 25;

/// The abstract name of the Unix socket on which the simulation answers questions.
pub const CHANNEL: &str = "stormglass";

const PAGE: u64 = 4096;
const HEADER: usize = 64;
const SEGMENT: usize = 56;
const SYMBOL: u64 = 24;
/// Where the program is loaded.
const BASE: u64 = 0x40_0000;
/// Where the library has its memory without a file.
const SEEN: u64 = 2 * PAGE;

/// `xor eax, eax; ret`
const RETURN_ZERO: &[u8] = &[0x31, 0xc0, 0xc3];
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

/// It is followed by the address of [`CHANNEL`], which has 13 bytes.
const ASK: [&[u8]; 11] = [
    // edi = ebx = socket(AF_UNIX, SOCK_STREAM, 0)
    b"\x6a\x01\x5f\x89\xfe\x31\xd2\x6a\x29\x58\x0f\x05\x89\xc3\x89\xdf",
    // connect(edi, the address, 13)
    b"\x48\x8d\x35\x58\0\0\0\x6a\x0d\x5a\x6a\x2a\x58\x0f\x05",
    // Skip the number of the arguments, and the name of the program.
    b"\x58\x58",
    // next: pop rsi; if it is null, go to `sent`
    b"\x5e\x48\x85\xf6\x74\x12",
    // edx = strlen(rsi) + 1
    b"\x31\xd2\xff\xc2\x80\x7c\x16\xff\0\x75\xf7",
    // write(edi, rsi, edx); go to `next`
    b"\x6a\x01\x58\x0f\x05\xeb\xe8",
    // sent: shutdown(edi, SHUT_WR); sub rsp, 4096
    b"\xff\xc6\x6a\x30\x58\x0f\x05\x48\x81\xec\0\x10\0\0",
    // copy: eax = read(ebx, rsp, 4096)
    b"\x89\xdf\x48\x89\xe6\xba\0\x10\0\0\x31\xc0\x0f\x05",
    // Unless that is positive, go to `done`.
    b"\x85\xc0\x7e\x0b",
    // write(1, rsp, eax); go to `copy`
    b"\x89\xc2\x6a\x01\x5f\x89\xf8\x0f\x05\xeb\xe3",
    // done: exit_group(-eax)
    b"\xf7\xd8\x89\xc7\xb8\xe7\0\0\0\x0f\x05",
];

/// The functions that the SDKs of Antithesis look for.
const FUNCTIONS: [(&str, &[u8]); 5] = [
    ("fuzz_json_data", &calling(TELL_JSON)),
    ("fuzz_get_random", RANDOM),
    ("fuzz_flush", RETURN_ZERO),
    ("init_coverage_module", &calling(TELL_MODULE)),
    ("__sanitizer_cov_trace_pc_guard_init", &calling(TELL_GUARDS)),
];
/// Those that report an edge, each with the code that finds its number. `mov edi, [rdi]` reads it from a guard.
const EDGE_FUNCTIONS: [(&str, &[u8]); 3] = [
    ("notify_coverage", &[]),
    ("__sanitizer_cov_trace_pc_guard", &[0x8b, 0x3f]),
    ("__sanitizer_cov_trace_pc_guard_internal", &[0x8b, 0x3f]),
];

/// `mov eax, number; syscall; ret`
const fn calling(number: u16) -> [u8; 8] {
    [0xb8, number as u8, (number >> 8) as u8, 0, 0, 0x0f, 0x05, 0xc3]
}

/// The function that reports the edge in its argument once, and returns false. It has a bit for each edge at [`SEEN`].
fn edge(address: u64) -> Vec<u8> {
    let distance = (SEEN - address - 13) as u32;
    [
        &[0x81, 0xe7][..], // and edi, MOST_EDGES - 1
        &(MOST_EDGES - 1).to_le_bytes(),
        &[0x48, 0x8d, 0x35], // lea rsi, [SEEN]
        &distance.to_le_bytes(),
        &[0x31, 0xc0, 0x0f, 0xab, 0x3e, 0x72, 0x07], // xor eax, eax; bts [rsi], edi; jc to the ret
        &calling(TELL_EDGE),
    ]
    .concat()
}

/// The file of a program that passes its arguments to the simulation.
#[must_use]
pub fn messenger() -> Vec<u8> {
    program(WORDS)
}

/// The file of a program that sends its arguments to [`CHANNEL`], and prints the answer.
#[must_use]
pub fn asker() -> Vec<u8> {
    program(&[&ASK.concat()[..], &(libc::AF_UNIX as u16).to_le_bytes(), b"\0", CHANNEL.as_bytes()].concat())
}

fn program(instructions: &[u8]) -> Vec<u8> {
    let start = (HEADER + 2 * SEGMENT) as u64;
    let code = segment(abi::PT_LOAD, abi::PF_R | abi::PF_X, [0, BASE, start + instructions.len() as u64]);
    [header(abi::ET_EXEC, BASE + start, &[code, stack()]), instructions.to_vec()].concat()
}

/// The file `libvoidstar.so`.
#[must_use]
pub fn sdk_library() -> Vec<u8> {
    let (start, count) = ((HEADER + 5 * SEGMENT) as u64, (FUNCTIONS.len() + EDGE_FUNCTIONS.len()) as u32 + 1);
    let (mut body, mut names, mut symbols) =
        (Vec::new(), b"\0libvoidstar.so\0".to_vec(), vec![0; SYMBOL as usize]);
    let mut append = |bytes: &[u8]| {
        let at = start + body.len() as u64;
        body.extend(bytes);
        body.resize(body.len().next_multiple_of(16), 0);
        at
    };
    let mut functions = FUNCTIONS.map(|(name, code)| (name, append(code), code.len())).to_vec();
    for (name, first) in EDGE_FUNCTIONS {
        let code = [first, &edge(append(&[]) + first.len() as u64)].concat();
        functions.push((name, append(&code), code.len()));
    }
    for (name, address, len) in functions {
        // Any section will do, except that of undefined symbols.
        let kind = u64::from(abi::STB_GLOBAL << 4 | abi::STT_FUNC) << 32 | 1 << 48;
        symbols.extend(words(&[names.len() as u64 | kind, address, len as u64]));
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
    let kind = u64::from(abi::PT_LOAD) | u64::from(abi::PF_R | abi::PF_W) << 32;
    let seen = words(&[kind, 0, SEEN, SEEN, 0, u64::from(MOST_EDGES / 8), PAGE]);
    [header(abi::ET_DYN, 0, &[code, writable(abi::PT_LOAD), seen, writable(abi::PT_DYNAMIC), stack()]), body]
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
