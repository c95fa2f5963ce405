//! The machine code in the shared page: a real system call for the tracer, and the functions that read clocks.

use std::mem::offset_of;

use crate::page::{CODE, Clock, DATA, DELAY, READING, SLOW};
use crate::vdso::TEXT;

/// The address of code that makes the call in the registers, and then jumps to the address in r15.
pub(crate) const REAL_CALL: u64 = CODE + TEXT;
/// The address of that call as seccomp sees it.
pub(crate) const AFTER_REAL_CALL: u64 = REAL_CALL + 2;
/// The address of code that stops with the result of that call.
pub(super) const END_OF_CALL: u64 = REAL_CALL + 0x250;
/// The address of code that maps the file which that call has opened, closes it, and stops with the result of `mmap`.
pub(super) const MAP_FILE: u64 = REAL_CALL + 0x200;
/// `syscall; int3`.
pub(crate) const CALL_AND_BREAK: &[u8] = &[0x0f, 0x05, 0xcc];

/// The number of a call that only stops the thread.
pub(super) const YIELD: u64 = 0xffff;

/// The functions of the vDSO, and their offsets in [`code`].
pub(crate) const FUNCTIONS: [(&str, u64); 4] = [
    ("__vdso_clock_gettime", 0x80),
    ("__vdso_gettimeofday", 0x100),
    ("__vdso_time", 0x180),
    ("__vdso_getcpu", 0x1c0),
];
const LEN: usize = 0x260;

/// The clocks that need no system call: those of the wall, and the monotonic ones.
const WALL_CLOCKS: u32 = 1 << libc::CLOCK_REALTIME | 1 << libc::CLOCK_REALTIME_COARSE;
const MONOTONIC_CLOCKS: u32 = 1 << libc::CLOCK_MONOTONIC
    | 1 << libc::CLOCK_MONOTONIC_RAW
    | 1 << libc::CLOCK_MONOTONIC_COARSE
    | 1 << libc::CLOCK_BOOTTIME;

/// The bytes of the code.
#[allow(unsafe_code, reason = "the assembler writes the bytes")]
pub(crate) fn code() -> &'static [u8; LEN] {
    let start: *const [u8; LEN];
    // SAFETY: this process executes only the first instruction, which computes the address of the others. They are constant data,
    // padded to `LEN` bytes.
    unsafe {
        std::arch::asm!(
            "lea {start}, [rip + 2f]",
            ".pushsection .rodata.stormglass_code, \"a\"",
            "2:  syscall",
            "    jmp r15",
            // Returns the monotonic clock in rax, and the address of the clocks in r8.
            "3:  movabs r8, {data}",
            "    dec qword ptr [r8 + {left}]",
            "    jns 4f",
            "    mov eax, {stop}",
            "    syscall",
            "4:  mov rax, [r8 + {monotonic}]",
            "    add qword ptr [r8 + {monotonic}], {reading}",
            "    mov ecx, [r8 + {left}]",
            "    and ecx, {slow_mask}",
            "    cmp ecx, {slow_bits}",
            "    jne 7f",
            "    add qword ptr [r8 + {monotonic}], {delay}",
            "7:  ret",
            // Returns the seconds of the wall clock in rax, and its nanoseconds in rdx. The second entry splits rax.
            "5:  call 3b",
            "    add rax, [r8 + {wall}]",
            "6:  xor edx, edx",
            "    mov ecx, 1000000000",
            "    div rcx",
            "    ret",
            ".org 2b + {clock_gettime}",
            "    cmp edi, 31",
            "    ja 8f",
            "    mov eax, {monotonic_clocks}",
            "    bt eax, edi",
            "    jnc 7f",
            "    call 3b",
            "    call 6b",
            "    jmp 9f",
            "7:  mov eax, {wall_clocks}",
            "    bt eax, edi",
            "    jnc 8f",
            "    call 5b",
            "9:  mov [rsi], rax",
            "    mov [rsi + 8], rdx",
            "    xor eax, eax",
            "    ret",
            "8:  mov eax, {real_clock_gettime}",
            "    syscall",
            "    ret",
            ".org 2b + {gettimeofday}",
            "    test rdi, rdi",
            "    jz 7f",
            "    call 5b",
            "    mov [rdi], rax",
            "    mov eax, edx",
            "    xor edx, edx",
            "    mov ecx, 1000",
            "    div rcx",
            "    mov [rdi + 8], rax",
            "7:  xor eax, eax",
            "    test rsi, rsi",
            "    jz 8f",
            "    mov [rsi], rax",
            "8:  ret",
            ".org 2b + {time}",
            "    call 5b",
            "    test rdi, rdi",
            "    jz 7f",
            "    mov [rdi], rax",
            "7:  ret",
            ".org 2b + {getcpu}",
            "    xor eax, eax",
            "    test rdi, rdi",
            "    jz 7f",
            "    mov [rdi], eax",
            "7:  test rsi, rsi",
            "    jz 8f",
            "    mov [rsi], eax",
            "8:  ret",
            ".org 2b + {map_file}",
            "    mov r8, rax",
            "    test rax, rax",
            "    js 9f",
            "    mov rdi, r12",
            "    mov rsi, r13",
            "    mov rdx, r14",
            "    mov eax, {mmap}",
            "    lea r15, [rip + 7f]",
            "    jmp 2b",
            "7:  mov r12, rax",
            "    mov rdi, r8",
            "    mov eax, {close}",
            "    lea r15, [rip + 8f]",
            "    jmp 2b",
            "8:  mov rax, r12",
            "    jmp 9f",
            ".org 2b + {end_of_call}",
            "9:  mov rdi, rax",
            "    mov eax, {stop}",
            "    syscall",
            ".org 2b + {len}",
            ".popsection",
            start = out(reg) start,
            stop = const YIELD,
            data = const DATA,
            left = const offset_of!(Clock, readings_left),
            monotonic = const offset_of!(Clock, monotonic),
            wall = const offset_of!(Clock, wall_offset),
            reading = const READING,
            slow_mask = const SLOW.0,
            slow_bits = const SLOW.1,
            delay = const DELAY,
            monotonic_clocks = const MONOTONIC_CLOCKS,
            wall_clocks = const WALL_CLOCKS,
            real_clock_gettime = const libc::SYS_clock_gettime,
            clock_gettime = const FUNCTIONS[0].1,
            gettimeofday = const FUNCTIONS[1].1,
            time = const FUNCTIONS[2].1,
            getcpu = const FUNCTIONS[3].1,
            map_file = const MAP_FILE - REAL_CALL,
            end_of_call = const END_OF_CALL - REAL_CALL,
            mmap = const libc::SYS_mmap,
            close = const libc::SYS_close,
            len = const LEN,
            options(pure, nomem, nostack, preserves_flags),
        );
        &*start
    }
}
