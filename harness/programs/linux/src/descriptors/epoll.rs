//! Instances of epoll.

use nix::errno::Errno;

use super::{FileId, Object};
use crate::os::Os;
use crate::readiness::{Edges, Readiness};
use crate::tasks::Id;

const EDGE_TRIGGERED: u32 = libc::EPOLLET as u32;
const ONE_SHOT: u32 = libc::EPOLLONESHOT as u32;

#[derive(Clone, Debug, Default)]
pub(crate) struct Epoll {
    /// A watch moves to the end when it is reported, so that all get their turn.
    watches: Vec<Watch>,
}

#[derive(Clone, Copy, Debug)]
struct Watch {
    file: FileId,
    descriptor: i32,
    /// `None` after a report of a one-shot watch.
    events: Option<u32>,
    data: u64,
    /// The edges at the last look. `None` if the watch has changed since.
    seen: Option<Edges>,
}

impl Watch {
    /// The events to report.
    fn fired(&self, readiness: Readiness) -> u32 {
        let Some(wanted) = self.events else { return 0 };
        let events = readiness.of(wanted as i16);
        let is_new = self.seen.is_none_or(|seen| {
            let concerns_writers =
                wanted as i16 & libc::POLLOUT != 0 || events & (libc::POLLERR | libc::POLLHUP) != 0;
            let concerns_readers = wanted as i16 & !libc::POLLOUT != 0;
            concerns_readers && seen.reads != readiness.edges.reads
                || concerns_writers && seen.writes != readiness.edges.writes
        });
        if wanted & EDGE_TRIGGERED == 0 || is_new { u32::from(events as u16) } else { 0 }
    }
}

impl Epoll {
    /// Adds, changes or removes a watch.
    pub(crate) fn control(
        &mut self,
        operation: i32,
        (file, descriptor): (FileId, i32),
        (events, data): (u32, u64),
    ) -> Result<(), Errno> {
        let known =
            self.watches.iter().position(|watch| (watch.file, watch.descriptor) == (file, descriptor));
        let watch = Watch { file, descriptor, events: Some(events), data, seen: None };
        match (operation, known) {
            (libc::EPOLL_CTL_MOD, _) if events & libc::EPOLLEXCLUSIVE as u32 != 0 => {
                return Err(Errno::EINVAL);
            }
            (libc::EPOLL_CTL_ADD, None) => self.watches.push(watch),
            (libc::EPOLL_CTL_ADD, Some(_)) => return Err(Errno::EEXIST),
            (libc::EPOLL_CTL_MOD, Some(index)) => self.watches[index] = watch,
            (libc::EPOLL_CTL_DEL, Some(index)) => drop(self.watches.remove(index)),
            (libc::EPOLL_CTL_MOD | libc::EPOLL_CTL_DEL, None) => return Err(Errno::ENOENT),
            _ => return Err(Errno::EINVAL),
        }
        Ok(())
    }

    pub(super) fn forget(&mut self, file: FileId) {
        self.watches.retain(|watch| watch.file != file);
    }

    /// Whether a wait would return. This is faster than its readiness.
    pub(crate) fn has_fired(&self, os: &Os, thread: Id) -> bool {
        self.watches.iter().rev().any(|watch| watch.fired(super::readiness(os, thread, watch.file)) != 0)
    }

    pub(super) fn readiness(&self, os: &Os, thread: Id) -> Readiness {
        let (mut edges, mut has_fired) = (Edges::default(), false);
        for watch in &self.watches {
            let readiness = super::readiness(os, thread, watch.file);
            has_fired |= watch.fired(readiness) != 0;
            edges.reads += readiness.edges.reads + readiness.edges.writes + 1;
        }
        Readiness::new(edges).with(libc::POLLIN, has_fired)
    }
}

/// Whether `inner` is the file `outer`, or is watched by it through any number of instances.
pub(crate) fn reaches(os: &Os, outer: FileId, inner: FileId) -> bool {
    let watches = |epoll: &Epoll| epoll.watches.iter().any(|watch| reaches(os, watch.file, inner));
    outer == inner || matches!(&os.files.get(outer).object, Object::Epoll(epoll) if watches(epoll))
}

/// Takes at most `most` events of an instance, each with the data of its watch.
pub(crate) fn take_events(
    os: &mut Os,
    thread: Id,
    id: FileId,
    most: usize,
) -> Result<Vec<(u32, u64)>, Errno> {
    let Object::Epoll(epoll) = &mut os.files.get_mut(id).object else { return Err(Errno::EINVAL) };
    let mut watches = std::mem::take(&mut epoll.watches);
    let (mut events, mut reported) = (Vec::new(), Vec::new());
    watches.retain_mut(|watch| {
        if events.len() == most {
            return true;
        }
        let readiness = super::readiness(os, thread, watch.file);
        let fired = watch.fired(readiness);
        watch.seen = Some(readiness.edges);
        if fired != 0 {
            events.push((fired, watch.data));
            reported.push(Watch { events: watch.events.filter(|wanted| wanted & ONE_SHOT == 0), ..*watch });
        }
        fired == 0
    });
    watches.append(&mut reported);
    os.files.get_mut(id).object = Object::Epoll(Epoll { watches });
    Ok(events)
}
