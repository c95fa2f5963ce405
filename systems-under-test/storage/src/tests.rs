//! Both parts with other types than the shipped ones: a lock table with checkpoints, on a volume.

use stormglass_core::disk::{CrashLoss, SyncFate};
use stormglass_core::prelude::*;
use stormglass_kit::Sequence;
use stormglass_state_machines::{LockAnswer, LockCommand, LockTable};

use crate::checkpoint::{self, Checkpointed, Message};
use crate::volume::{OnVolume, Timer};

type Locks = OnVolume<Checkpointed<LockTable>>;
type LockNode = <Locks as System>::Node;

struct Machine {
    node: LockNode,
    disk: Disk,
    now: Time,
}

fn new_node() -> LockNode {
    let cluster = Cluster::dense(1, 2);
    Locks::default().node(cluster.nodes()[0], &cluster)
}

fn draws() -> Draws {
    Draws::new(CausalId::root(Seed(1), Purpose::Node), Purpose::Node)
}

impl Machine {
    /// Runs a step and completes all syncs. Returns what the node sends.
    fn step(&mut self, step: &dyn Fn(&mut LockNode, &mut Context<'_, Locks>)) -> Vec<LockAnswer> {
        let (mut effects, mut sent) = (Vec::new(), Vec::new());
        step(
            &mut self.node,
            &mut Context::new(self.now, &LocalClock::new(), draws(), &mut self.disk, &mut effects),
        );
        for effect in effects {
            match effect {
                Effect::Send { message: Message::Reply(_, answer) | Message::Notice(answer), .. } => {
                    sent.push(answer);
                }
                Effect::Sync { sync } => {
                    self.disk.finish_sync(sync, SyncFate::Durable);
                    sent.extend(self.step(&|node, cx| node.on_synced(sync, Ok(()), cx)));
                }
                _ => {}
            }
        }
        sent
    }

    fn request(&mut self, client: ClientId, sequence: u64, command: LockCommand) -> LockAnswer {
        self.step(&|node, cx| {
            node.on_message(client.into(), Message::Request(Sequence(sequence), command), cx);
        })[0]
    }
}

#[test]
fn a_lock_passes_to_the_next_client_after_both_drives_were_replaced() {
    let mut machine = Machine { node: new_node(), disk: Disk::new(), now: Time::ZERO };
    machine.step(&LockNode::on_start);
    let answers = [(0, 1), (1, 60)].map(|(client, ttl)| {
        let (client, ttl) = (ClientId(client), Duration::from_secs(ttl));
        let LockAnswer::Opened(session) = machine.request(client, 1, LockCommand::Open { client, ttl })
        else {
            panic!("no session")
        };
        machine.request(client, 2, LockCommand::Acquire { session, lock: 7 })
    });
    let [LockAnswer::Granted(..), LockAnswer::Queued(_, token)] = answers else { panic!("{answers:?}") };
    for drive in ["sda", "sdb"] {
        machine.disk.crash(CrashLoss::Everything, 1, &mut draws());
        machine.disk.wipe();
        assert_eq!(machine.disk.durable(drive), Some(&[][..]));
        machine.node = new_node();
        machine.step(&LockNode::on_start);
    }
    machine.now = Time::ZERO + Duration::from_secs(2);
    let notices = machine.step(&|node, cx| node.on_timer(Timer::System(checkpoint::Timer::Propose), cx));
    assert!(notices.contains(&LockAnswer::Granted(7, token)), "{notices:?}");
}
