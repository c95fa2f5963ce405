//! The instances of inotify, and the events that changes of files queue in them.

use std::collections::VecDeque;

use nix::errno::Errno;
use slab::Slab;
use stormglass_core::sorted::SortedMap;

use super::{FileSystem, Ino};
use crate::readiness::{Edges, Readiness};

/// `max_queued_events`.
const LONGEST_QUEUE: usize = 16_384;
/// The size of `struct inotify_event`, to a multiple of which names are padded.
const HEADER: usize = 16;

#[derive(Clone, Debug, Default)]
pub(crate) struct Watches {
    instances: Slab<Instance>,
    /// The number of renames, which connects their two events.
    renames: u32,
}

#[derive(Clone, Debug, Default)]
struct Instance {
    /// The number and the mask of the watch of each file.
    watches: SortedMap<Ino, (i32, u32)>,
    count: i32,
    queue: VecDeque<Vec<u8>>,
    edges: Edges,
}

impl Instance {
    fn push(&mut self, watch: i32, event: u32, cookie: u32, name: &[u8]) {
        let (watch, event, cookie, name) = match self.queue.len() < LONGEST_QUEUE {
            true => (watch, event, cookie, name),
            false => (-1, libc::IN_Q_OVERFLOW, 0, &[][..]),
        };
        let len = if name.is_empty() { 0 } else { (name.len() + 1).next_multiple_of(HEADER) };
        let mut bytes =
            [[watch as u32, event, cookie, len as u32].map(u32::to_ne_bytes).as_flattened(), name].concat();
        bytes.resize(HEADER + len, 0);
        if self.queue.back() != Some(&bytes) {
            self.queue.push_back(bytes);
            self.edges.readable();
        }
    }

    fn remove(&mut self, ino: Ino) {
        if let Some((watch, _)) = self.watches.remove(&ino) {
            self.push(watch, libc::IN_IGNORED, 0, &[]);
        }
    }
}

impl Watches {
    pub(crate) fn open(&mut self) -> usize {
        self.instances.insert(Instance::default())
    }

    pub(crate) fn close(&mut self, instance: usize) {
        self.instances.remove(instance);
    }

    /// Adds or changes a watch, and returns its number.
    pub(crate) fn add(&mut self, instance: usize, ino: Ino, mask: u32) -> Result<i32, Errno> {
        let Instance { watches, count, .. } = &mut self.instances[instance];
        if mask & libc::IN_MASK_CREATE != 0 && watches.contains_key(&ino) {
            return Err(Errno::EEXIST);
        }
        let (watch, old) = watches.entry(ino).or_insert_with(|| {
            *count += 1;
            (*count, 0)
        });
        *old = if mask & libc::IN_MASK_ADD == 0 { mask } else { mask | *old };
        Ok(*watch)
    }

    pub(crate) fn remove(&mut self, instance: usize, watch: i32) -> Result<(), Errno> {
        let instance = &mut self.instances[instance];
        let (&ino, _) = instance.watches.iter().find(|(_, it)| it.0 == watch).ok_or(Errno::EINVAL)?;
        instance.remove(ino);
        Ok(())
    }

    /// Takes the whole events that fit into `most` bytes.
    pub(crate) fn read(&mut self, instance: usize, most: usize) -> Result<Vec<u8>, Errno> {
        let (queue, mut bytes) = (&mut self.instances[instance].queue, Vec::new());
        queue.front().ok_or(Errno::EAGAIN)?;
        while let Some(event) = queue.pop_front_if(|event| bytes.len() + event.len() <= most) {
            bytes.extend(event);
        }
        if bytes.is_empty() { Err(Errno::EINVAL) } else { Ok(bytes) }
    }

    pub(crate) fn queued(&self, instance: usize) -> usize {
        self.instances[instance].queue.iter().map(Vec::len).sum()
    }

    pub(crate) fn readiness(&self, instance: usize) -> Readiness {
        let instance = &self.instances[instance];
        Readiness::new(instance.edges).with(libc::POLLIN, !instance.queue.is_empty())
    }

    /// The file is gone.
    pub(super) fn forget(&mut self, ino: Ino) {
        self.fire(ino, libc::IN_DELETE_SELF, 0, &[]);
        self.instances.iter_mut().for_each(|(_, instance)| instance.remove(ino));
    }

    pub(super) const fn next_cookie(&mut self) -> u32 {
        self.renames += 1;
        self.renames
    }

    /// Queues an event of a file, or of a name in it.
    pub(super) fn fire(&mut self, ino: Ino, event: u32, cookie: u32, name: &[u8]) {
        for (_, instance) in &mut self.instances {
            let Some(&(watch, mask)) = instance.watches.get(&ino) else { continue };
            if mask & event & libc::IN_ALL_EVENTS != 0 {
                instance.push(watch, event, cookie, name);
                if mask & libc::IN_ONESHOT != 0 {
                    instance.remove(ino);
                }
            }
        }
    }
}

impl FileSystem {
    /// Tells those that watch a file, or the folder in which it last got a name.
    pub(crate) fn announce(&mut self, ino: Ino, event: u32) {
        if self.watches.instances.is_empty() {
            return;
        }
        let (event, inode) = (self.of_kind(ino, event), self.inodes.get(ino));
        if let Some(inode) = inode.filter(|inode| inode.links > 0 && ino != super::ROOT) {
            self.watches.fire(inode.parent, event, 0, &inode.name);
        }
        self.watches.fire(ino, event, 0, &[]);
    }

    /// Adds the flag for folders to an event of a file.
    pub(super) fn of_kind(&self, ino: Ino, event: u32) -> u32 {
        if self.inode(ino).is_folder() { event | libc::IN_ISDIR } else { event }
    }
}
