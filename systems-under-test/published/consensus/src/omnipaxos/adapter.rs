// Drives an `OmniPaxos`. The parameter `S` says whether it uses snapshots.

use std::sync::Arc;

use paxos::messages::Message;
use paxos::messages::sequence_paxos::PaxosMsg;
use paxos::util::LogEntry;
use stormglass::prelude::{Draws, NodeId, Time};

use crate::entry::{Command, Entry};
use crate::replica::{Packet, Payload, Replica, Round, Setup};

/// The mean number of ticks between two snapshots.
const SNAPSHOT_TICKS: u64 = 40;

struct Adapter<const S: bool> {
    node: paxos::OmniPaxos<Item<S>, Storage>,
    setup: Setup,
}

pub(super) fn start<const S: bool>(setup: Setup) -> Box<dyn Replica> {
    let nodes = setup.nodes.iter().map(|id| id.0.into()).collect();
    let cluster = paxos::ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None };
    let server = paxos::ServerConfig {
        pid: setup.id.0.into(),
        election_tick_timeout: 4,
        resend_message_tick_timeout: 6,
        buffer_size: 8,
        ..Default::default()
    };
    let node =
        cluster.build_for_server(server, Storage(setup.store.clone())).expect("the cluster has been checked");
    Box::new(Adapter::<S> { node, setup })
}

impl<const S: bool> Replica for Adapter<S> {
    fn tick(&mut self, _now: Time, rng: &mut Draws) {
        self.node.tick();
        if S && rng.below(SNAPSHOT_TICKS) == 0 {
            self.node.snapshot(None, true).expect("decided entries can be compacted");
        }
    }

    fn receive(&mut self, packet: &Packet) {
        self.node.handle_incoming(packet.open::<Message<Item<S>>>().clone());
    }

    fn reconnected(&mut self, peer: NodeId) {
        self.node.reconnected(peer.0.into());
    }

    fn propose(&mut self, command: Command) {
        assert!(
            self.node.append(Item(Entry::Command(command))).is_ok(),
            "only a reconfiguration stops proposals"
        );
    }

    fn finish_round(&mut self, _rng: &mut Draws) -> Round {
        interface! {
            old { let messages = self.node.outgoing_messages(); }
            new {
                let mut messages = Vec::new();
                self.node.take_outgoing_messages(&mut messages);
            }
        }
        let mut packets = Vec::new();
        for message in messages {
            packets.push((NodeId(message.get_receiver() as u32), Packet(Arc::new(message))));
        }
        Round { packets, ..Round::default() }
    }

    fn leads(&self) -> Option<u64> {
        let promise = self.setup.store.borrow().get(Register::Promise).map(ballot)?;
        (promise.pid == u64::from(self.setup.id.0)).then_some(promise.n.into())
    }

    fn decided(&self) -> usize {
        self.node.get_decided_idx() as _
    }

    fn read(&self, skipped: usize) -> Vec<Entry> {
        let mut entries = Vec::new();
        for entry in self.node.read_decided_suffix(skipped as Index).unwrap_or_default() {
            match entry {
                LogEntry::Decided(Item(entry)) => entries.push(entry),
                LogEntry::Snapshotted(prefix) => entries.extend(prefix.snapshot.0.iter().skip(skipped)),
                _ => break,
            }
        }
        entries
    }
}

impl<const S: bool> Payload for Message<Item<S>> {
    fn describe(&self) -> String {
        let Message::SequencePaxos(message) = self else { return "Heartbeat".to_owned() };
        let (name, ballot, details) = match &message.msg {
            PaxosMsg::Prepare(prepare) => {
                ("Prepare", prepare.n, format!("accepted {}", prepare.accepted_idx))
            }
            PaxosMsg::Promise(promise) => (
                "Promise",
                promise.n,
                format!("accepted {}, decided {}", promise.accepted_idx, promise.decided_idx),
            ),
            PaxosMsg::AcceptSync(sync) => {
                let log = interface!(old { sync } new { &sync.log_sync });
                let snapshot =
                    log.decided_snapshot.as_ref().map_or(String::new(), |snapshot| format!("{snapshot:?}, "));
                (
                    "AcceptSync",
                    sync.n,
                    format!(
                        "decided {}, {snapshot}after {}: {:?}",
                        sync.decided_idx, log.sync_idx, log.suffix
                    ),
                )
            }
            PaxosMsg::AcceptDecide(accept) => ("AcceptDecide", accept.n, format!("{:?}", accept.entries)),
            PaxosMsg::Accepted(accepted) => {
                ("Accepted", accepted.n, format!("up to {}", accepted.accepted_idx))
            }
            PaxosMsg::Decide(decide) => ("Decide", decide.n, format!("up to {}", decide.decided_idx)),
            // Only the name.
            other => return format!("{other:?}").chars().take_while(char::is_ascii_alphabetic).collect(),
        };
        format!("{name} ballot {}.n{}, {details}", ballot.n, ballot.pid)
    }
}
