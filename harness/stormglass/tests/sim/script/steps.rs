//! Each step does what it says, at the moment at which it is taken.

use stormglass::core::disk::CrashLoss;
use stormglass::plan::fault::{Crash, Target, Wipe};
use stormglass::plan::trigger::{NodeEvent, Trigger};
use stormglass::prelude::{NodeId, Role};

use super::{Script, Stored, ms, scripted, store};
use crate::{Context, add_one};

const N1: NodeId = NodeId(1);

fn numbers(t: &Script) -> Vec<u64> {
    t.state(N1, "numbers").unwrap()
}

#[test]
fn faults_and_messages_keep_their_order() {
    let script = async |t: Script| {
        t.send(N1, 1);
        let cut = t.cut(t.me(), N1);
        t.send(N1, 2);
        cut.end();
        t.send(N1, 3);
        t.sleep(ms(100)).await;
        assert_eq!(numbers(&t).iter().sum::<u64>(), 4);
    };
    scripted(1, store, script).run();
}

#[test]
fn held_messages_arrive_in_the_order_of_their_release() {
    let script = async |t: Script| {
        let hold = t.hold(t.me(), N1);
        (1..=5).for_each(|number| t.send(N1, number));
        let first = hold.next().await;
        assert_eq!((first.from(), first.to(), *first.message()), (t.me(), N1.into(), 1));
        hold.next().await.discard();
        hold.held().await.into_iter().skip(1).rev().for_each(|it| it.release());
        t.sleep(ms(100)).await;
        assert_eq!(numbers(&t), [5, 4, 3]);
        hold.end();
        assert_eq!(t.event().await, (N1.into(), Stored(1)));
    };
    scripted(1, store, script).run();
}

#[test]
fn a_client_on_one_side_loses_only_the_other_side() {
    let script = async |t: Script| {
        t.cut((N1, t.clients()), &t.nodes()[1..]);
        for _ in 0..3 {
            assert_eq!(t.event::<[bool; 2]>().await.1, [true, false]);
        }
        assert_eq!(t.call(NodeId(2), 1).await, 2);
        t.heal();
        while t.event::<[bool; 2]>().await.1 != [true, true] {}
    };
    let mut sim = scripted(2, add_one, script);
    sim.client(async |cx, _| {
        let answers = async |node| cx.timeout(ms(50), cx.call(NodeId(node), 0)).await.is_ok();
        cx.emit([answers(1).await, answers(2).await]);
    });
    sim.run();
}

#[test]
fn the_newest_leader_counts_unless_it_is_away() {
    let node = async |cx: Context| {
        cx.sleep(ms([200, 300, 100][cx.me().node().unwrap().0 as usize - 1])).await;
        cx.set_role(Role::LEADER);
        loop {
            cx.peers().for_each(|peer| cx.send(peer, 0));
            cx.sleep(ms(50)).await;
            _ = cx.try_recv();
        }
    };
    let script = async |t: Script| {
        let old = t.role(Role::LEADER).await;
        assert_eq!((old, t.elapsed().as_nanos()), (NodeId(3), 100_000_000));
        t.isolate(old);
        assert_eq!(t.role(Role::LEADER).await, N1);
        t.heal();
        t.until(|| t.role_of(NodeId(2)) == Some(Role::LEADER)).await;
        assert_eq!(t.role(Role::LEADER).await, NodeId(2));
        assert_eq!(t.role_among(Role::LEADER, [old, N1]).await, N1);
        t.kill(NodeId(2));
        assert_eq!((t.role_of(NodeId(2)), t.role(Role::LEADER).await), (None, N1));
    };
    scripted(3, node, script).run();
}

#[test]
fn a_fault_at_a_point_comes_before_the_next_step() {
    let script = async |t: Script| {
        t.call(N1, 1).await;
        for (point, count) in [(NodeEvent::UnsyncedWrite, 1), (NodeEvent::Sync, 2)] {
            t.send(N1, 2);
            let target = Target::Nodes(vec![t.after(Trigger::event(point, 1)).await]);
            t.inject(Crash { target, after_effects: None, unsynced: CrashLoss::Everything }).end();
            assert_eq!(t.call(N1, 1).await, count);
        }
    };
    scripted(1, store, script).run();
}

#[test]
fn the_disk_of_a_stopped_node_can_be_saved_wiped_and_restored() {
    let script = async |t: Script| {
        t.call(N1, 1).await;
        let down = t.kill(N1);
        let backup = t.change_disk(N1, |disk| disk.read("numbers")).await;
        t.change_disk(N1, |disk| disk.remove("numbers")).await;
        down.end();
        assert_eq!(t.call(N1, 2).await, 1);
        t.inject(Wipe { target: Target::All }).end();
        assert_eq!(t.call(N1, 3).await, 1);
        t.kill(N1);
        t.change_disk(N1, |disk| disk.write("numbers", backup)).await;
        t.inject(Crash { target: Target::All, after_effects: None, unsynced: CrashLoss::Everything });
        t.heal();
        t.until(|| t.state(N1, "numbers") != Some(vec![3_u64])).await;
        assert_eq!(numbers(&t), [1]);
    };
    let mut sim = scripted(1, store, script);
    sim.scenario(|it| it.accept("idle-fault", "`inject`", "the node is down already"));
    sim.run();
}

#[test]
fn a_paused_node_answers_afterwards() {
    let script = async |t: Script| {
        let pause = t.pause(N1);
        t.send(N1, 1);
        assert!(t.timeout(ms(5000), t.recv()).await.is_err());
        pause.end();
        assert_eq!(t.recv().await.1, 2);
    };
    scripted(1, add_one, script).run();
}
