//! The files `mounts` and `mountinfo` of a process.

use crate::os::Os;

/// The device, the path, the type and the number that `stat` shows.
const BUILT_IN: [(&str, &str, &str, usize); 10] = [
    ("/dev/vda", "/", "ext4", 1),
    ("/dev/vdb", "/data", "ext4", 4),
    ("proc", "/proc", "proc", 3),
    ("sysfs", "/sys", "sysfs", 3),
    ("cgroup2", "/sys/fs/cgroup", "cgroup2", 3),
    ("udev", "/dev", "devtmpfs", 3),
    ("devpts", "/dev/pts", "devpts", 3),
    ("tmpfs", "/dev/shm", "tmpfs", 2),
    ("tmpfs", "/run", "tmpfs", 2),
    ("tmpfs", "/tmp", "tmpfs", 2),
];
/// In a container, these are folders of its image.
const OF_IMAGES: [&str; 3] = ["/data", "/run", "/tmp"];
/// The number of the device of the first volume.
const FIRST_VOLUME: usize = 5;

struct Mount {
    device: &'static str,
    path: String,
    kind: &'static str,
    number: usize,
    is_read_only: bool,
    forbids_code: bool,
    size: Option<u64>,
}

/// The text of `mountinfo`, or else that of `mounts`.
pub(super) fn text(os: &Os, is_detailed: bool) -> String {
    let line =
        |(index, Mount { device, path, kind, number, is_read_only, forbids_code, size }): (usize, Mount)| {
            let (access, code) =
                (if is_read_only { "ro" } else { "rw" }, if forbids_code { ",noexec" } else { "" });
            let size = size.map(|bytes| format!(",size={}k", bytes >> 10)).unwrap_or_default();
            let path = path
                .replace('\\', r"\134")
                .replace(' ', r"\040")
                .replace('\t', r"\011")
                .replace('\n', r"\012");
            match is_detailed {
                true => format!(
                    "{} 1 0:{number} / {path} {access}{code},relatime - {kind} {device} rw{size}\n",
                    index + 1
                ),
                false => format!("{device} {path} {kind} {access}{code},relatime{size} 0 0\n"),
            }
        };
    mounts(os).into_iter().enumerate().map(line).collect()
}

fn mounts(os: &Os) -> Vec<Mount> {
    let shm_size = os.config.host.shm_size;
    let mut all = Vec::from(BUILT_IN.map(|(device, path, kind, number)| {
        let size = shm_size.filter(|_| path == "/dev/shm");
        Mount {
            device,
            path: path.to_owned(),
            kind,
            number,
            is_read_only: false,
            forbids_code: size.is_some(),
            size,
        }
    }));

    all.retain(|it| os.config.host.image.is_none() || !OF_IMAGES.contains(&&it.path[..]));
    for (number, (path, volume)) in (FIRST_VOLUME..).zip(os.fs.volumes()) {
        if path == "/" {
            all[0].is_read_only = volume.is_read_only;
            continue;
        }
        let (device, kind) = if volume.is_in_memory { ("tmpfs", "tmpfs") } else { ("/dev/vdb", "ext4") };
        let (is_read_only, forbids_code, size) = (volume.is_read_only, volume.forbids_code, volume.size);
        all.push(Mount { device, path, kind, number, is_read_only, forbids_code, size });
    }
    all
}
