//! Unix sockets: streams, datagrams and sequenced packets between the processes of one machine.

pub(crate) mod channel;

use std::collections::{BTreeMap, VecDeque};

use nix::errno::Errno;
use stormglass_core::sorted::SortedMap;

use super::FileId;
use crate::fs::Ino;
use crate::net::Options;
use crate::os::Os;
use crate::readiness::{Edges, Readiness};

/// The bytes that can wait in a socket.
const CAPACITY: usize = 212_992;
/// What a message takes in addition to its bytes.
const OVERHEAD: usize = 768;

/// Ids are never used again, so a socket can keep that of a closed peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SocketId(u64);

/// Where a socket can be found.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Binding {
    File(Ino),
    Abstract(Vec<u8>),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Sockets {
    all: BTreeMap<SocketId, Socket>,
    pub(crate) bound: SortedMap<Binding, SocketId>,
    /// The socket of `/dev/log`.
    pub(crate) log: Option<SocketId>,
    channel: Option<channel::Channel>,
    count: u64,
    /// The files of messages that were dropped. The next socket that closes releases them.
    discarded: Vec<FileId>,
}

/// Other sockets whose datagrams stay on the machine are Unix sockets here.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Purpose {
    #[default]
    Unix,
    /// It has these groups of multicast.
    Netlink(u32),
    /// A socket of `AF_PACKET`, which can only send ARP.
    Frames,
    /// It is bound to `/dev/log`, and no program has it.
    Log,
}

/// A process, with its user and its group.
pub(crate) type Identity = [i32; 3];

#[derive(Clone, Debug, Default)]
pub(crate) struct Socket {
    /// `SOCK_STREAM`, `SOCK_DGRAM` or `SOCK_SEQPACKET`.
    pub(crate) kind: i32,
    pub(crate) purpose: Purpose,
    /// The bytes of `sun_path`.
    pub(crate) name: Vec<u8>,
    pub(crate) peer: Option<Peer>,
    /// The connections that wait for `accept`, and how many may.
    pub(crate) listening: Option<(VecDeque<SocketId>, usize)>,
    pub(crate) options: Options,
    pub(crate) error: Option<Errno>,
    pub(crate) owner: Identity,
    queue: VecDeque<Message>,
    used: usize,
    /// Whether it reads no more, and whether it writes no more.
    shut: [bool; 2],
    edges: Edges,
}

#[derive(Clone, Debug)]
pub(crate) struct Peer {
    id: SocketId,
    pub(crate) name: Vec<u8>,
    pub(crate) owner: Identity,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Message {
    pub(crate) bytes: Vec<u8>,
    /// The files that it carries. The message holds them.
    pub(crate) files: Vec<FileId>,
    pub(crate) sender: Vec<u8>,
    pub(crate) author: Identity,
}

impl Sockets {
    pub(crate) fn open(&mut self, kind: i32, owner: Identity) -> SocketId {
        self.count += 1;
        self.all.insert(SocketId(self.count), Socket { kind, owner, ..Socket::default() });
        SocketId(self.count)
    }

    pub(crate) fn get(&mut self, id: SocketId) -> &mut Socket {
        self.all.get_mut(&id).expect("an open file holds the socket")
    }

    /// The sockets of netlink that have one of these groups.
    pub(crate) fn members(&self, groups: u32) -> Vec<SocketId> {
        let members = self
            .all
            .iter()
            .filter(|(_, it)| matches!(it.purpose, Purpose::Netlink(own) if own & groups != 0));
        members.map(|(&id, _)| id).collect()
    }

    /// Makes `to` the peer of `from`.
    pub(crate) fn point(&mut self, from: SocketId, to: SocketId) {
        let Socket { name, owner, .. } = self.get(to);
        let peer = Peer { id: to, name: name.clone(), owner: *owner };
        self.get(from).peer = Some(peer);
    }

    pub(crate) fn connect(&mut self, id: SocketId, to: SocketId) -> Result<(), Errno> {
        let (socket, listener) = (&self.all[&id], &self.all[&to]);
        match &listener.listening {
            _ if socket.kind != listener.kind => return Err(Errno::EPROTOTYPE),
            _ if socket.kind == libc::SOCK_DGRAM => self.point(id, to),
            None => return Err(Errno::ECONNREFUSED),
            Some(_) if listener.shut[0] => return Err(Errno::ECONNREFUSED),
            Some((queue, backlog)) if queue.len() > *backlog => return Err(Errno::EAGAIN),
            Some(_) if socket.peer.is_some() => return Err(Errno::EISCONN),
            Some(_) if socket.listening.is_some() => return Err(Errno::EINVAL),
            Some(_) => {
                let name = listener.name.clone();
                let accepted = self.open(listener.kind, listener.owner);
                self.get(accepted).name = name;
                self.point(id, accepted);
                self.point(accepted, id);
                let listener = self.get(to);
                listener.listening.iter_mut().for_each(|(queue, _)| queue.push_back(accepted));
                listener.edges.readable();
            }
        }
        Ok(())
    }

    pub(crate) fn shut_down(&mut self, id: SocketId, reading: bool, writing: bool) {
        let socket = self.get(id);
        socket.shut = [socket.shut[0] | reading, socket.shut[1] | writing];
        socket.edges.both();
        let peer = socket.peer.as_ref().filter(|_| socket.kind != libc::SOCK_DGRAM).map(|peer| peer.id);
        if let Some(peer) = peer.and_then(|peer| self.all.get_mut(&peer)) {
            peer.shut = [peer.shut[0] | writing, peer.shut[1] | reading];
            peer.edges.both();
        }
    }

    /// Sends to `to`, or to the peer. A stream may take only a part. After a success, the message holds the files.
    pub(crate) fn send(
        &mut self,
        id: SocketId,
        to: Option<SocketId>,
        bytes: &[u8],
        (files, author): (&[FileId], Identity),
    ) -> Result<usize, Errno> {
        let socket = self.get(id);
        let (kind, sender) = (socket.kind, socket.name.clone());
        let to = to.or(socket.peer.as_ref().map(|peer| peer.id)).ok_or(Errno::ENOTCONN)?;
        socket.error.take_if(|_| kind != libc::SOCK_STREAM).map_or(Ok(()), Err)?;
        if socket.shut[1] {
            return Err(Errno::EPIPE);
        }
        let Some(receiver) = self.all.get_mut(&to) else {
            // The socket loses its peer, and the messages that it has not read.
            let socket = self.all.get_mut(&id).expect("the socket has sent");
            self.discarded.extend(socket.queue.drain(..).flat_map(|message| message.files));
            (socket.peer, socket.used) = (None, 0);
            return Err(Errno::ECONNREFUSED);
        };
        let space = CAPACITY.saturating_sub(receiver.used);
        let len = match kind {
            _ if kind != receiver.kind => return Err(Errno::EPROTOTYPE),
            _ if receiver.peer.as_ref().is_some_and(|peer| peer.id != id) => return Err(Errno::EPERM),
            _ if receiver.shut[0] => return Err(Errno::EPIPE),
            libc::SOCK_STREAM if bytes.is_empty() => return Ok(0),
            libc::SOCK_DGRAM | libc::SOCK_SEQPACKET if bytes.len() > CAPACITY => return Err(Errno::EMSGSIZE),
            _ if space == 0 => return Err(Errno::EAGAIN),
            libc::SOCK_STREAM => bytes.len().min(space),
            _ => bytes.len(),
        };
        receiver.used += len + OVERHEAD;
        receiver.queue.push_back(Message {
            bytes: bytes[..len].to_vec(),
            files: files.to_vec(),
            sender,
            author,
        });
        receiver.edges.readable();
        Ok(len)
    }

    /// The next whole message, or at most `most` bytes of a stream. With `keeps` they stay in the queue, and bring no files.
    pub(crate) fn receive(&mut self, id: SocketId, most: usize, keeps: bool) -> Result<Message, Errno> {
        let socket = self.get(id);
        // Only a stream returns its bytes before its error.
        socket.error.take_if(|_| socket.kind != libc::SOCK_STREAM).map_or(Ok(()), Err)?;
        let Some(first) = socket.queue.front() else {
            return match socket.error.take() {
                Some(error) => Err(error),
                None if socket.kind == libc::SOCK_STREAM && socket.peer.is_none() => Err(Errno::EINVAL),
                None if socket.kind == libc::SOCK_SEQPACKET && socket.peer.is_none() => Err(Errno::ENOTCONN),
                None if socket.shut[0] && socket.kind != libc::SOCK_DGRAM => Ok(Message::default()),
                None => Err(Errno::EAGAIN),
            };
        };
        let mut received =
            Message { sender: first.sender.clone(), author: first.author, ..Message::default() };
        let most = if socket.kind == libc::SOCK_STREAM { most } else { usize::MAX };
        let mut index = 0;
        while let Some(message) = socket.queue.get_mut(index) {
            let len = message.bytes.len().min(most - received.bytes.len());
            received.bytes.extend(&message.bytes[..len]);
            let is_last =
                !message.files.is_empty() || socket.kind != libc::SOCK_STREAM || received.bytes.len() == most;
            if keeps {
                index += 1;
            } else {
                received.files.append(&mut message.files);
                message.bytes.drain(..len);
                let overhead =
                    socket.queue.pop_front_if(|message| message.bytes.is_empty()).map_or(0, |_| OVERHEAD);
                socket.used -= len + overhead;
            }
            if is_last {
                break;
            }
        }
        let peer = socket.peer.as_ref().filter(|_| !keeps).map(|peer| peer.id);
        if let Some(peer) = peer.and_then(|peer| self.all.get_mut(&peer)) {
            peer.edges.writable();
        }
        Ok(received)
    }

    /// The bytes that one read can return.
    pub(crate) fn queued(&self, id: SocketId) -> usize {
        let socket = &self.all[&id];
        let messages = if socket.kind == libc::SOCK_DGRAM { 1 } else { usize::MAX };
        socket.queue.iter().take(messages).map(|message| message.bytes.len()).sum()
    }

    pub(super) fn readiness(&self, id: SocketId) -> Readiness {
        let socket = &self.all[&id];
        let readiness = Readiness::new(socket.edges)
            .with(libc::POLLIN | libc::POLLRDHUP, socket.shut[0])
            .with(libc::POLLHUP, socket.shut == [true; 2]);
        if let Some((queue, _)) = &socket.listening {
            return readiness.with(libc::POLLIN, !queue.is_empty());
        }
        let peer = socket.peer.as_ref().and_then(|peer| self.all.get(&peer.id));
        let is_unconnected = socket.peer.is_none() && socket.kind != libc::SOCK_DGRAM;
        readiness
            .with(libc::POLLIN, !socket.queue.is_empty())
            .with(libc::POLLOUT, peer.is_none_or(|peer| peer.used <= CAPACITY / 4))
            .with(libc::POLLHUP, is_unconnected)
            .with(libc::POLLERR, socket.error.is_some())
    }
}

pub(super) fn close(os: &mut Os, id: SocketId) {
    let sockets = &mut os.files.unix;
    sockets.shut_down(id, true, true);
    let Some(socket) = sockets.all.remove(&id) else { return };
    let loses_data = socket.kind != libc::SOCK_DGRAM && !socket.queue.is_empty();
    if let Some(peer) = socket.peer.filter(|_| loses_data).and_then(|peer| sockets.all.get_mut(&peer.id)) {
        peer.error = Some(Errno::ECONNRESET);
    }
    for (binding, _) in sockets.bound.take_if(|_, bound| *bound == id) {
        if let Binding::File(ino) = binding {
            os.fs.release(ino);
        }
    }
    for waiting in socket.listening.into_iter().flat_map(|(queue, _)| queue) {
        // An unread message makes the peer see a reset.
        os.files.unix.get(waiting).queue.push_back(Message::default());
        close(os, waiting);
    }
    let discarded = std::mem::take(&mut os.files.unix.discarded);
    for file in socket.queue.into_iter().flat_map(|message| message.files).chain(discarded) {
        super::release(os, file);
    }
}
