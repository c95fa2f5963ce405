//! The files that describe the whole machine.

use std::fmt::Write;

use stormglass_core::random::mix;
use stormglass_tracer::arch;

use crate::clock::{Base, MILLISECOND, SECOND};
use crate::interface::Config;
use crate::net::{Interface, Sysctl};
use crate::os::Os;

/// The version of Linux that programs see.
pub(crate) const RELEASE: &str = "6.1.0";
/// The memory that programs see, in bytes. Half of it is free.
pub(crate) const MEMORY: u64 = 4 << 30;

pub(super) const CHANGING: [&str; 4] =
    ["/proc/uptime", "/proc/stat", "/proc/sys/kernel/random/uuid", "/proc/sys/kernel/random/boot_id"];

/// Each file with its one line.
const CONSTANT: &str = "\
/proc/cgroups #subsys_name\thierarchy\tnum_cgroups\tenabled
/proc/cmdline root=/dev/vda
/proc/diskstats 254 0 vda 0 0 0 0 0 0 0 0 0 0 0
/proc/loadavg 0.00 0.00 0.00 1/1 1
/proc/partitions major minor  #blocks  name
/proc/swaps Filename\tType\tSize\tUsed\tPriority
/proc/vmstat pgfault 0
/proc/sys/fs/aio-max-nr 65536
/proc/sys/fs/aio-nr 0
/proc/sys/fs/file-max 9223372036854775807
/proc/sys/fs/file-nr 0\t0\t9223372036854775807
/proc/sys/fs/inotify/max_queued_events 16384
/proc/sys/fs/inotify/max_user_instances 128
/proc/sys/fs/inotify/max_user_watches 65536
/proc/sys/fs/nr_open 1048576
/proc/sys/fs/pipe-max-size 1048576
/proc/sys/kernel/cap_last_cap 40
/proc/sys/kernel/core_pattern core
/proc/sys/kernel/core_uses_pid 0
/proc/sys/kernel/domainname (none)
/proc/sys/kernel/ngroups_max 65536
/proc/sys/kernel/ostype Linux
/proc/sys/kernel/pid_max 4194304
/proc/sys/kernel/random/entropy_avail 256
/proc/sys/kernel/randomize_va_space 0
/proc/sys/kernel/shmall 18446744073692774399
/proc/sys/kernel/shmmax 18446744073692774399
/proc/sys/kernel/threads-max 32768
/proc/sys/net/core/optmem_max 20480
/proc/sys/net/core/rmem_default 1048576
/proc/sys/net/core/rmem_max 4194304
/proc/sys/net/core/wmem_default 1048576
/proc/sys/net/core/wmem_max 4194304
/proc/sys/net/ipv4/conf/all/promote_secondaries 1
/proc/sys/net/ipv4/ip_forward 0
/proc/sys/net/ipv4/ip_unprivileged_port_start 0
/proc/sys/net/ipv4/tcp_congestion_control reno
/proc/sys/net/ipv4/tcp_fastopen 0
/proc/sys/net/ipv4/tcp_max_syn_backlog 4096
/proc/sys/net/ipv4/tcp_rmem 4096\t1048576\t4194304
/proc/sys/net/ipv4/tcp_wmem 4096\t1048576\t4194304
/proc/sys/net/ipv6/bindv6only 0
/proc/sys/net/ipv6/conf/all/disable_ipv6 0
/proc/sys/vm/max_map_count 1048576
/proc/sys/vm/mmap_min_addr 65536
/proc/sys/vm/nr_hugepages 0
/proc/sys/vm/overcommit_memory 1
/proc/sys/vm/swappiness 0
/proc/sys/vm/zone_reclaim_mode 0
/sys/devices/system/clocksource/clocksource0/current_clocksource tsc
/sys/devices/system/cpu/kernel_max 63
/sys/devices/system/node/online 0
/sys/devices/system/node/possible 0
/sys/fs/cgroup/cgroup.controllers cpu memory
/sys/fs/cgroup/cpu.max max 100000
/sys/fs/cgroup/memory.current 0
/sys/fs/cgroup/memory.max max
/sys/kernel/mm/transparent_hugepage/defrag always defer defer+madvise madvise [never]
/sys/kernel/mm/transparent_hugepage/enabled always madvise [never]
/sys/kernel/mm/transparent_hugepage/hpage_pmd_size 2097152";

/// What programs look for, and many hosts with Linux do not have either.
#[rustfmt::skip]
const OPTIONAL: [&str; 15] = [
    "/sys/fs/", "/sys/hypervisor", "/sys/class/dmi", "/sys/devices/virtual/dmi", "/sys/devices/system/cpu/", "/sys/devices/system/node/",
    "/sys/kernel/mm/", "/sys/kernel/debug", "/sys/kernel/tracing", "/sys/firmware", "/proc/sys/crypto", "/proc/xen", "/proc/vz", "/proc/bc",
    "/proc/version_signature",
];

/// The devices that nearly every host has.
#[rustfmt::skip]
const DEVICES: [&str; 14] =
    ["console", "disk", "fuse", "hugepages", "kmsg", "loop-control", "mapper", "mem", "mqueue", "net", "rtc", "vda", "vdb", "watchdog"];

/// The folders of `/sys`.
const IN_SYS: [&str; 7] = ["block", "bus", "class", "dev", "devices", "kernel", "module"];
/// What Linux shows of a process, and the model does not.
#[rustfmt::skip]
const OF_PROCESS: [&str; 19] = [
    "attr", "auxv", "clear_refs", "fdinfo", "loginuid", "map_files", "mem", "mountstats", "net", "ns", "numa_maps", "oom_score", "pagemap",
    "personality", "sched", "schedstat", "sessionid", "syscall", "wchan",
];

/// The name for a report, if Linux would usually have the file with this path, which a program has not found.
pub(crate) fn missing(path: &str) -> Option<String> {
    let mut names = path.strip_prefix('/')?.split('/');
    let is_of_process =
        |name: &str| name.ends_with("self") || name.starts_with(|it: char| it.is_ascii_digit());
    let is_missing = match (names.next()?, names.next()?) {
        _ if OPTIONAL.iter().any(|optional| path.starts_with(optional)) => false,
        ("proc", first) if is_of_process(first) => {
            return names.next().filter(|it| OF_PROCESS.contains(it)).map(|it| format!("/proc/PID/{it}"));
        }
        ("proc", name) => !name.is_empty(),
        ("dev", name) => DEVICES.contains(&name),
        ("sys", name) => IN_SYS.contains(&name),
        _ => false,
    };
    is_missing.then(|| path.to_owned())
}

pub(crate) fn fixed_files(config: &Config) -> Vec<(String, String)> {
    let constant = CONSTANT.lines().filter_map(|line| line.split_once(' '));

    let settings = Sysctl::all().map(|it| (it.path(), config.host.neighbourhood.sysctls.text(it)));
    let all = constant.map(|(path, line)| (path.to_owned(), format!("{line}\n"))).chain(settings);
    let mut files = Vec::from_iter(all);
    let mut add =
        |path: &str, line: &dyn std::fmt::Display| files.push((path.to_owned(), format!("{line}\n")));
    let cores = if config.cores == 1 { "0".to_owned() } else { format!("0-{}", config.cores - 1) };
    for name in ["cpu/online", "cpu/possible", "cpu/present", "node/node0/cpulist"] {
        add(&format!("/sys/devices/system/{name}"), &cores);
    }
    for core in 0..config.cores {
        let topology = [("core_id", core), ("physical_package_id", 0), ("thread_siblings_list", core)];
        for (name, value) in topology {
            add(&format!("/sys/devices/system/cpu/cpu{core}/topology/{name}"), &value);
        }
    }
    for interface in Interface::ALL {
        let (folder, (kind, hardware)) =
            (format!("/sys/class/net/{}", interface.name()), interface.hardware(config.address));
        add(&format!("{folder}/address"), &hardware.map(|byte| format!("{byte:02x}")).join(":"));
        add(&format!("{folder}/flags"), &format!("{:#x}", interface.flags() & 0xffff));
        add(&format!("{folder}/ifindex"), &(interface as u32));
        add(&format!("{folder}/mtu"), &interface.largest_packet());
        add(&format!("{folder}/operstate"), &"up");
        add(&format!("{folder}/type"), &kind);
    }
    add(
        "/proc/cpuinfo",
        &(0..config.cores).map(|core| processor(core, config.cores)).collect::<Vec<_>>().join("\n"),
    );
    add("/proc/meminfo", &memory());
    add(
        "/proc/filesystems",
        &"nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\nnodev\tdevpts\n\text4",
    );
    add("/proc/version", &format!("Linux version {RELEASE} #1 SMP"));
    add("/proc/sys/kernel/hostname", &config.name);
    add("/proc/sys/kernel/osrelease", &RELEASE);
    files
}

fn processor(core: u32, cores: u32) -> String {
    format!(
        "processor\t: {core}\nvendor_id\t: AuthenticAMD\ncpu family\t: 23\nmodel\t\t: 49\nmodel name\t: {}\nstepping\t: 0\n\
         cpu MHz\t\t: 1000.000\ncache size\t: 512 KB\nphysical id\t: 0\nsiblings\t: {cores}\ncore id\t\t: {core}\n\
         cpu cores\t: {cores}\nflags\t\t: {}\n",
        arch::MODEL_NAME,
        arch::FLAGS
    )
}

fn memory() -> String {
    let (total, free) = (MEMORY >> 10, MEMORY >> 11);
    let sizes = [("MemTotal", total), ("MemFree", free), ("MemAvailable", free), ("CommitLimit", total)];
    let unused = "Buffers Cached SwapCached Active Inactive SwapTotal SwapFree Dirty Shmem Slab SReclaimable Committed_AS";
    let sizes =
        sizes.into_iter().chain(unused.split(' ').map(|name| (name, 0))).chain([("Hugepagesize", 2_048)]);
    let lines: String = sizes.map(|(name, size)| format!("{:16}{size:8} kB\n", format!("{name}:"))).collect();
    lines + "HugePages_Total:       0\nHugePages_Free:        0"
}

pub(super) fn text(os: &mut Os, path: &str) -> String {
    let uptime = os.clock.read(Base::Monotonic);
    match path {
        "/proc/uptime" => format!("{}.{:02} 0.00\n", uptime / SECOND, uptime % SECOND / (10 * MILLISECOND)),
        "/proc/stat" => {
            let idle = uptime / (10 * MILLISECOND);
            let mut text = format!("cpu  0 0 0 {} 0 0 0 0 0 0\n", idle * i64::from(os.config.cores));
            (0..os.config.cores).for_each(|core| _ = writeln!(text, "cpu{core} 0 0 0 {idle} 0 0 0 0 0 0"));
            let booted = (os.clock.read(Base::Wall) - uptime) / SECOND;
            text + &format!("intr 0\nctxt 0\nbtime {booted}\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n")
        }
        "/proc/sys/kernel/random/boot_id" => uuid([os.boot_id, mix(os.boot_id, 1)]),
        _ => uuid([os.draws.next(), os.draws.next()]),
    }
}

fn uuid([high, low]: [u64; 2]) -> String {
    let digits = format!("{high:016x}{low:016x}");
    let [a, b, c, d, e] = [0..8, 8..12, 13..16, 17..20, 20..32].map(|range| &digits[range]);
    format!("{a}-{b}-4{c}-8{d}-{e}\n")
}
