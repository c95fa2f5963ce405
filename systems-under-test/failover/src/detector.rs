//! A timeout-based failure detector: a replica counts as alive while its heartbeats, pushed or pulled, are recent.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::Failover;
use crate::event::Event;
use crate::message::{Message, Opinion, Status};

/// The state of an observer.
#[derive(Clone, Debug)]
pub(crate) struct Observer {
    heartbeat: Duration,
    detection: Duration,
    last_seen: SortedMap<NodeId, LastSeen>,
}

#[derive(Clone, Copy, Debug)]
struct LastSeen {
    at: Time,
    status: Option<Status>,
    alive: bool,
}

impl Observer {
    /// All replicas count as alive at first. Their silence is measured from `now`.
    pub(crate) fn new(system: &Failover, replicas: &[NodeId], now: Time) -> Observer {
        let last_seen = LastSeen { at: now, status: None, alive: true };
        Observer {
            heartbeat: system.settings().heartbeat,
            detection: system.settings().detection,
            last_seen: replicas.iter().map(|&replica| (replica, last_seen)).collect(),
        }
    }

    pub(crate) fn on_heartbeat(&mut self, replica: NodeId, status: Status, cx: &mut Context<'_, Failover>) {
        let Some(last_seen) = self.last_seen.get_mut(&replica) else { return };
        if !last_seen.alive {
            cx.emit(Event::Trusted { replica });
        }
        *last_seen = LastSeen { at: cx.elapsed(), status: Some(status), alive: true };
    }

    /// Probes the replicas whose heartbeat is late, and suspects those that stay silent.
    pub(crate) fn on_round(&mut self, cx: &mut Context<'_, Failover>) {
        for (&replica, last_seen) in &mut self.last_seen {
            let silence = cx.elapsed().since(last_seen.at);
            if last_seen.alive && silence >= self.detection {
                last_seen.alive = false;
                cx.emit(Event::Suspected { replica, silence });
            }
            if silence > self.heartbeat {
                cx.send(replica, Message::Probe);
            }
        }
    }

    /// One opinion for each replica.
    pub(crate) fn opinions(&self) -> Vec<Opinion> {
        let opinion = |(&replica, &LastSeen { alive, status, .. })| Opinion { replica, alive, status };
        self.last_seen.iter().map(opinion).collect()
    }
}
