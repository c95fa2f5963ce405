//! Prepares this process for visits, before it has a second thread.

use std::ffi::{CString, c_char};
use std::os::unix::ffi::OsStringExt;
use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::OnceLock;

use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, setrlimit};

use super::ZONE;
use super::regions::{Region, objects, own_variables};
use crate::arch;

/// If it is set, all calls use ptrace.
const SWITCH: &str = "STORMGLASS_PTRACE";
/// Tells the process how often it has executed itself, and what the limit of its stack was.
const RESTARTED: &str = "STORMGLASS_RESTARTED";
/// Linux places libraries and new memory below the room for the stack. With this limit, that is in the zone.
const STACK_LIMIT: u64 = (1 << 47) - ZONE.end + (1 << 30);
/// Linux draws the address of the executable, which is too low one time in 24.
const ATTEMPTS: u32 = 8;
/// The address of a movable executable if addresses are not drawn.
const FIXED_ADDRESS: u64 = 0x5555_5555_4000;

/// The variables of the executable, or why they are not shared.
static VARIABLES: OnceLock<Result<Region, &'static str>> = OnceLock::new();

/// Why every call of a program needs a switch of processes, if it does.
#[must_use]
pub fn obstacle() -> Option<&'static str> {
    VARIABLES.get().map_or(Some("this executable does not share its memory"), |it| it.as_ref().err().copied())
}

pub(super) fn variables() -> Option<&'static Region> {
    VARIABLES.get()?.as_ref().ok()
}

/// Prepares the executable for visits before its `main` begins. The process starts again for that.
#[macro_export]
macro_rules! prepare_visits {
    () => {
        $crate::prepare_visits!($crate::visit::before_main);
    };
    ($function:path) => {
        #[used]
        #[unsafe(link_section = ".init_array")]
        static PREPARE_VISITS: extern "C" fn() = $function;
    };
}

#[doc(hidden)]
pub extern "C" fn before_main() {
    VARIABLES.get_or_init(prepare);
}

/// The same for an executable of tests. Only the threads of simulations get the shared heap, and those that [ask for it](super::Sharing).
#[doc(hidden)]
pub fn before_tests() {
    super::heap::reserve_for_simulations();
    before_main();
}

/// Runs the `main` of a command so that it can visit programs. The command needs [`prepare_visits`] and a [`Shareable`](super::Shareable) allocator too.
///
/// # Panics
/// If `main` does, or Linux has no thread for it.
pub fn run_main<T: Send + 'static>(main: fn() -> T) -> T {
    if obstacle().is_some() {
        return main();
    }
    // The first stack lies where programs have theirs, so nothing may be on it that a visitor reads.
    let size = getrlimit(Resource::RLIMIT_STACK).map_or(0, |(soft, _)| soft).clamp(8 << 20, 256 << 20);
    let builder = std::thread::Builder::new().name("main".to_owned()).stack_size(size as usize);
    let thread = super::spawn(builder, main).expect("the system can start a thread");
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

fn prepare() -> Result<Region, &'static str> {
    const LAYOUT: &str = "Linux does not place this process apart from programs; allow random addresses, and raise `ulimit -Hs`";
    let has_reserved = reserve_low_addresses();
    let restarted = std::env::var(RESTARTED).ok();
    let restarted = restarted
        .and_then(|it| it.split_once(' ').and_then(|(one, other)| one.parse().ok().zip(other.parse().ok())));
    let (soft, hard) = getrlimit(Resource::RLIMIT_STACK).map_err(|_| LAYOUT)?;
    let (attempts, limit): (u32, u64) = restarted.unwrap_or((0, soft));
    if restarted.is_some() {
        _ = setrlimit(Resource::RLIMIT_STACK, limit, hard);
        move_environment();
    }
    check_platform()?;
    let variables = own_variables();
    if restarted.is_none() || !ZONE.contains(&(variables.start.saturating_sub(1 << 32))) {
        let is_drawn = !(FIXED_ADDRESS..FIXED_ADDRESS + (1 << 30)).contains(&variables.start)
            && variables.start > 1 << 32;
        if is_drawn && attempts < ATTEMPTS && setrlimit(Resource::RLIMIT_STACK, STACK_LIMIT, hard).is_ok() {
            start_again(&format!("{} {limit}", attempts + 1));
            _ = setrlimit(Resource::RLIMIT_STACK, limit, hard);
        }
        return Err(LAYOUT);
    }
    if !has_reserved || !objects().iter().all(|it| ZONE.contains(&it.variables().start)) {
        return Err(LAYOUT);
    }
    // SAFETY: there is no other thread.
    unsafe { Region::in_place(variables.clone(), variables.start) }
        .ok_or("Linux does not share the variables of this process")
}

/// Some allocators ask for low addresses, which programs may use too. So this comes before the first allocation after the restart.
fn reserve_low_addresses() -> bool {
    let (start, flags) =
        (1 << 16, libc::MAP_PRIVATE | libc::MAP_ANONYMOUS | libc::MAP_NORESERVE | libc::MAP_FIXED_NOREPLACE);
    let has_restarted = getrlimit(Resource::RLIMIT_STACK).is_ok_and(|(soft, _)| soft == STACK_LIMIT);
    // SAFETY: the mapping replaces nothing.
    has_restarted
        && unsafe { libc::mmap(start as _, (ZONE.start - start) as usize, libc::PROT_NONE, flags, -1, 0) }
            as u64
            == start
}

fn check_platform() -> Result<(), &'static str> {
    let is_unlimited = |resource| getrlimit(resource).is_ok_and(|(soft, _)| soft == RLIM_INFINITY);
    let threads = std::fs::read_dir("/proc/self/task").map(Iterator::count);
    let obstacles = [
        (std::env::var_os(SWITCH).is_some_and(|it| !it.is_empty()), "STORMGLASS_PTRACE is set"),
        (!arch::can_switch(), "the other way needs Linux 5.9 or later, and a processor with AVX2"),
        (!has_fitting_library(), "the other way needs glibc 2.31 or later as a shared library"),
        (
            ![Resource::RLIMIT_AS, Resource::RLIMIT_FSIZE].into_iter().all(is_unlimited),
            "`ulimit -v` or `ulimit -f` is set",
        ),
        (!threads.is_ok_and(|count| count == 1), "a library has started a thread before `main`"),
    ];
    obstacles.into_iter().find(|(applies, _)| *applies).map_or(Ok(()), |(_, why)| Err(why))
}

/// Older versions start commands with `fork`, and keep the addresses of the vDSO among their own variables.
fn has_fitting_library() -> bool {
    cfg_select! {
        all(target_env = "gnu", not(target_feature = "crt-static")) => {{
            // SAFETY: the function returns a constant C string.
            let version = unsafe { std::ffi::CStr::from_ptr(libc::gnu_get_libc_version()) }.to_string_lossy();
            version.split('.').map(|it| it.parse().unwrap_or(0)).ge([2_u32, 31])
        }}
        _ => false,
    }
}

/// Returns only if that fails.
fn start_again(note: &str) {
    let mut arguments = std::env::args_os();
    if let Some((file, name)) = std::env::current_exe().ok().zip(arguments.next()) {
        drop(Command::new(file).arg0(name).args(arguments).env(RESTARTED, note).exec());
    }
}

/// Takes the variables of the environment off the first stack, and leaves out [`RESTARTED`].
fn move_environment() {
    unsafe extern "C" {
        static mut environ: *mut *mut c_char;
    }
    let entries = std::env::vars_os().filter(|(name, _)| name != RESTARTED);
    let entries = entries
        .filter_map(|(name, value)| CString::new([name.into_vec(), value.into_vec()].join(&b'=')).ok());
    let pointers = Vec::from_iter(entries.map(CString::into_raw).chain([std::ptr::null_mut()]));
    // SAFETY: there is no other thread, and the list lives for ever.
    unsafe { environ = pointers.leak().as_mut_ptr() };
}
