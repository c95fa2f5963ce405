//! Passes one flow of control between the supervisor and a program in the same process, and between that process and the supervisor's own.

use std::arch::{asm, global_asm};
use std::cell::{Cell, UnsafeCell};
use std::mem::offset_of;
use std::ops::Range;

use super::Vectors;
use super::code::YIELD;
use super::rewriting::HEADER;

/// The registers of x87, SSE, AVX and AVX-512, as bits for `xsave`.
const SAVED: u32 = 0xe7;
/// The rights of a thread that may use only memory without a protection key.
const LOCKED: u32 = 0x5555_5554;
/// How many of the [`Words`] a program can change without a call.
pub(crate) const CHANGING: usize = 21;

/// The general registers in the order of ptrace, up to the two pointers to thread-local storage.
pub(crate) type Words = [u64; CHANGING + 2];

const RESULT: usize = 10;
const NUMBER: usize = 15;
const INSTRUCTION: usize = 16;

/// What the machine code needs. Programs can use only its first page.
#[repr(C, align(4096))]
pub(crate) struct Switch {
    /// The registers of the program.
    pub(crate) gate: Cell<Words>,
    /// The two of them that a trap must not lose on its way here.
    pub(crate) spare: Cell<[u64; 2]>,
    rest_of_page: [u8; 4096 - size_of::<Words>() - 16],
    /// The stack pointer of the supervisor while it does not run, or 0.
    pub(crate) asleep: Cell<u64>,
    /// Those of the thread that is to run. Null if the supervisor only wants to go home.
    pub(crate) vectors: Cell<*mut Vectors>,
    /// The real thread that has the flow of control. It is 0 at home.
    pub(crate) carrier: Cell<i32>,
    /// How that thread has stopped, as `waitpid` says it. It is 0 if the program has jumped to the supervisor.
    pub(crate) status: Cell<i32>,
    /// The supervisor's own thread waits on this stack, where handlers of signals may run too.
    stack: UnsafeCell<[u128; 8192]>,
}

global_asm!(
    ".pushsection .text.stormglass_switch, \"ax\"",
    // Sets the rights of protection keys to eax, if the program has such a key.
    ".macro stormglass_set_rights",
    "    movabs rcx, {header} + 8",
    "    cmp qword ptr [rcx], 0",
    "    je 2f",
    "    xor ecx, ecx",
    "    xor edx, edx",
    "    wrpkru",
    "2:",
    ".endm",
    ".irp name, switch, arrive, enter, wake, move, end, copy, copied, not_copied",
    ".globl stormglass_\\name",
    ".hidden stormglass_\\name",
    ".endr",
    "stormglass_switch:",
    "    .irp register, rbp, rbx, r12, r13, r14, r15",
    "    push \\register",
    "    .endr",
    "    rdfsbase rax",
    "    push rax",
    // From here on, the supervisor can be woken at home if the process is killed.
    "    mov [rdi + {asleep}], rsp",
    "    cmp dword ptr [rdi + {carrier}], 0",
    "    je 5f",
    "    cmp qword ptr [rdi + {vectors}], 0",
    "    jne 3f",
    "    mov eax, {stop}",
    "    syscall",
    "stormglass_arrive:",
    "    movabs rdi, {header}",
    "    mov rdi, [rdi]",
    "    xor eax, eax",
    "    stormglass_set_rights",
    "3:  mov rsi, [rdi + {vectors}]",
    "    mov eax, {saved}",
    "    xor edx, edx",
    "    xrstor [rsi]",
    "    mov rax, [rdi + 168]",
    "    wrfsbase rax",
    "    mov rax, [rdi + 176]",
    "    wrgsbase rax",
    "    mov eax, {locked}",
    "    stormglass_set_rights",
    "4:  mov rsp, rdi",
    "    .irp register, r15, r14, r13, r12, rbp, rbx, r11, r10, r9, r8, rax, rcx, rdx, rsi, rdi",
    "    pop \\register",
    "    .endr",
    "    add rsp, 8",
    "    iretq",
    "5:  lea rsp, [rdi + {stack_end}]",
    "    call rsi",
    "stormglass_move:",
    "    mov eax, {saved}",
    "    xor edx, edx",
    "    xrstor [rsi]",
    "    jmp 4b",
    // A rewritten call arrives with the address of the next instruction in rcx. Like `syscall`, it changes only that and r11.
    "stormglass_enter:",
    "    movabs r11, {header}",
    "    mov r11, [r11]",
    "    mov [r11 + 152], rsp",
    "    lea rsp, [r11 + 152]",
    "    pushfq",
    "    lea rsp, [r11 + 136]",
    "    .irp value, rcx, rax, rdi, rsi, rdx, rcx, {no_result}, r8, r9, r10",
    "    push \\value",
    "    .endr",
    "    push qword ptr [r11 + 144]",
    "    .irp register, rbx, rbp, r12, r13, r14, r15",
    "    push \\register",
    "    .endr",
    "    mov rdi, r11",
    "    xor eax, eax",
    "    stormglass_set_rights",
    "    mov rsi, [rdi + {vectors}]",
    "    mov eax, {saved}",
    "    xor edx, edx",
    "    xsave [rsi]",
    // The supervisor must not inherit the program's rounding, or its direction of copies.
    "    ldmxcsr [rip + 6f]",
    "    cld",
    "    vzeroupper",
    "    mov dword ptr [rdi + {status}], 0",
    "stormglass_wake:",
    "    mov rsp, [rdi + {asleep}]",
    "    pop rax",
    "    wrfsbase rax",
    "    .irp register, r15, r14, r13, r12, rbx, rbp",
    "    pop \\register",
    "    .endr",
    "    mov qword ptr [rdi + {asleep}], 0",
    "    ret",
    "stormglass_end:",
    "6:  .long 0x1f80",
    "stormglass_copy:",
    "    cmp [rcx + {carrier}], r8d",
    "    jne stormglass_not_copied",
    "    mov rcx, rdx",
    "    rep movsb",
    "stormglass_copied:",
    "    mov eax, 1",
    "    ret",
    "stormglass_not_copied:",
    "    xor eax, eax",
    "    ret",
    ".popsection",
    header = const HEADER,
    saved = const SAVED,
    locked = const LOCKED,
    stop = const YIELD,
    no_result = const -libc::ENOSYS,
    asleep = const offset_of!(Switch, asleep),
    vectors = const offset_of!(Switch, vectors),
    carrier = const offset_of!(Switch, carrier),
    status = const offset_of!(Switch, status),
    stack_end = const offset_of!(Switch, stack) + size_of::<[u128; 8192]>(),
);

unsafe extern "C" {
    /// Puts the supervisor to sleep, and lets the program run or goes home. If it is at home, it calls `wait` on another stack.
    pub(crate) fn stormglass_switch(switch: &Switch, wait: extern "C" fn(&Switch) -> !);
    /// Lets the sleeping supervisor continue on this thread.
    pub(crate) fn stormglass_wake(switch: &Switch) -> !;
    /// Lets the running supervisor continue on this thread. The words must be on the present stack.
    pub(crate) fn stormglass_move(words: &Words, vectors: &Vectors) -> !;
    /// Returns `false` if another thread has the flow of control, or if the copy fails.
    pub(crate) fn stormglass_copy(
        to: *mut u8,
        from: *const u8,
        len: usize,
        switch: &Switch,
        carrier: i32,
    ) -> bool;
    fn stormglass_arrive();
    fn stormglass_enter();
    fn stormglass_end();
    fn stormglass_copied();
    fn stormglass_not_copied();
}

fn address(code: *const ()) -> u64 {
    code as u64
}

/// Where a rewritten call jumps to.
pub(super) fn entrance() -> u64 {
    address(stormglass_enter as _)
}

/// The registers with which a carrier begins to run the program.
pub(crate) fn arriving() -> [u64; INSTRUCTION + 1] {
    let mut words = [0; _];
    (words[NUMBER], words[INSTRUCTION]) = (u64::MAX, address(stormglass_arrive as _));
    words
}

/// Whether a thread with these registers is on its way between the program and the supervisor.
pub(crate) fn is_switching(words: &Words) -> bool {
    (address(stormglass_switch as _)..address(stormglass_end as _)).contains(&words[INSTRUCTION])
        || super::rewriting::is_trampoline(words[INSTRUCTION])
}

/// Changes the registers of the supervisor for its way home. There it repeats the call at which it has stopped, and gives up a copy.
pub(crate) fn prepare_for_home(words: &mut Words, is_in_call: bool) {
    if is_in_call {
        (words[RESULT], words[INSTRUCTION]) = (words[NUMBER], words[INSTRUCTION] - 2);
    } else if (address(stormglass_copy as _)..address(stormglass_copied as _)).contains(&words[INSTRUCTION]) {
        words[INSTRUCTION] = address(stormglass_not_copied as _);
    }
}

/// A system call that leaves `errno` alone.
///
/// # Safety
/// That of the call.
pub(crate) unsafe fn raw_call(number: i64, [first, second, third, fourth]: [u64; 4]) -> i64 {
    let result;
    // SAFETY: the caller answers for the call, which changes only these registers.
    unsafe {
        asm!(
            "syscall",
            inlateout("rax") number => result,
            in("rdi") first,
            in("rsi") second,
            in("rdx") third,
            in("r10") fourth,
            lateout("rcx") _,
            lateout("r11") _,
            options(nostack),
        );
    }
    result
}

/// Copies the bytes from `used` on into a file that is as long as this memory, and maps the file in its place. Nothing runs in between, so
/// the memory can be the present stack.
///
/// # Safety
/// No other thread may use the memory meanwhile, and what lies before `used` is lost.
pub(crate) unsafe fn replace_by_file(memory: &Range<u64>, used: u64, file: i32) -> bool {
    let result: u64;
    // SAFETY: the new mapping has the rights and the content of the old one.
    unsafe {
        asm!(
            "syscall",
            "cmp rax, rdx",
            "jne 2f",
            "mov r8, rdi",
            "mov rdi, r12",
            "mov rsi, r13",
            "mov edx, {rights}",
            "mov r10d, {flags}",
            "xor r9d, r9d",
            "mov eax, {mmap}",
            "syscall",
            "2:",
            rights = const libc::PROT_READ | libc::PROT_WRITE,
            flags = const libc::MAP_SHARED | libc::MAP_FIXED,
            mmap = const libc::SYS_mmap,
            inlateout("rax") libc::SYS_pwrite64 => result,
            inlateout("rdi") i64::from(file) => _,
            inlateout("rsi") used => _,
            inlateout("rdx") memory.end - used => _,
            inlateout("r10") used - memory.start => _,
            in("r12") memory.start,
            in("r13") memory.end - memory.start,
            out("rcx") _,
            out("r8") _,
            out("r9") _,
            out("r11") _,
            options(nostack),
        );
    }
    result == memory.start
}

/// Whether programs may set their pointers to thread-local storage without a call, which Linux allows since 5.9.
pub(crate) fn can_switch() -> bool {
    // SAFETY: the function has no preconditions.
    let features = unsafe { libc::getauxval(libc::AT_HWCAP2) };
    features & 2 != 0 && super::has_all_features()
}
