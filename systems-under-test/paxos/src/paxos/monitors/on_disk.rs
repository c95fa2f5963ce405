//! What acceptors promise, and what is chosen, is on disk. Otherwise it does harm only if servers crash at that moment. These monitors need
//! no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::Replay;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{Restarts, violation};

use crate::Ballot;
use crate::paxos::acceptor::Acceptor;
use crate::paxos::server::{ACCEPTOR_FILE, Server};
use crate::paxos::{Event, Paxos};

/// The acceptors that each server would find on its disk after a power failure. The files only grow, so each record is read once.
#[derive(Clone, Debug, Default)]
struct Disks(SortedMap<NodeId, (Replay<4>, SortedMap<u64, Acceptor>)>);

impl Disks {
    fn acceptor(&mut self, server: NodeId, decree: u64, world: &dyn View<Paxos>) -> Acceptor {
        let (replay, acceptors) = self.0.entry(server).or_default();
        let file = world.disk(server).durable(ACCEPTOR_FILE).unwrap_or_default();
        while let Some([decree, state @ ..]) = replay.next(file) {
            acceptors.insert(decree, Acceptor::decode(state));
        }
        acceptors.get(&decree).copied().unwrap_or_default()
    }

    /// A promise or a proposal that was read from the disk of a server, and is not in its memory.
    fn forgotten(&self, id: NodeId, server: &Server) -> Option<String> {
        let ballot = |acceptor: &Acceptor| acceptor.accepted.map(|proposal| proposal.ballot);
        self.0.get(&id)?.1.iter().find_map(|(decree, stored)| {
            let known = server.acceptors.get(decree).copied().unwrap_or_default();
            if known.promised < stored.promised {
                return Some(format!("its promise of ballot {} in decree {decree}", stored.promised));
            }
            let lost = stored
                .accepted
                .filter(|_| known.accepted != stored.accepted && ballot(&known) <= ballot(stored))?;
            Some(format!("the accepted proposal {lost} in decree {decree}"))
        })
    }
}

/// Compares the events of acceptors with their disks.
#[derive(Clone, Debug, Default)]
pub(super) struct PromisesOnDisk {
    disks: Disks,
    restarts: Restarts,
    judged: u64,
}

impl Monitor<Paxos> for PromisesOnDisk {
    fn name(&self) -> &'static str {
        "promises-on-disk"
    }

    fn about(&self) -> &'static str {
        "promises and accepted proposals are on the acceptor's disk before it sends them, and a restart keeps them"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Paxos>) -> Verdict {
        let recovered = |id| world.node(id)?.server();
        let kept =
            self.restarts.check(self.name(), at, recovered, |id, server| self.disks.forgotten(id, server));
        if !kept.is_ok() {
            return kept;
        }
        let (decree, ballot, did) = match *event {
            Event::Promised { decree, ballot } => (decree, ballot, "promised"),
            Event::Accepted { decree, ballot } => (decree, ballot, "accepted"),
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        let on_disk = self.disks.acceptor(node, decree, world);
        let accepted = on_disk.accepted.map_or(Ballot::ZERO, |proposal| proposal.ballot);
        let held = if did == "promised" { on_disk.promised } else { accepted };
        if held >= ballot {
            return Verdict::Ok;
        }
        let summary = format!("{node} {did} ballot {ballot} in decree {decree}, but its disk has {held}");
        violation(self.name(), at, format!("decree {decree}"), summary)
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<Paxos>) -> Verdict {
        self.restarts.on_crash(node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("promises", self.judged, 0).plus(self.restarts.coverage()))
    }
}

/// Counts the disks with each chosen value.
#[derive(Clone, Debug, Default)]
pub(super) struct ChosenOnMajority {
    disks: Disks,
    judged: u64,
}

impl Monitor<Paxos> for ChosenOnMajority {
    fn name(&self) -> &'static str {
        "chosen-on-majority"
    }

    fn about(&self) -> &'static str {
        "a chosen value is on the disks of a majority"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, world: &dyn View<Paxos>) -> Verdict {
        let Event::Chosen { decree, proposal } = *event else {
            return Verdict::Ok;
        };
        self.judged += 1;
        let cluster = world.cluster();
        let holds = |&&server: &&NodeId| {
            let accepted = self.disks.acceptor(server, decree, world).accepted;
            accepted.is_some_and(|held| held.value == proposal.value && held.ballot >= proposal.ballot)
        };
        let holders = cluster.nodes().iter().filter(holds).count();
        if holders >= cluster.majority() {
            return Verdict::Ok;
        }
        let summary = format!(
            "{proposal} was chosen in decree {decree}, but is on {holders} of {} disks; it takes {}",
            cluster.nodes().len(),
            cluster.majority()
        );
        violation(self.name(), at, format!("decree {decree}"), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("chosen values", self.judged, 0))
    }
}
