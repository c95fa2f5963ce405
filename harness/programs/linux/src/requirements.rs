//! What the real computer must allow, so that programs can run.

use std::fs::File;

use stormglass_tracer::{Error, Image, Program, Tracer, arch};

use crate::interface::Requirement;

const NAMES: [&str; 4] = [
    "turning off the randomization of addresses (personality)",
    "tracing child processes (ptrace)",
    "filtering system calls (seccomp)",
    "sharing memory and files with programs (memfd, /proc)",
];

/// Tests whether this computer can run programs. The list ends early if a missing requirement keeps the others from being tested.
#[must_use]
pub fn requirements() -> Vec<Requirement> {
    let met = |name| Requirement { name, missing: None };
    let Err(error) = try_program() else {
        let processor = match arch::has_all_features() {
            true => "a processor with AVX2, so that runs equal those on other computers",
            false => {
                "a processor without AVX2: programs run, but a seed may give another run than on other computers"
            }
        };
        return NAMES.into_iter().chain([processor]).map(met).collect();
    };
    let index = match error {
        Error::Personality(_) => 0,
        Error::Ptrace(_) | Error::Lost => 1,
        Error::Seccomp(_) => 2,
        Error::Exec(_) | Error::Other(..) => 3,
    };
    let others =
        "mount /proc, allow executable memory (sysctl vm.memfd_noexec=0), and raise `ulimit -s -n -u`";
    let missing =
        Requirement { name: NAMES[index], missing: Some((error.to_string(), cure(error).unwrap_or(others))) };
    let tested = if index == 3 { 0 } else { index };
    NAMES[..tested].iter().copied().map(met).chain([missing]).collect()
}

/// What the user can do about an error.
pub(crate) const fn cure(error: Error) -> Option<&'static str> {
    match error {
        Error::Ptrace(_) => Some(
            "set `sysctl kernel.yama.ptrace_scope=1` or 0, start a container with `--cap-add SYS_PTRACE`, and do not run under \
             `strace -f` or a debugger that follows children",
        ),
        Error::Personality(_) => Some("start the container with `--security-opt seccomp=unconfined`"),
        Error::Seccomp(_) => {
            Some("use Linux 4.17 or later with CONFIG_SECCOMP_FILTER, and no emulator of another processor")
        }
        Error::Exec(_) | Error::Other(..) | Error::Lost => None,
    }
}

/// Starts this program again, maps a file into it, and kills it before its first instruction.
fn try_program() -> Result<(), Error> {
    let unreadable = Error::Other("read /proc/self/exe", nix::errno::Errno::ENOENT);
    let file = File::open("/proc/self/exe").map_err(|_| unreadable)?;
    let (image, tracer) = (Image::of(&file).ok_or(unreadable)?, Tracer::new()?);
    let arguments = [c"stormglass".to_owned()];
    let program =
        Program { file: &file, image: &image, arguments: &arguments, environment: &[], random: [0; 16] };
    let mapping = [0, 4096, libc::PROT_READ as u64, libc::MAP_PRIVATE as u64, 0, 0];
    let mapped = tracer.spawn(&program)?.map(mapping, Some(&file), false, &tracer)?;
    mapped.map(drop).map_err(|errno| Error::Other("map a file into a program", errno))
}
