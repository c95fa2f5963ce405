//! `/proc` and `/sys`, as far as runtimes, servers and the usual tools read them. All figures of memory are constants.

mod mounts;
mod network;
mod process;
mod system;

use crate::descriptors::{FileId, Object, terminal::Side};
use crate::fs::{Content, Ino, Inode, Kind, PROC, Place};
use crate::interface::Config;
use crate::os::Os;
use crate::tasks::namespace::{First, SUPERVISED};
use crate::tasks::{INIT, Id};

pub(crate) use system::{MEMORY, RELEASE, missing};

/// A file whose content or target is computed when it is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    /// The file of the machine with this path.
    System(&'static str),
    /// The file with this name in the folder `net`.
    Network(&'static str),
    /// The file with this name in the folder of a process, or of one of its threads.
    Text(Id, Id, &'static str),
    /// `/proc/self` and `/proc/thread-self`.
    Own,
    OwnThread,
    Executable(Id),
    WorkingFolder(Id),
    Root(Id),
    Descriptor(Id, i32),
}

/// Where a link leads.
pub(crate) enum Destination {
    Path(Vec<u8>),
    File(Ino),
    /// An open file that is not in the tree, such as a pipe.
    Open(FileId),
}

/// The files whose content is the same for a whole boot. Runtimes fit their heaps to the limit of memory that they find here.
pub(crate) fn fixed_files(config: &Config) -> Vec<(String, String)> {
    let mut files = system::fixed_files(config);
    if let Some(limit) = config.host.memory_limit {
        for (name, value) in [("max", limit), ("swap.max", 0), ("swap.current", 0)] {
            let path = format!("/sys/fs/cgroup/memory.{name}");
            files.retain(|(other, _)| *other != path);
            files.push((path, format!("{value}\n")));
        }
        // The JVM looks no further unless all these controllers are listed.
        let controllers =
            ["cpuset", "cpu", "cpuacct", "blkio", "memory", "pids"].map(|it| format!("{it}\t0\t1\t1\n"));
        files
            .iter_mut()
            .filter(|(path, _)| path == "/proc/cgroups")
            .for_each(|(_, text)| *text += &controllers.concat());
    }
    files
}

pub(crate) fn changing_files() -> impl Iterator<Item = (&'static str, Entry)> {
    let links = [("/proc/self", Entry::Own), ("/proc/thread-self", Entry::OwnThread)];
    system::CHANGING.map(|path| (path, Entry::System(path))).into_iter().chain(links)
}

/// Brings a folder up to date, if it is one of `/proc` that depends on processes.
pub(crate) fn refresh(os: &mut Os, folder: Ino) {
    if os.fs.inode(folder).place != Place::ReadOnly || os.fs.top_folder(folder) != PROC {
        return;
    }
    let path = os.fs.path_text(folder);
    let mut names = path.split('/').skip(2);
    let Some(id) = names.next().map(str::parse) else {
        set_folders(os, folder, &os.tasks.processes.keys().copied().collect::<Vec<_>>());
        return add_zombies(os);
    };
    let Some(id) = id.ok().filter(|id| os.tasks.processes.contains_key(id)) else { return };
    let is_empty = matches!(&os.fs.inode(folder).kind, Kind::Folder(it) if it.entries.is_empty());
    match names.collect::<Vec<_>>()[..] {
        [] if is_empty => {
            fill(os, folder, id, id);
            os.fs.install_folder(folder, b"task");
        }
        ["task"] => set_folders(os, folder, &os.tasks.threads_of(id)),
        ["task", thread] if is_empty => fill(os, folder, id, thread.parse().unwrap_or(id)),
        [.., "net"] if is_empty => {
            network::FILES.into_iter().for_each(|it| add(os, folder, it, Entry::Network(it)));
        }
        [.., "fd"] => {
            for (name, _) in os.fs.list(folder) {
                os.fs.remove_built_in(folder, &name);
            }
            for (number, _) in os.tasks.process(id).descriptors.iter().collect::<Vec<_>>() {
                add(os, folder, &number.to_string(), Entry::Descriptor(id, number));
            }
        }
        _ => {}
    }
}

/// Gives a folder one folder for each of these ids, and for no other.
fn set_folders(os: &mut Os, folder: Ino, ids: &[Id]) {
    let has_supervisor = folder == PROC && os.tasks.first == First::Supervisor;
    let zombies = Vec::from_iter(
        os.tasks
            .zombie_names
            .keys()
            .copied()
            .filter(|it| folder == PROC && os.tasks.zombies.contains_key(it)),
    );
    let is_gone =
        |id: Id| !(ids.contains(&id) || has_supervisor && id == INIT || zombies.binary_search(&id).is_ok());
    for (name, _) in os.fs.list(folder) {
        if str::from_utf8(&name).ok().and_then(|it| it.parse().ok()).is_some_and(is_gone) {
            os.fs.remove_built_in(folder, &name);
        }
    }
    for &id in ids {
        if os.fs.child(folder, id.to_string().as_bytes()).is_none() {
            let ino = os.fs.install_folder(folder, id.to_string().as_bytes());
            let process = os.tasks.threads.get(&id).map_or(id, |thread| thread.process);
            os.fs.inode_mut(ino).attributes.owners = os.tasks.process(process).credentials.owners();
        }
    }
}

fn fill(os: &mut Os, folder: Ino, id: Id, thread: Id) {
    for name in ["fd", "net"] {
        os.fs.install_folder(folder, name.as_bytes());
    }
    let links =
        [("exe", Entry::Executable(id)), ("cwd", Entry::WorkingFolder(id)), ("root", Entry::Root(id))];
    for (name, entry) in
        links.into_iter().chain(process::FILES.map(|name| (name, Entry::Text(id, thread, name))))
    {
        add(os, folder, name, entry);
    }
    for (name, text) in process::SETTINGS {
        let inode = Inode::new(Kind::File(Content::Bytes(text.into())), Place::Memory, 0o666, os.fs.now);
        let ino = os.fs.add_anonymous(inode);
        os.fs.attach(folder, name.as_bytes(), ino);
    }
}

fn add(os: &mut Os, folder: Ino, name: &str, entry: Entry) {
    let permissions = if entry.file_type() == libc::S_IFLNK { 0o777 } else { 0o444 };
    let ino = os.fs.add_anonymous(Inode::new(Kind::Proc(entry), Place::ReadOnly, permissions, os.fs.now));
    os.fs.attach(folder, name.as_bytes(), ino);
}

/// Gives each zombie of a container the files that `ps` reads.
fn add_zombies(os: &mut Os) {
    for (id, name) in os.tasks.zombie_names.clone() {
        let is_new = os.fs.child(PROC, id.to_string().as_bytes()).is_none();
        let Some(&(family, _)) = os.tasks.zombies.get(&id).filter(|_| is_new) else { continue };
        let (folder, parent) = (os.fs.install_folder(PROC, id.to_string().as_bytes()), family.parent);
        let ids = format!("{parent} {} {}", family.group, family.session);
        for (file, text) in [
            ("cmdline", String::new()),
            ("comm", format!("{name:.15}\n")),
            ("stat", format!("{id} ({name:.15}) Z {ids} 0 -1{}\n", " 0".repeat(44))),
            (
                "status",
                format!("Name:\t{name:.15}\nState:\tZ (zombie)\nTgid:\t{id}\nPid:\t{id}\nPPid:\t{parent}\n"),
            ),
        ] {
            let inode =
                Inode::new(Kind::File(Content::Bytes(text.into())), Place::ReadOnly, 0o444, os.fs.now);
            let ino = os.fs.add_anonymous(inode);
            os.fs.attach(folder, file.as_bytes(), ino);
        }
    }
}

/// Adds the folder of a container's supervisor, which has the same descriptors and environment as its program.
pub(crate) fn add_supervisor(os: &mut Os) {
    let folder = os.fs.install_folder(PROC, b"1");
    let links = ["cgroup", "cwd", "environ", "fd", "mountinfo", "mounts", "root"]
        .map(|name| (name, Kind::Link(format!("../{SUPERVISED}/{name}").into()), 0o777));
    let texts = [("comm", "docker-init\n"), ("cmdline", "/sbin/docker-init\0--\0")]
        .map(|(name, text)| (name, Kind::File(Content::Bytes(text.into())), 0o444));
    for (name, kind, permissions) in links.into_iter().chain(texts) {
        let ino = os.fs.add_anonymous(Inode::new(kind, Place::ReadOnly, permissions, os.fs.now));
        os.fs.attach(folder, name.as_bytes(), ino);
    }
}

/// Removes the folder of a process that has ended.
pub(crate) fn forget(os: &mut Os, id: Id) {
    os.fs.remove_built_in(PROC, id.to_string().as_bytes());
}

/// Removes the folders of all processes, whose numbers are used again.
pub(crate) fn forget_all(os: &mut Os) {
    for (name, _) in os.fs.list(PROC).into_iter().filter(|(name, _)| name.iter().all(u8::is_ascii_digit)) {
        os.fs.remove_built_in(PROC, &name);
    }
}

impl Entry {
    pub(crate) const fn file_type(self) -> u32 {
        match self {
            Entry::System(_) | Entry::Network(_) | Entry::Text(..) => libc::S_IFREG,
            _ => libc::S_IFLNK,
        }
    }

    /// Where this link leads for the process `caller`.
    pub(crate) fn destination(self, os: &Os, caller: Id) -> Option<Destination> {
        let process = |id| os.tasks.processes.get(&id);
        Some(match self {
            Entry::Own => Destination::Path(caller.to_string().into()),
            Entry::OwnThread => Destination::Path(format!("{caller}/task/{}", os.tasks.caller).into()),
            Entry::Root(id) => Destination::File(process(id)?.root),
            Entry::Executable(id) => Destination::File(process(id)?.program.file),
            Entry::WorkingFolder(id) => Destination::File(process(id)?.folder),
            Entry::Descriptor(id, number) => {
                let file = process(id)?.descriptors.file(number).ok()?;
                let is_terminal = matches!(os.files.get(file).object, Object::Terminal(_, Side::Outer));
                os.files
                    .get(file)
                    .inode
                    .filter(|_| !is_terminal)
                    .map_or(Destination::Open(file), Destination::File)
            }
            Entry::System(_) | Entry::Network(_) | Entry::Text(..) => return None,
        })
    }

    /// The text of this link.
    pub(crate) fn target(self, os: &Os, caller: Id) -> Option<Vec<u8>> {
        Some(match self.destination(os, caller)? {
            Destination::Path(path) => path,
            Destination::File(ino) if os.fs.inode(ino).links == 0 => {
                [os.fs.path_of(ino), b" (deleted)".into()].concat()
            }
            Destination::File(ino) => os.fs.path_of(ino),
            Destination::Open(file) => match os.files.get(file).object {
                Object::Pipe(_) | Object::Output(..) => format!("pipe:[{}]", file.0).into(),
                Object::Inet(_) | Object::Unix(_) => format!("socket:[{}]", file.0 + 1).into(),
                Object::Terminal(..) => "/dev/ptmx".into(),
                Object::Watcher(_) => "anon_inode:inotify".into(),
                Object::Process(_) => "anon_inode:[pidfd]".into(),
                Object::Device(_) => "/dev/null".into(),
                Object::Counter { .. } => "anon_inode:[eventfd]".into(),
                Object::Timer { .. } => "anon_inode:[timerfd]".into(),
                Object::Signals(_) => "anon_inode:[signalfd]".into(),
                _ => "anon_inode:[eventpoll]".into(),
            },
        })
    }

    /// The content of this file.
    pub(crate) fn text(self, os: &mut Os) -> Option<Vec<u8>> {
        match self {
            Entry::System(path) => Some(system::text(os, path).into()),
            Entry::Network(name) => Some(network::text(os, name).into()),
            Entry::Text(id, thread, name) => process::text(os, id, thread, name),
            _ => None,
        }
    }
}
