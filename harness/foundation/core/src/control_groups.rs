//! Where Linux keeps the limits of a process's control groups.

use std::path::Path;

/// The names of the limit of memory.
pub const MEMORY: [&str; 2] = ["memory.limit_in_bytes", "memory.max"];

/// The files with a limit of the `groups` that `/proc/self/cgroup` lists, and of all groups above them. The names are those of the
/// versions 1 and 2.
#[must_use]
pub fn limit_files(groups: &str, controller: &str, [first, second]: [&str; 2]) -> Vec<String> {
    let mut files = Vec::new();
    for (controllers, group) in groups.lines().filter_map(|line| line.split_once(':')?.1.split_once(':')) {
        let (mount, name) = match controllers {
            "" => (Path::new("/sys/fs/cgroup").to_owned(), second),
            _ if controllers == controller => (Path::new("/sys/fs/cgroup").join(controller), first),
            _ => continue,
        };
        let folders = Path::new(group.trim_start_matches('/')).ancestors();
        files.extend(folders.map(|folder| mount.join(folder).join(name).display().to_string()));
    }
    files
}

#[cfg(test)]
mod tests {
    use super::limit_files;

    #[test]
    fn every_group_around_the_process_can_limit_it() {
        let files = |groups| limit_files(groups, "memory", ["old", "new"]);
        assert_eq!(files("0::/\n"), ["/sys/fs/cgroup/new"]);
        assert_eq!(
            files("0::/ci.slice/job:1\n"),
            ["/sys/fs/cgroup/ci.slice/job:1/new", "/sys/fs/cgroup/ci.slice/new", "/sys/fs/cgroup/new"]
        );
        assert_eq!(
            files("5:pids:/other\n4:memory:/job\n"),
            ["/sys/fs/cgroup/memory/job/old", "/sys/fs/cgroup/memory/old"]
        );
    }
}
