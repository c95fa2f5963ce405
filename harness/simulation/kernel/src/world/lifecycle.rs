//! The part of faults that needs the types of the system: hosts start, crash and are replaced, timers move, and messages are removed.

use stormglass_core::disk::{CrashLoss, Disk};
use stormglass_core::history::Outcome;
use stormglass_core::id::Address;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, System};
use stormglass_core::trace::{Kind, Note};
use stormglass_plan::kind::Kind as FaultKind;
use stormglass_plan::trigger::NodeEvent;
use stormglass_threads::panics;

use super::versions::BY_OPERATOR;
use super::{Observation, World};
use crate::hosts::{HostClock, Input, PendingCrash};
use crate::network::Reset;
use crate::queue::FOLLOW_UP;
use crate::schedule::{ControlEvent, Event};

impl<S: System> World<S> {
    /// The pending crash of a host happens.
    #[cold]
    pub(super) fn crash_now(&mut self, host: u32, id: CausalId) {
        let Some(PendingCrash { fault, unsynced, .. }) = self.hosts.disarm_crash(host) else { return };
        self.crash_node(fault, host, unsynced, id);
        if let Some(down) = self.hosts.repeated_downtime(host, fault) {
            self.control().end_downtime_after(down, fault, host, id);
        }
    }

    /// A node crashes and stays down until the fault ends. It loses its memory, timers and inbox, and the part of its disk that
    /// `unsynced` names. If only its process had crashed before, a power loss now destroys the page cache.
    #[cold]
    pub(super) fn crash_node(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId) {
        let is_told = self.trace.is_some() && unsynced.is_power_loss();
        let before = is_told.then(|| self.hosts.disk(host as usize).clone());
        self.bring_down(index, host, unsynced, id);
        if let Some(before) = before {
            self.control().note_losses(host, &before, id);
        }
        self.trace.iter_mut().for_each(|trace| _ = trace.roles.remove(&host));
    }

    fn bring_down(&mut self, index: usize, host: u32, unsynced: CrashLoss, id: CausalId) {
        self.hosts.begin_downtime(host, index);
        if self.hosts.is_down(host) {
            if unsynced.is_power_loss() {
                if S::HAS_OS {
                    self.hosts.cut_power(host);
                }
                self.control().lose_unsynced(index, host, unsynced, id);
            }
            return;
        }
        let waiting = if S::HAS_OS && !unsynced.is_power_loss() {
            Some(self.hosts.kill(host, index))
        } else {
            self.hosts.confinement().enter(host, self.now());
            self.hosts.stop(host, index);
            None
        };
        self.faults.effect(index).downs += 1;
        let had_failed_sync = self.hosts.disk_mut(host).has_failed_pages();
        let bytes = if self.hosts.finishes_syncs(host) {
            self.hosts.disk_mut(host).keep_undo(false);
            0
        } else {
            self.control().lose_unsynced(index, host, unsynced, id)
        };
        let (now, node) = (self.now(), self.plan.cluster.nodes()[host as usize]);
        self.observations.push(Observation::Crashed(node));
        self.ledger.node_crashed(host, node, now);
        self.ledger.add_event(host, id, now);
        let note = match unsynced.is_power_loss() {
            true => Note::PowerLoss { unsynced_bytes: bytes, had_failed_sync },
            false => Note::ProcessCrash,
        };
        self.control().note_on(host, Kind::Crash, [id, id], note);
        if S::HAS_OS
            && let Some(waiting) = waiting
        {
            self.notify_killed(host, id, waiting);
        }
    }

    /// A host starts for the first time.
    pub(super) fn boot(&mut self, host: u32, id: CausalId) {
        // If it has crashed before, it starts when the crash ends.
        if !self.hosts.is_down(host) {
            self.accept(host, id, Input::Start);
        }
        if let Some(client) = self.hosts.client_mut(host as usize) {
            client.has_booted = true;
            if !client.waiting.is_empty() {
                self.schedule.push_control(
                    self.now(),
                    id.child(FOLLOW_UP),
                    ControlEvent::NextOperation { host },
                );
            }
        }
    }

    /// A node restarts, unless another fault has stopped it in the meantime.
    #[cold]
    pub(super) fn restart_node(&mut self, host: u32, id: CausalId) {
        let now = self.now();
        let Some(stopped_by) = self.hosts.restart(host, now) else { return };
        let node = self.plan.cluster.nodes()[host as usize];
        let down = self.ledger.node_restarted(node, now);
        if stopped_by != BY_OPERATOR {
            self.faults.effect(stopped_by).down += down;
        }
        let killed = if S::HAS_OS { self.hosts.take_killed(host) } else { None };
        self.hosts.confinement().enter(host, self.now());
        self.hosts.replace_node(
            host,
            killed.unwrap_or_else(|| self.system_of(node).node(node, &self.plan.cluster)),
        );
        if self.hosts.pending_crash(host).is_some() {
            // Another fault may have reset the disk while the node was down.
            self.hosts.disk_mut(host).keep_undo(true);
        }
        if S::HAS_OS && self.hosts.process_paused_by(host).is_some() {
            self.notify(host, id, HostEvent::Paused);
        }
        for (kind, cause) in [
            (FaultKind::ShortIo, id.child(FOLLOW_UP)),
            (FaultKind::Preempt, id.child(FOLLOW_UP).child(0)),
            (FaultKind::BadLookups, id.child(FOLLOW_UP).child(1)),
        ] {
            if S::HAS_OS && self.faults.latest(&self.plan, host, kind).is_some() {
                self.control().tell_host(host, cause, kind);
            }
        }
        self.notice(NodeEvent::Restart, host as usize);
        self.accept(host, id, Input::Start);
        self.control().resume_deferred(node, id);
    }

    /// A client dies. The outcome of its operation in progress stays unknown.
    pub(super) fn kill_client(&mut self, index: usize, host: u32, id: CausalId) {
        self.hosts.begin_downtime(host, index);
        if self.hosts.is_down(host) {
            return;
        }
        self.hosts.stop(host, index);
        if S::HAS_OS {
            // The processes of the client must end now, and not when it is replaced.
            self.renew_client(host);
        }
        // The next client runs on a new machine.
        *self.hosts.disk_mut(host) = Disk::new();
        let now = self.now();
        self.ledger.add_event(host, id, now);
        let open = self.hosts.client_mut(host as usize).and_then(|client| {
            let operation = client.open.take()?;
            client.process = self.ledger.new_process();
            Some(operation)
        });
        self.wake_other_clients(host, id);
        if let Some(exchanges) = &mut self.exchanges {
            exchanges.completed(self.plan.cluster.address_at(host as usize), false);
        }
        if let Some(operation) = open {
            self.ledger.complete(operation, Outcome::Info("its client died".into()), now);
            self.record(|world| {
                let operation = panics::format(format_args!("{}", world.history().operation(operation)));
                world.host_record(host, Kind::Complete, id, id, operation)
            });
        }
        let effect = self.faults.effect(index);
        effect.downs += 1;
        effect.operations += u64::from(open.is_some());
        self.record(|world| world.host_record(host, Kind::Crash, id, id, String::new()));
    }

    /// Replaces a dead client with a new one, which has no memory.
    pub(super) fn replace_client(&mut self, index: usize, host: u32, id: CausalId) {
        self.hosts.end_downtime(host, index);
        let now = self.now();
        if self.hosts.restart(host, now).is_none() {
            return;
        }
        self.renew_client(host);
        self.accept(host, id, Input::Start);
        self.schedule.push_control(now, id.child(FOLLOW_UP), ControlEvent::NextOperation { host });
    }

    fn renew_client(&mut self, host: u32) {
        let Address::Client(client) = self.address(host) else { unreachable!("only clients are replaced") };
        self.hosts.confinement().enter(host, self.now());
        let client = self.system.client(client, &self.plan.cluster);
        if let Some(state) = self.hosts.client_mut(host as usize) {
            state.client = client;
        }
    }

    /// Loses all messages in flight between the two groups of hosts.
    pub(super) fn reset(&mut self, reset: Reset, id: CausalId) {
        let cluster = &self.plan.cluster;
        let is_lost =
            |from, to: u32| cluster.index_of(from).is_some_and(|from| reset.affects(from, to as usize));
        let dropped = self.schedule.remove_messages(is_lost);
        self.count_dropped(reset.fault, dropped);
        if S::HAS_OS {
            self.count_broken_connections(&reset);
            self.notify_reset(&reset, id);
        }
        self.observations.push(Observation::Reset(reset));
    }

    /// Changes the clock of a host. Its timers follow the clock, so some of them are scheduled again.
    pub(super) fn change_clock(&mut self, host: u32, id: CausalId, change: &dyn Fn(&mut HostClock) -> bool) {
        for (timer, key) in self.hosts.change_clock(host, change) {
            self.schedule.push_rare(key, Event::Timer { host, timer });
        }
        if S::HAS_OS {
            self.notify(host, id, HostEvent::ClockChanged);
        }
    }
}
