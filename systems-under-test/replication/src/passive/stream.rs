//! The primary sends its log to the backups.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_kit::{Embeds, StateMachine};

use super::Passive;
use super::message::Message;
use super::replica::{Replica, RoleState};
use super::types::{Lsn, Position};
use crate::common::Stream;

impl<M: StateMachine> Replica<M> {
    /// Sends new entries to every backup without entries in flight.
    pub(super) fn send_new_entries<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let last = self.files.log.last_index();
        self.send_where(|stream| stream.is_due(last), cx);
    }

    /// Sends heartbeats, which repeat all unacknowledged entries.
    pub(super) fn send_heartbeats<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.update_in_sync(cx);
        self.send_where(|_| true, cx);
    }

    fn send_where<S: Embeds<Passive<M>>>(&mut self, due: impl Fn(&Stream) -> bool, cx: &mut Context<'_, S>) {
        let (epoch, count) = (self.epoch(), self.setup.settings.max_entries_per_append);
        let RoleState::Primary(primary) = &mut self.role else { return };
        for stream in primary.streams.iter_mut().filter(|stream| due(stream)) {
            let lsn = stream.next.previous();
            let before = self.files.log.term_at(lsn).expect("the entry before the next one is in the log");
            let previous = Position { epoch: before, lsn };
            let entries = self.files.log.entries(stream.next, u64::from(count));
            stream.on_sent(lsn.plus(entries.as_slice().len() as u64));
            cx.send(stream.id, S::message(Message::Append { epoch, previous, entries }));
        }
    }

    /// Handles an acknowledgement of a backup.
    pub(super) fn on_appended<S: Embeds<Passive<M>>>(
        &mut self,
        from: NodeId,
        matched: Lsn,
        cx: &mut Context<'_, S>,
    ) {
        let last = self.files.log.last_index();
        let Some(stream) = self.stream(from) else { return };
        stream.on_acknowledged(matched.min(last));
        self.send_new_entries(cx);
    }

    /// Handles a mismatch: the backup's log is shorter, or ends with different entries.
    pub(super) fn on_mismatched<S: Embeds<Passive<M>>>(
        &mut self,
        from: NodeId,
        previous: Lsn,
        until: Lsn,
        cx: &mut Context<'_, S>,
    ) {
        let Some(stream) = self.stream(from) else { return };
        if stream.on_mismatched(previous, until) {
            self.send_new_entries(cx);
        }
    }

    fn stream(&mut self, id: NodeId) -> Option<&mut Stream> {
        let RoleState::Primary(primary) = &mut self.role else { return None };
        primary.streams.iter_mut().find(|stream| stream.id == id)
    }
}
