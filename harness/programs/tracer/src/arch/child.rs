//! Creates a process that shares the memory of its parent.

use std::ffi::{c_int, c_void};

use nix::errno::Errno;
use nix::unistd::Pid;

/// Calls `start` in a new process, which exits with its result. Returns when that process has executed a program or exited.
///
/// This does not use the `clone` of the C library. In old versions of glibc, such as 2.17, its child overwrites the id of the calling
/// thread in the shared memory, and that thread can then no longer be joined.
///
/// # Safety
/// `start` must only make system calls: it may not take a lock, allocate or panic. `stack` must be large enough for it.
#[allow(unsafe_code, reason = "the child continues on another stack, which only assembly can express")]
pub(crate) unsafe fn run_in_child(
    start: extern "C" fn(*mut c_void) -> c_int,
    argument: *mut c_void,
    stack: &mut [u128],
) -> Result<Pid, Errno> {
    let flags = i64::from(libc::CLONE_VM | libc::CLONE_VFORK | libc::SIGCHLD);
    let result: i64;
    // SAFETY: the child never leaves this block, and its stack is aligned to 16 bytes. The parent waits in the call, so the stack outlives its use.
    unsafe {
        std::arch::asm!(
            "syscall",
            "test rax, rax",
            "jnz 2f",
            "mov rdi, r13",
            "call r12",
            "mov edi, eax",
            "mov eax, {exit}",
            "syscall",
            "2:",
            exit = const libc::SYS_exit,
            inlateout("rax") libc::SYS_clone => result,
            in("rdi") flags,
            in("rsi") stack.as_mut_ptr_range().end,
            in("r12") start,
            in("r13") argument,
            lateout("rcx") _,
            lateout("r11") _,
            options(nostack),
        );
    }
    if result < 0 { Err(Errno::from_raw(-result as i32)) } else { Ok(Pid::from_raw(result as i32)) }
}
