//! The seccomp filter, which decides whether a call stops its thread. The libraries for such filters cannot compare the address of a
//! call, so it is written by hand.

use libc::{BPF_ABS, BPF_JEQ, BPF_JGE, BPF_JMP, BPF_JSET, BPF_LD, BPF_RET, BPF_W};

use crate::arch;
use crate::visit::ZONE;

/// These calls only change the private memory of a process. Their results are the same in every run.
const UNSTOPPED: [i64; 3] = [libc::SYS_munmap, libc::SYS_brk, libc::SYS_mremap];

/// A copy of the process must know of this advice.
pub(crate) const FORK_ADVICE: [i32; 2] = [libc::MADV_WIPEONFORK, libc::MADV_DONTFORK];

// The offsets of the fields of `struct seccomp_data`.
const NUMBER: u32 = 0;
const ARCHITECTURE: u32 = 4;
const ADDRESS: u32 = 8;
const FIRST_ARGUMENT: u32 = 16;
const THIRD_ARGUMENT: u32 = 16 + 2 * 8;
const FOURTH_ARGUMENT: u32 = 16 + 3 * 8;

/// An instruction: its code, how many instructions it skips if a test is true and if it is false, and its operand.
type Instruction = (u32, u8, u8, u32);

const LOAD: u32 = BPF_LD | BPF_W | BPF_ABS;
const EQUALS: u32 = BPF_JMP | BPF_JEQ;
const AT_LEAST: u32 = BPF_JMP | BPF_JGE;
const HAS_BITS: u32 = BPF_JMP | BPF_JSET;
const ALLOW: Instruction = (BPF_RET, 0, 0, libc::SECCOMP_RET_ALLOW);
const STOP: Instruction = (BPF_RET, 0, 0, libc::SECCOMP_RET_TRACE);

/// Whether the tracer executes a call itself. It stops a thread only if it is advice about `fork`, concerns the zone, or has passed no filter.
pub(crate) fn is_for_private_memory(number: u64, &[_, _, rights, flags, ..]: &[u64; 6]) -> bool {
    let is_code = rights as i32 & libc::PROT_EXEC != 0;
    match number as i64 {
        libc::SYS_mmap => {
            !is_code && flags as i32 & (libc::MAP_SHARED | libc::MAP_ANONYMOUS) == libc::MAP_ANONYMOUS
        }
        libc::SYS_mprotect => !is_code,
        number => number == libc::SYS_madvise || UNSTOPPED.contains(&number),
    }
}

/// The instructions of the filter, eight bytes each.
pub(crate) fn instructions() -> Vec<u8> {
    let mut filter: Vec<Instruction> = vec![
        // Calls of another architecture have other numbers.
        (LOAD, 0, 0, ARCHITECTURE),
        (EQUALS, 1, 0, arch::AUDIT),
        (BPF_RET, 0, 0, libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32),
        // Linux executes the calls that the tracer makes in the name of a program.
        (LOAD, 0, 0, ADDRESS + 4),
        (EQUALS, 0, 3, (arch::AFTER_REAL_CALL >> 32) as u32),
        (LOAD, 0, 0, ADDRESS),
        (EQUALS, 0, 1, arch::AFTER_REAL_CALL as u32),
        ALLOW,
    ];
    // A visiting supervisor makes its calls at home, and a program must not change the memory that it has there.
    for field in [ADDRESS, FIRST_ARGUMENT] {
        let [start, end] = [ZONE.start, ZONE.end].map(|address| (address >> 32) as u32);
        filter.extend([(LOAD, 0, 0, field + 4), (AT_LEAST, 0, 2, start), (AT_LEAST, 1, 0, end), STOP]);
    }
    filter.push((LOAD, 0, 0, NUMBER));
    for number in UNSTOPPED {
        filter.extend([(EQUALS, 0, 1, number as u32), ALLOW]);
    }
    filter.extend([
        (EQUALS, 0, 5, libc::SYS_madvise as u32),
        (LOAD, 0, 0, THIRD_ARGUMENT),
        (EQUALS, 2, 0, FORK_ADVICE[0] as u32),
        (EQUALS, 1, 0, FORK_ADVICE[1] as u32),
        ALLOW,
        STOP,
    ]);
    // Mappings of new private memory and changes of rights need no stop either, unless they are for code.
    filter.extend([
        (EQUALS, 4, 0, libc::SYS_mprotect as u32),
        (EQUALS, 0, 6, libc::SYS_mmap as u32),
        (LOAD, 0, 0, FOURTH_ARGUMENT),
        (HAS_BITS, 4, 0, libc::MAP_SHARED as u32),
        (HAS_BITS, 0, 3, libc::MAP_ANONYMOUS as u32),
        (LOAD, 0, 0, THIRD_ARGUMENT),
        (HAS_BITS, 1, 0, libc::PROT_EXEC as u32),
        ALLOW,
        STOP,
    ]);
    let mut bytes = Vec::new();
    for (code, if_true, if_false, operand) in filter {
        bytes.extend((code as u16).to_ne_bytes());
        bytes.extend([if_true, if_false]);
        bytes.extend(operand.to_ne_bytes());
    }
    bytes
}
