//! Open files, and the numbers by which processes know them.

pub(crate) mod epoll;
mod pipe;
mod table;
pub(crate) mod terminal;
pub(crate) mod unix;

use libc::{POLLIN, POLLOUT};
use slab::Slab;
use stormglass_core::sorted::SortedMap;

pub(crate) use pipe::Pipe;
pub(crate) use table::Table;

use crate::calls::{AsyncIo, Segment, Semaphores};
use crate::clock::{Alarm, Base, Nanos};
use crate::fs::{Device, Ino, Owner};
use crate::interface::{Job, Stream};
use crate::net::Socket;
use crate::os::Os;
use crate::readiness::{Edges, Readiness};
use crate::tasks::{Id, signals};

/// An open file description. It is valid while something holds it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FileId(pub(crate) usize);

#[derive(Clone, Debug, Default)]
pub(crate) struct Files {
    open: Slab<OpenFile>,
    pub(crate) pipes: Slab<Pipe>,
    /// The pipe of each FIFO that is open.
    pub(crate) fifos: SortedMap<Ino, usize>,
    pub(crate) unix: unix::Sockets,
    pub(crate) terminals: Slab<terminal::Terminal>,
    pub(crate) segments: Vec<Segment>,
    pub(crate) semaphores: Semaphores,
    pub(crate) async_io: AsyncIo,
    /// The open timers and epoll instances.
    timers: Vec<FileId>,
    epolls: Vec<FileId>,
    /// Counts what can end waits for which there is no event of `poll`: a FIFO was opened, or a queue has become shorter.
    pub(crate) changes: u64,
}

#[derive(Clone, Debug)]
pub(crate) struct OpenFile {
    pub(crate) object: Object,
    /// The flags of `F_GETFL`.
    pub(crate) flags: i32,
    /// The file in the tree, which this one holds.
    pub(crate) inode: Option<Ino>,
    /// The failed syncs of that file that it has reported, or that were known when it was opened.
    pub(crate) seen_failures: u64,
    pub(crate) is_log: bool,
    pub(crate) has_assertions: bool,
    /// Whether it has replaced the content of the file.
    pub(crate) has_truncated: bool,
    pub(crate) holders: u32,
}

#[derive(Clone, Debug)]
pub(crate) enum Object {
    File {
        offset: u64,
    },
    /// The entries are those at the first reading: name, number and type.
    Folder {
        offset: u64,
        entries: Vec<(Vec<u8>, Ino, u32)>,
    },
    /// A file that was opened with `O_PATH`.
    Path,
    Device(Device),
    Output(Job, Stream),
    Pipe(usize),
    /// An eventfd.
    Counter {
        value: u64,
        is_semaphore: bool,
        edges: Edges,
    },
    /// A timerfd.
    Timer {
        base: Base,
        alarm: Alarm,
        expirations: u64,
        /// Whether a jump of the wall clock cancels it, and whether that has happened.
        watches_clock: Option<bool>,
        edges: Edges,
    },
    /// A signalfd.
    Signals(signals::Set),
    Epoll(epoll::Epoll),
    /// An instance of inotify.
    Watcher(usize),
    /// A pidfd.
    Process(Id),
    Terminal(usize, terminal::Side),
    Inet(Socket),
    Unix(unix::SocketId),
}

impl OpenFile {
    pub(crate) const fn can_read(&self) -> bool {
        self.flags & libc::O_ACCMODE != libc::O_WRONLY && self.flags & libc::O_PATH == 0
    }

    pub(crate) const fn can_write(&self) -> bool {
        self.flags & libc::O_ACCMODE != libc::O_RDONLY
    }

    pub(crate) const fn blocks(&self) -> bool {
        self.flags & libc::O_NONBLOCK == 0
    }
}

impl Files {
    /// Opens a file that the caller holds. The caller has held the inode for it.
    pub(crate) fn open(&mut self, object: Object, flags: i32, inode: Option<Ino>) -> FileId {
        let id = FileId(self.open.vacant_key());
        let file = OpenFile {
            object,
            flags,
            inode,
            seen_failures: 0,
            is_log: false,
            has_assertions: false,
            has_truncated: false,
            holders: 1,
        };
        match file.object {
            Object::Pipe(pipe) => self.pipes[pipe].open(file.can_read(), file.can_write()),
            Object::Timer { .. } => self.timers.push(id),
            Object::Epoll(_) => self.epolls.push(id),
            Object::Terminal(terminal, side) => self.terminals[terminal].open(side),
            _ => {}
        }
        self.open.insert(file);
        id
    }

    /// The reading and the writing end of a new pipe.
    pub(crate) fn open_pipe(&mut self, flags: i32) -> [FileId; 2] {
        let pipe = self.pipes.insert(Pipe::default());
        [libc::O_RDONLY, libc::O_WRONLY].map(|access| self.open(Object::Pipe(pipe), access | flags, None))
    }

    pub(crate) fn count(&self) -> usize {
        self.open.len()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (FileId, &OpenFile)> {
        self.open.iter().map(|(index, file)| (FileId(index), file))
    }

    /// The wall clock has jumped.
    pub(crate) fn cancel_timers(&mut self) {
        for id in &self.timers {
            if let Object::Timer { watches_clock: Some(has_jumped), edges, .. } = &mut self.open[id.0].object
            {
                *has_jumped = true;
                edges.readable();
            }
        }
    }

    pub(crate) fn get(&self, id: FileId) -> &OpenFile {
        &self.open[id.0]
    }

    pub(crate) fn get_mut(&mut self, id: FileId) -> &mut OpenFile {
        &mut self.open[id.0]
    }

    pub(crate) fn pipe_of(&mut self, id: FileId) -> &mut Pipe {
        match self.open[id.0].object {
            Object::Pipe(pipe) => &mut self.pipes[pipe],
            ref other => unreachable!("{other:?} is no pipe"),
        }
    }

    pub(crate) fn hold(&mut self, id: FileId) -> FileId {
        self.open[id.0].holders += 1;
        id
    }
}

/// A process closes one of its descriptors. That releases all its POSIX locks of the file.
pub(crate) fn close(os: &mut Os, process: Id, id: FileId) {
    if let Some(inode) = os.files.get(id).inode {
        os.fs.locks.release_all(inode, Owner::Process(process));
    }
    release(os, id);
}

/// One holder less has the file. It is closed with the last one.
pub(crate) fn release(os: &mut Os, id: FileId) {
    let files = &mut os.files;
    files.get_mut(id).holders -= 1;
    if files.get(id).holders > 0 {
        return;
    }
    let file = files.open.remove(id.0);
    files.timers.retain(|&other| other != id);
    files.epolls.retain(|&other| other != id);
    for &epoll in &files.epolls {
        if let Object::Epoll(epoll) = &mut files.open[epoll.0].object {
            epoll.forget(id);
        }
    }
    files.changes += 1;
    os.activity += 1;
    match file.object {
        Object::Pipe(pipe) if files.pipes[pipe].close(file.can_read(), file.can_write()) => {
            files.pipes.remove(pipe);
            files.fifos.retain(|_, other| *other != pipe);
        }
        Object::Inet(socket) => {
            crate::requests::note_close(os, socket);
            os.network.close(socket);
        }
        Object::Unix(socket) => unix::close(os, socket),
        Object::Watcher(instance) => os.fs.watches.close(instance),
        Object::Terminal(index, side) => terminal::close(os, index, side),
        _ => {}
    }
    if let Some(inode) = file.inode {
        if file.has_truncated && os.config.host.orders_replacements {
            os.fs.mark_rewritten(inode);
        }
        if !matches!(file.object, Object::Path) {
            os.fs.announce(
                inode,
                if file.can_write() { libc::IN_CLOSE_WRITE } else { libc::IN_CLOSE_NOWRITE },
            );
        }
        os.fs.locks.release_all(inode, Owner::File(id));
        os.fs.locks.release_all(inode, Owner::WholeFile(id));
        os.fs.release(inode);
    }
}

/// The events that a file has for a thread.
pub(crate) fn readiness(os: &Os, thread: Id, id: FileId) -> Readiness {
    let file = os.files.get(id);
    match &file.object {
        Object::Inet(socket) => os.network.readiness(*socket),
        Object::Unix(socket) => os.files.unix.readiness(*socket),
        Object::Pipe(pipe) => os.files.pipes[*pipe].readiness(file.can_read(), file.can_write()),
        Object::Epoll(epoll) => epoll.readiness(os, thread),
        Object::Counter { value, edges, .. } => {
            Readiness::new(*edges).with(POLLIN, *value > 0).with(POLLOUT, *value < u64::MAX - 1)
        }
        Object::Timer { expirations, watches_clock, edges, .. } => {
            Readiness::new(*edges).with(POLLIN, *expirations > 0 || *watches_clock == Some(true))
        }
        Object::Watcher(instance) => os.fs.watches.readiness(*instance),
        Object::Process(id) => {
            let has_ended = !os.tasks.processes.contains_key(id);
            Readiness::new(Edges { reads: has_ended.into(), writes: 0 }).with(POLLIN, has_ended)
        }
        Object::Terminal(index, side) => os.files.terminals[*index].readiness(*side),
        Object::Signals(set) => {
            let edges = Edges { reads: os.tasks.signals_sent, writes: 0 };
            Readiness::new(edges).with(POLLIN, signals::pending(&os.tasks, thread) & set != 0)
        }
        Object::Output(..) => Readiness::default().with(POLLOUT, true),
        Object::File { .. } | Object::Folder { .. } | Object::Path | Object::Device(_) => {
            Readiness::default().with(POLLIN | POLLOUT, true)
        }
    }
}

/// Counts the expirations of timer files. Returns the time until the next one that makes a file readable.
pub(crate) fn fire_timers(os: &mut Os) -> Option<Nanos> {
    let mut next = None::<Nanos>;
    for id in &os.files.timers {
        if let Object::Timer { alarm, expirations, edges, .. } = &mut os.files.open[id.0].object {
            let new = alarm.expire(&os.clock);
            (*expirations, edges.reads) = (*expirations + new, edges.reads + new);
            os.activity += new;
            let wakes = alarm.next.filter(|_| *expirations == 0);
            next = next.into_iter().chain(wakes.map(|at| os.clock.until(at))).min();
        }
    }
    next
}
