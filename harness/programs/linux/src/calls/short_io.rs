//! Short reads and writes, and interrupted waits. They happen only where Linux can do the same to a program:
//!
//! - The bytes of a TCP connection can arrive in any pieces, and its buffer can be full at any time. The rest follows with a new edge.
//! - Stopping and continuing a process interrupts `epoll_wait` and the calls of sockets that have a timeout. A write that waits for space
//!   returns what it has written.
//! - A signal with a handler interrupts `poll` and `select`. If the handler lacks `SA_RESTART`, it also interrupts reads and writes.

use stormglass_core::random::Ratio;

use super::Wait;
use super::call::{Call, OnSignal};
use crate::descriptors::{FileId, Object};
use crate::tasks::signals;

/// The shares of calls that are disturbed.
#[derive(Clone, Debug, Default)]
pub(crate) struct ShortIo {
    pub(crate) short: Ratio,
    pub(crate) interrupted: Ratio,
    /// How many calls were disturbed since the owner of the machine last asked.
    pub(crate) calls: u64,
}

impl Call<'_> {
    /// How many of `len` bytes a transfer gets, if it is short. Half of the short ones get very few, which splits headers.
    pub(super) fn shortened(&mut self, len: usize) -> Option<usize> {
        let os = &mut *self.os;
        if os.short_io.short.is_zero() || len < 2 || !os.draws.chance(os.short_io.short) {
            return None;
        }
        os.short_io.calls += 1;
        let most = if os.draws.below(2) == 0 { 4 } else { u64::MAX };
        Some(os.draws.between(1, most.min(len as u64 - 1)) as usize)
    }

    /// How many of `len` bytes a write gives to this file.
    pub(super) fn shortened_write(&mut self, id: FileId, len: usize) -> usize {
        let &Object::Inet(socket) = &self.open(id).object else { return len };
        let Some(short) = (!self.os.network.has_datagrams(socket)).then(|| self.shortened(len)).flatten()
        else {
            return len;
        };
        self.os.network.edges_mut(socket).writable();
        short
    }

    /// Whether a call that is about to wait fails with `EINTR` instead.
    pub(super) fn is_interrupted_by_chance(&mut self, wait: &Wait, on_signal: OnSignal) -> bool {
        if self.os.short_io.interrupted.is_zero() || self.progress.is_repeated || self.progress.done > 0 {
            return false;
        }
        // Only the return from a real handler would restore the mask that the call has replaced.
        let is_possible = self.own_thread().signals.saved_mask.is_none()
            && match (wait, on_signal) {
                (Wait::File(..) | Wait::Edge(..), OnSignal::Fails) => true,
                (Wait::File(..) | Wait::Edge(..) | Wait::Descriptors(_), _) => {
                    signals::can_interrupt(&self.os.tasks, self.thread, on_signal == OnSignal::Restarts)
                }
                _ => false,
            };
        let is_interrupted = is_possible && self.os.draws.chance(self.os.short_io.interrupted);
        self.os.short_io.calls += u64::from(is_interrupted);
        is_interrupted
    }
}
