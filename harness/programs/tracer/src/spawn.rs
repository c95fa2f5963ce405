//! Starts a program, and prepares it before its first instruction.

use std::ffi::{CString, c_char, c_int, c_void};
use std::fs::File;
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::ptr;

use nix::errno::Errno;
use nix::sys::ptrace::{self, Options};
use nix::unistd::Pid;

use crate::error::Error;
use crate::image::{Image, LOADER};
use crate::memory::Memory;
use crate::page::{CODE, DATA, PAGE, Tracer};
use crate::thread::{TICK_NANOS, Thread};
use crate::{arch, filter};

/// The user and group that programs see.
pub const USER: u32 = 1000;

/// The only real descriptor of a program: the shared pages.
const PAGES: c_int = 0;
/// The descriptor of the program's file until it is executed. Linux writes its number on the stack.
const FILE: c_int = 1;
const STACK_SIZE: u64 = 8 << 20;

/// What to start.
pub struct Program<'a> {
    /// The executable file.
    pub file: &'a File,
    /// Its code.
    pub image: &'a Image,
    /// All arguments.
    pub arguments: &'a [CString],
    /// The environment: `NAME=value`.
    pub environment: &'a [CString],
    /// The random bytes that Linux gives every new program.
    pub random: [u8; 16],
}

impl Tracer {
    /// Starts a new real process. It stays stopped before its first instruction.
    ///
    /// # Errors
    /// If Linux does not execute the file, or forbids something that tracing needs.
    pub fn spawn(&self, program: &Program<'_>) -> Result<Thread, Error> {
        let loader = program.image.interpreter().and_then(|path| File::open(path).ok());
        self.spawn_as(program, loader.as_ref(), [USER; 4])
    }

    /// The same with the file of its loader, and with its real and effective user and group.
    #[doc(hidden)]
    pub fn spawn_as(
        &self,
        program: &Program<'_>,
        loader: Option<&File>,
        ids: [u32; 4],
    ) -> Result<Thread, Error> {
        let loader = loader.and_then(|file| Some((file, Image::of(file)?)));
        let loader = loader.as_ref().map(|(file, image)| image.with_traps(file)).transpose()?;
        if loader.is_none() && program.image.interpreter().is_some() {
            return Err(Error::Exec(Errno::ENOENT));
        }
        let file = program.image.executable(program.file)?;
        let pid = execute([&self.pages, file, loader.unwrap_or(file)], program)?;
        let mut thread = Thread::executed(pid)?;
        // With the first option, no program outlives its tracer.
        let options = Options::PTRACE_O_EXITKILL | Options::PTRACE_O_TRACESECCOMP;
        ptrace::setoptions(pid, options).map_err(Error::Ptrace)?;

        let code = (CODE, libc::PROT_READ | libc::PROT_EXEC);
        for (address, access) in [code, (DATA, libc::PROT_READ | libc::PROT_WRITE)] {
            let flags = (libc::MAP_SHARED | libc::MAP_FIXED) as u64;
            let arguments = [address, PAGE, access as u64, flags, PAGES as u64, address - CODE];
            let mapped = thread.call_before_filter(libc::SYS_mmap, arguments)?;
            mapped.map_err(|errno| Error::Other("map shared memory into a program", errno))?;
        }
        let filter = filter::instructions();
        let header = [filter.len() as u64 / 8, self.argument(&[]) + 16].map(u64::to_ne_bytes);
        let address = self.argument(&[header.as_flattened(), &filter].concat());
        let arguments =
            [libc::SECCOMP_SET_MODE_FILTER.into(), libc::SECCOMP_FILTER_FLAG_SPEC_ALLOW, address, 0, 0, 0];
        thread.call_before_filter(libc::SYS_seccomp, arguments)?.map_err(Error::Seccomp)?;

        let (memory, stack) = (thread.memory(), thread.registers().stack_pointer());
        let entry = replace_auxiliary_vector(memory, stack, program.random, ids)
            .map_err(|errno| Error::Other("change the stack of a program", errno))?;
        // The loader takes its own name from here.
        if let Some((segment, path)) = program.image.loader_path().zip(program.image.interpreter()) {
            let address = segment.p_vaddr.wrapping_add(entry.wrapping_sub(program.image.entry));
            let path = [path.as_os_str().as_bytes(), &[0]].concat();
            for (at, word) in (address..).step_by(8).zip(path[..path.len().min(LOADER.1.len())].chunks(8)) {
                _ = memory.patch(at, word);
            }
        }
        Ok(thread)
    }
}

/// Replaces the facts about the real computer that Linux has written on a new stack. Returns the entry point of the program.
fn replace_auxiliary_vector(
    memory: Memory,
    stack: u64,
    random: [u8; 16],
    ids: [u32; 4],
) -> Result<u64, Errno> {
    let [count, name] = memory.words(stack)?;
    let mut at = stack + 8 * (count + 2);
    while memory.words(at)? != [0] {
        at += 8;
    }
    let mut entry = 0;
    for at in (at + 8..).step_by(16) {
        let [key, value] = memory.words(at)?;
        let replace = |value: u64| memory.write_words(at + 8, [value]);
        match key {
            libc::AT_NULL => break,
            libc::AT_ENTRY => entry = value,
            libc::AT_RANDOM => memory.write(value, &random)?,
            libc::AT_UID..=libc::AT_EGID => replace(ids[(key - libc::AT_UID) as usize].into())?,
            libc::AT_SYSINFO_EHDR => replace(CODE)?,
            libc::AT_EXECFN => replace(name)?,
            key => arch::auxiliary_value(key).map_or(Ok(()), replace)?,
        }
    }
    Ok(entry)
}

/// What the child needs until it executes the program. It shares this memory, so it can also report its error here.
struct Child {
    /// The shared pages, the program and its loader.
    files: [c_int; 3],
    arguments: Vec<*const c_char>,
    environment: Vec<*const c_char>,
    error: Option<Error>,
}

/// Creates a child that lets this thread trace it, and executes the program.
///
/// As in `posix_spawn`, the child shares our memory while this thread waits. A fork would copy the page tables, and slow down all
/// other threads.
#[allow(unsafe_code, reason = "no safe function lets a child with shared memory ask to be traced")]
fn execute(files: [&File; 3], program: &Program<'_>) -> Result<Pid, Error> {
    let pointers = |strings: &[CString]| strings.iter().map(|it| it.as_ptr()).chain([ptr::null()]).collect();
    let mut child = Child {
        files: files.map(AsRawFd::as_raw_fd),
        arguments: pointers(program.arguments),
        environment: pointers(program.environment),
        error: None,
    };
    extern "C" fn start(child: *mut c_void) -> c_int {
        // SAFETY: `execute` passes its `Child`, and does not continue before this process has executed or exited.
        let child = unsafe { &mut *child.cast::<Child>() };
        child.error = prepare_and_execute(child).err();
        127
    }
    let mut stack = vec![0_u128; 4096];
    // SAFETY: the child only makes system calls, for which a stack of 64 KiB is enough.
    let pid = unsafe { arch::run_in_child(start, (&raw mut child).cast(), &mut stack) };
    let pid = pid.map_err(|errno| Error::Other("start a process", errno))?;
    match child.error {
        None => Ok(pid),
        Some(error) => {
            crate::process::reap(pid);
            Err(error)
        }
    }
}

/// Runs in the child. Returns only with an error.
#[allow(unsafe_code, reason = "the child may only make plain system calls")]
fn prepare_and_execute(child: &Child) -> Result<(), Error> {
    let other = |what| move |errno| Error::Other(what, errno);
    let limit = |size| libc::rlimit { rlim_cur: size, rlim_max: size };
    let tick = libc::timeval { tv_sec: 0, tv_usec: TICK_NANOS as i64 / 1000 };
    let ticks = libc::itimerval { it_interval: tick, it_value: tick };
    // SAFETY: these calls change only the child, whose descriptors and signal handlers are copies. All pointers are to live values
    // of the types that the calls expect, and both lists of strings end with a null pointer.
    unsafe {
        // The terminal must not send signals to programs. A session would also be a group of the scheduler, and make each stop slower.
        libc::setpgid(0, 0);
        // Until the tracer takes over, the death of its thread kills the child.
        libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL);
        libc::prctl(libc::PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
        Errno::result(libc::personality(libc::ADDR_NO_RANDOMIZE as _)).map_err(Error::Personality)?;
        // The size of the stack decides where Linux places all other memory.
        let mut stack = limit(0);
        libc::getrlimit(libc::RLIMIT_STACK, &raw mut stack);
        Errno::result(libc::setrlimit(libc::RLIMIT_STACK, &libc::rlimit { rlim_cur: STACK_SIZE, ..stack }))
            .map_err(other("give a program a stack of 8 MiB"))?;
        libc::setrlimit(libc::RLIMIT_CORE, &limit(0));
        let [pages, file, loader] = child.files.map(|old| libc::fcntl(old, libc::F_DUPFD_CLOEXEC, 3));
        let passed =
            libc::dup3(file, FILE, libc::O_CLOEXEC).min(libc::dup3(loader, LOADER.0, libc::O_CLOEXEC));
        Errno::result(libc::dup2(pages, PAGES).min(passed))
            .map_err(other("pass descriptors to a program"))?;
        libc::syscall(libc::SYS_close_range, 3, u32::MAX, 0);
        // A child that stops for a signal before it executes would wait for its tracer, which waits for it.
        let all_but_trap = !(1_u64 << (libc::SIGTRAP - 1));
        libc::syscall(libc::SYS_rt_sigprocmask, libc::SIG_SETMASK, &raw const all_but_trap, 0, 8);
        libc::syscall(libc::SYS_setitimer, libc::ITIMER_PROF, &raw const ticks, 0);
        Errno::result(libc::ptrace(libc::PTRACE_TRACEME, 0, 0, 0)).map_err(Error::Ptrace)?;
        let (arguments, environment) = (child.arguments.as_ptr(), child.environment.as_ptr());
        libc::syscall(libc::SYS_execveat, FILE, c"".as_ptr(), arguments, environment, libc::AT_EMPTY_PATH);
    }
    Err(Error::Exec(Errno::last()))
}
