//! Replaces functions of the C library: the linker prefers a function of the program to that of a shared library.
//!
//! Each replacement asks a rule for its result, and calls the original if the rule has none. All but `pthread_create` are weak symbols,
//! so a program that replaces one of them itself still links. They are all in this file, because the linker takes or leaves it as a whole.

mod rules;

use std::ptr::null_mut;
use std::sync::atomic::AtomicPtr;
use std::sync::atomic::Ordering::Relaxed;

use libc::{RTLD_NEXT, c_char, c_int, c_long, c_uint, c_void, sockaddr, time_t, timespec};

/// A pointer that no rule looks at.
type Opaque = *mut c_void;
type Text = *const c_char;

/// Calls the function of the C library, with the arguments that its replacement got.
macro_rules! original {
    ($name:ident($($argument:ident: $type:ty),*) -> $result:ty) => {{
        // Not a lock, which would call replaced functions.
        static FOUND: AtomicPtr<c_void> = AtomicPtr::new(null_mut());
        if FOUND.load(Relaxed).is_null() {
            FOUND.store(find(RTLD_NEXT, concat!(stringify!($name), "\0").as_ptr().cast()), Relaxed);
        }
        let found = std::mem::transmute::<Opaque, Option<unsafe extern "C-unwind" fn($($type),*) -> $result>>(FOUND.load(Relaxed));
        found.expect("the C library has this function")($($argument),*)
    }};
}

/// Defines a weak symbol that jumps to a function. Stable Rust has no attribute for that.
macro_rules! weak {
    ($name:ident $(, $directive:literal)?) => {
        #[cfg(target_arch = "x86_64")]
        weak!($name, jump "jmp" $(, $directive)?);
        #[cfg(target_arch = "aarch64")]
        weak!($name, jump "b" $(, $directive)?);
    };
    ($name:ident, jump $jump:literal $(, $directive:literal)?) => {
        std::arch::global_asm!(
            ".pushsection .text.stormglass, \"ax\"",
            ".balign 4",
            concat!(".weak ", stringify!($name)),
            concat!(".type ", stringify!($name), ", %function"),
            $($directive,)?
            concat!(stringify!($name), ": ", $jump, " {}"),
            ".popsection",
            sym $name,
        );
    };
}

/// Both processors pass the variable arguments of `open` and `syscall` like fixed ones.
macro_rules! replace {
    ($($name:ident($($argument:ident: $type:ty),*) -> $result:ty = $rule:expr;)*) => {$(
        // The name is fixed, because link-time optimisation does not rename symbols in assembly. Cancelling a thread unwinds.
        #[unsafe(export_name = concat!("stormglass_", stringify!($name)))]
        unsafe extern "C-unwind" fn $name($($argument: $type),*) -> $result {
            // SAFETY: this has the signature of the original, and the caller keeps its contract.
            unsafe { $rule.map_or_else(|| original!($name($($argument: $type),*) -> $result), |result| result as $result) }
        }
        weak!($name);
    )*};
}

replace! {
    getrandom(buffer: *mut u8, len: usize, flags: c_uint) -> isize = rules::random(buffer, len);
    syscall(number: c_long, a: usize, b: usize, c: usize, d: usize, e: usize, f: usize) -> c_long = rules::system_call(number, [a, b, c, d]);

    clock_gettime(clock: c_int, result: *mut timespec) -> c_int = rules::clock(clock, result);
    time(result: *mut time_t) -> time_t = rules::seconds(result);
    nanosleep(span: Opaque, rest: Opaque) -> c_int = rules::sleep();
    clock_nanosleep(clock: c_int, flags: c_int, span: Opaque, rest: Opaque) -> c_int = rules::sleep();
    usleep(micros: c_uint) -> c_int = rules::sleep();

    connect(socket: c_int, to: *const sockaddr, len: c_uint) -> c_int = rules::socket("connects to", to, len);
    bind(socket: c_int, on: *const sockaddr, len: c_uint) -> c_int = rules::socket("listens on", on, len);
    send(socket: c_int, data: Opaque, len: usize, flags: c_int) -> isize = rules::write(socket);
    sendto(socket: c_int, data: Opaque, len: usize, flags: c_int, to: Opaque, to_len: c_uint) -> isize = rules::write(socket);
    sendmsg(socket: c_int, message: Opaque, flags: c_int) -> isize = rules::write(socket);
    getaddrinfo(name: Text, service: Text, hints: Opaque, result: Opaque) -> c_int = rules::look_up(name);

    open(path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    open64(path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    openat(folder: c_int, path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    openat64(folder: c_int, path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    fopen(path: Text, mode: Text) -> usize = rules::open_stream(path, mode);
    fopen64(path: Text, mode: Text) -> usize = rules::open_stream(path, mode);
    write(file: c_int, data: Opaque, len: usize) -> isize = rules::write(file);
    writev(file: c_int, parts: Opaque, count: c_int) -> isize = rules::write(file);
    pwrite(file: c_int, data: Opaque, len: usize, offset: i64) -> isize = rules::write(file);
    pwrite64(file: c_int, data: Opaque, len: usize, offset: i64) -> isize = rules::write(file);
    ftruncate(file: c_int, len: i64) -> c_int = rules::write(file);
    ftruncate64(file: c_int, len: i64) -> c_int = rules::write(file);
    mkdir(path: Text, mode: c_uint) -> c_int = rules::change("creates the real folder", path);
    rmdir(path: Text) -> c_int = rules::change("removes the real folder", path);
    rename(from: Text, to: Text) -> c_int = rules::change("renames the real file", from);
    unlink(path: Text) -> c_int = rules::change("removes the real file", path);
    unlinkat(folder: c_int, path: Text, flags: c_int) -> c_int = rules::change("removes the real file", path);
    symlink(target: Text, path: Text) -> c_int = rules::change("creates the real link", path);
    linkat(from: c_int, target: Text, folder: c_int, path: Text, flags: c_int) -> c_int = rules::change("creates the real link", path);
    chmod(path: Text, mode: c_uint) -> c_int = rules::change("changes the real file", path);

    fork() -> c_int = rules::fork();
    posix_spawn(id: Opaque, path: Text, actions: Opaque, options: Opaque, arguments: Opaque, variables: Opaque) -> c_int = rules::spawn(path);
    posix_spawnp(id: Opaque, path: Text, actions: Opaque, options: Opaque, arguments: Opaque, variables: Opaque) -> c_int = rules::spawn(path);
}

// madsim defines these two beside its own `getrandom` and `clock_gettime`. Because they are missing here, the linker takes its files.
#[cfg(not(madsim))]
replace! {
    getentropy(buffer: *mut u8, len: usize) -> c_int = rules::random(buffer, len).map(|_| 0);
    gettimeofday(result: *mut libc::timeval, zone: Opaque) -> c_int = rules::time_of_day(result);
}

// SAFETY: this has the signature and the contract of the original, which can also fail with EPERM.
#[unsafe(no_mangle)]
unsafe extern "C" fn pthread_create(
    thread: Opaque,
    attributes: Opaque,
    start: Opaque,
    argument: Opaque,
) -> c_int {
    // SAFETY: the arguments are those of the caller.
    rules::thread().unwrap_or_else(|| unsafe {
        original!(pthread_create(thread: Opaque, attributes: Opaque, start: Opaque, argument: Opaque) -> c_int)
    })
}

cfg_select! {
    all(madsim, any(target_arch = "x86_64", target_arch = "aarch64")) => {
        weak!(dlsym, ".hidden dlsym");

        /// madsim replaces these functions too. Outside of its own simulations, it looks up the originals here, and gets ours.
        #[unsafe(export_name = "stormglass_dlsym")]
        unsafe extern "C" fn dlsym(library: Opaque, name: Text) -> Opaque {
            // SAFETY: the caller passes a C string.
            unsafe {
                match std::ffi::CStr::from_ptr(name).to_bytes() {
                    b"getrandom" if library == RTLD_NEXT => getrandom as Opaque,
                    b"clock_gettime" if library == RTLD_NEXT => clock_gettime as Opaque,
                    _ => find(library, name),
                }
            }
        }

        /// The `dlsym` of the C library.
        unsafe fn find(library: Opaque, name: Text) -> Opaque {
            let version = if cfg!(target_arch = "x86_64") { c"GLIBC_2.2.5" } else { c"GLIBC_2.17" };
            // SAFETY: this is the signature of `dlsym`, and the arguments are those of the caller.
            unsafe {
                let found = libc::dlvsym(RTLD_NEXT, c"dlsym".as_ptr(), version.as_ptr());
                let found = std::mem::transmute::<Opaque, Option<unsafe extern "C" fn(Opaque, Text) -> Opaque>>(found);
                found.expect("the C library has dlsym")(library, name)
            }
        }
    }
    _ => {
        use libc::dlsym as find;
    }
}
