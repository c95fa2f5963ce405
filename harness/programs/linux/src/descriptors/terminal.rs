//! Pseudo-terminals, with the editing of lines, echoes and the signals of keys.

use std::collections::VecDeque;

use libc::{ECHO, ECHOCTL, ECHOE, ICANON, ICRNL, ISIG, ONLCR, OPOST, POLLHUP, POLLIN, POLLOUT};
use nix::errno::Errno;

use crate::fs::{Device, Inode, Kind, Place};
use crate::os::Os;
use crate::readiness::{Edges, Readiness};
use crate::tasks::Id;
use crate::tasks::signals::{self, Info, Target};

/// The bytes that can wait in each direction.
const CAPACITY: usize = 1 << 16;
/// The flags of a new terminal for input, output, the line and its discipline.
const FLAGS: [u32; 4] = [0x500, 0x5, 0xbf, 0x8a3b];
/// Its discipline, and its special keys.
const KEYS: [u8; 20] = [0, 3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22, 0, 0, 0];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    /// That of `/dev/ptmx`, which plays the keyboard and the screen.
    Outer,
    /// That of `/dev/pts/N`.
    Inner,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Terminal {
    /// The bytes of `struct termios` and `struct winsize`.
    pub(crate) settings: Vec<u8>,
    pub(crate) size: [u8; 8],
    pub(crate) is_locked: bool,
    /// The session that it controls, and its group in the foreground.
    pub(crate) session: Option<(Id, Id)>,
    /// What one read of the inner side returns at most, and the line that is being typed. An empty one is the end of the input.
    typed: VecDeque<Vec<u8>>,
    line: Vec<u8>,
    shown: VecDeque<u8>,
    /// The open files of each side. `None` until the first one.
    open: [Option<u32>; 2],
    edges: Edges,
}

impl Terminal {
    pub(super) fn open(&mut self, side: Side) {
        *self.open[side as usize].get_or_insert(0) += 1;
    }

    fn is_closed(&self, side: Side) -> bool {
        self.open[side as usize] == Some(0)
    }

    fn has(&self, field: usize, flag: u32) -> bool {
        self.settings[4 * field..].first_chunk().is_some_and(|bytes| u32::from_ne_bytes(*bytes) & flag != 0)
    }

    fn is_key(&self, byte: u8, key: usize) -> bool {
        byte != 0 && self.settings[17 + key] == byte
    }

    pub(crate) fn configure(&mut self, settings: Vec<u8>) {
        self.settings = settings;
        if !self.has(3, ICANON) && !self.line.is_empty() {
            self.end_line();
        }
    }

    pub(crate) fn discard_input(&mut self) {
        self.typed.clear();
        self.line.clear();
    }

    pub(crate) fn queued(&self, side: Side) -> usize {
        if side == Side::Outer { self.shown.len() } else { self.typed.iter().map(Vec::len).sum() }
    }

    pub(super) fn readiness(&self, side: Side) -> Readiness {
        let other = if side == Side::Outer { Side::Inner } else { Side::Outer };
        Readiness::new(self.edges)
            .with(POLLIN, if side == Side::Outer { !self.shown.is_empty() } else { !self.typed.is_empty() })
            .with(POLLOUT, self.queued(other) < CAPACITY)
            .with(POLLHUP, self.is_closed(other))
            .with(POLLIN | libc::POLLERR, side == Side::Inner && self.is_closed(other))
    }

    pub(crate) fn read(&mut self, side: Side, most: usize) -> Result<Vec<u8>, Errno> {
        if side == Side::Outer {
            if self.shown.is_empty() {
                return Err(if self.is_closed(Side::Inner) { Errno::EIO } else { Errno::EAGAIN });
            }
            self.edges.writable();
            return Ok(self.shown.drain(..most.min(self.shown.len())).collect());
        }
        let (is_canonical, mut bytes) = (self.has(3, ICANON), Vec::new());
        let waits = is_canonical || self.settings[17 + libc::VMIN] > 0;
        if self.typed.is_empty() && waits && !self.is_closed(Side::Outer) {
            return Err(Errno::EAGAIN);
        }
        while let Some(first) = self.typed.front_mut() {
            bytes.extend(first.drain(..first.len().min(most - bytes.len())));
            self.typed.pop_front_if(|first| first.is_empty());
            if is_canonical || bytes.len() == most {
                break;
            }
        }
        self.edges.writable();
        Ok(bytes)
    }

    fn show(&mut self, byte: u8) {
        if byte == b'\n' && self.has(1, OPOST) && self.has(1, ONLCR) {
            self.shown.push_back(b'\r');
        }
        self.shown.push_back(byte);
        self.edges.readable();
    }

    fn end_line(&mut self) {
        self.typed.push_back(std::mem::take(&mut self.line));
        self.edges.readable();
    }

    /// Takes a key, and returns the signal that it sends.
    fn press(&mut self, key: u8) -> Option<i32> {
        let key = if key == b'\r' && self.has(0, ICRNL) { b'\n' } else { key };
        let signals =
            [(libc::VINTR, libc::SIGINT), (libc::VQUIT, libc::SIGQUIT), (libc::VSUSP, libc::SIGTSTP)];
        let signal = signals.into_iter().find(|&(name, _)| self.has(3, ISIG) && self.is_key(key, name));
        let edits = |name| self.has(3, ICANON) && self.is_key(key, name);
        let is_control = key < b' ' && !b"\n\t".contains(&key) && self.has(3, ECHOCTL);
        let mut echo = if is_control { vec![b'^', key + 64] } else { vec![key] };
        if signal.is_some() {
            self.discard_input();
        } else if edits(libc::VEOF) {
            echo.clear();
            self.end_line();
        } else if edits(libc::VERASE) || edits(libc::VKILL) {
            let count = if edits(libc::VERASE) { self.line.len().min(1) } else { self.line.len() };
            self.line.truncate(self.line.len() - count);
            echo = if self.has(3, ECHOE) { b"\x08 \x08".repeat(count) } else { echo };
        } else {
            self.line.push(key);
            if key == b'\n' || !self.has(3, ICANON) {
                self.end_line();
            }
        }
        if self.has(3, ECHO) {
            echo.into_iter().for_each(|byte| self.show(byte));
        }
        signal.map(|(_, signal)| signal)
    }
}

/// Creates a terminal with its file in `/dev/pts`.
pub(crate) fn create(os: &mut Os) -> usize {
    let settings = [FLAGS.map(u32::to_ne_bytes).as_flattened(), &KEYS].concat();
    let index = os.files.terminals.insert(Terminal { settings, is_locked: true, ..Terminal::default() });
    let inode = Inode::new(Kind::Device(Device::Terminal(index)), Place::Memory, 0o620, os.fs.now);
    let ino = os.fs.add_anonymous(inode.owned_by(os.fs.actor.owners()));
    os.fs.attach(crate::fs::TERMINALS, index.to_string().as_bytes(), ino);
    index
}

pub(crate) fn write(os: &mut Os, index: usize, side: Side, bytes: &[u8]) -> Result<usize, Errno> {
    let terminal = &mut os.files.terminals[index];
    let waiting = terminal.queued(if side == Side::Outer { Side::Inner } else { Side::Outer });
    let taken = &bytes[..bytes.len().min(CAPACITY.saturating_sub(waiting))];
    match side {
        Side::Inner if terminal.is_closed(Side::Outer) => return Err(Errno::EIO),
        _ if taken.is_empty() && !bytes.is_empty() => return Err(Errno::EAGAIN),
        Side::Inner => taken.iter().for_each(|&byte| terminal.show(byte)),
        Side::Outer => {
            let sent: Vec<i32> = taken.iter().filter_map(|&key| terminal.press(key)).collect();
            sent.into_iter().for_each(|signal| signal_foreground(os, index, signal));
        }
    }
    Ok(taken.len())
}

pub(crate) fn signal_foreground(os: &mut Os, index: usize, signal: i32) {
    let Some((_, group)) = os.files.terminals.get(index).and_then(|terminal| terminal.session) else {
        return;
    };
    for (id, _) in os.tasks.families().filter(|(_, family)| family.group == group).collect::<Vec<_>>() {
        signals::send(os, Target::Process(id), Info { signal, code: libc::SI_KERNEL, ..Info::default() });
    }
}

pub(super) fn close(os: &mut Os, index: usize, side: Side) {
    let terminal = &mut os.files.terminals[index];
    terminal.open[side as usize] = terminal.open[side as usize].map(|count| count - 1);
    terminal.edges.both();
    if !terminal.is_closed(Side::Outer) {
        return;
    }
    let session = terminal.session.take();
    if terminal.open[Side::Inner as usize].is_none_or(|count| count == 0) {
        os.files.terminals.remove(index);
    }
    os.fs.remove_built_in(crate::fs::TERMINALS, index.to_string().as_bytes());
    if let Some((leader, _)) = session {
        signals::send(
            os,
            Target::Process(leader),
            Info { signal: libc::SIGHUP, code: libc::SI_KERNEL, ..Info::default() },
        );
    }
}
