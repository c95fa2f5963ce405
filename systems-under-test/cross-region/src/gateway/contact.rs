//! Only the leader of a region talks to other regions. If its own links are cut or slow, another node must take over.

use stormglass_core::time::Time;

use super::Step;
use super::link::Link;
use crate::{Mode, StoreMessage};

/// Whether the messages of this leader get through, in the current epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct Contact {
    /// When this leader entered the epoch.
    since: Time,
    /// The first and the last of the latest messages in which the primary only asked for the cursor.
    asked: Option<(Time, Time)>,
}

impl Contact {
    pub(super) const fn new(since: Time) -> Contact {
        Contact { since, asked: None }
    }

    /// Notes a message of the current epoch.
    pub(super) fn hear(&mut self, message: &StoreMessage, step: &Step<'_>) {
        // A cursor may answer a late message of an earlier epoch, so it shows no contact.
        if matches!(message, StoreMessage::Cursor(..)) {
            return;
        }
        let asks =
            matches!(message, StoreMessage::Ship(it) if it.after.position == 0 && it.records.is_empty());
        let now = step.elapsed;
        let earlier = self.asked.filter(|&(_, last)| now.since(last) <= step.setup.settings.link_timeout);
        self.asked = asks.then(|| (earlier.map_or(now, |(first, _)| first), now));
    }

    /// Whether no majority answers this primary, or the primary keeps asking what this standby has answered.
    ///
    /// A takeover needs several answers before its controller gives up, so it has half the patience. A node that `has_resigned` in vain
    /// has all of it, because the links of all nodes may be slow.
    pub(super) fn is_lost(&self, links: &[Link], has_resigned: bool, step: &Step<'_>) -> bool {
        let settings = &step.setup.settings;
        let patience = settings.link_timeout * 2;
        // Such regions serve without contact.
        if settings.mode == Mode::ActiveActive || settings.force_failover {
            return false;
        }
        if !step.state.is_appointed() {
            return self.asked.is_some_and(|(first, last)| last.since(first) > patience);
        }
        let answers =
            |link: &&Link| link.report.as_ref().is_some_and(|&(_, at)| step.now().since(at) <= patience);
        let first_answer = if step.state.is_active() || has_resigned { patience } else { patience / 2 };
        step.elapsed.since(self.since) > first_answer
            && 1 + links.iter().filter(answers).count() < step.regions.majority()
    }
}
