//! Tests of elections, replication and restarts of Raft.

use std::collections::BTreeMap;

use stormglass::prelude::{NodeId, Role};

use super::Message::Raft;
use super::raft::{self, Entry, FILE, Message, cluster};
use super::{Context, SECOND, Script, ms, random_span};

/// Executing this value only reads the register.
const READ: u64 = 0;

/// After MadRaft's `reelection_2a`.
#[test]
fn only_a_majority_elects_a_leader() {
    let mut sim = cluster(3, 3);
    sim.script(async |t| {
        let cut = t.isolate(leader(&t).await);
        leader(&t).await;
        cut.end();
        let [second, next, last] = leader_first(&t).await;
        let (second_cut, next_cut) = (t.isolate(second), t.isolate(next));
        t.sleep(ms(2000)).await;
        assert_ne!(t.role_of(last), Some(Role::LEADER));
        next_cut.end();
        leader(&t).await;
        second_cut.end();
        leader(&t).await;
    });
    sim.run();
}

/// After MadRaft's `rejoin_2b`.
#[test]
fn a_former_leader_drops_its_uncommitted_entries() {
    let mut sim = cluster(3, 3);
    sim.script(async |t| {
        agree(&t, 1, 3).await;
        let first = leader(&t).await;
        let first_cut = t.isolate(first);
        for value in 2..=4 {
            propose(&t, first, value).await;
        }
        agree(&t, 3, 2).await;
        let second_cut = t.isolate(leader(&t).await);
        first_cut.end();
        agree(&t, 4, 2).await;
        second_cut.end();
        agree(&t, 5, 3).await;
    });
    sim.run();
}

#[test]
fn a_deposed_leader_is_never_taken_for_its_successor() {
    let mut sim = cluster(3, 20);
    sim.script(async |t| {
        let first = t.role(Role::LEADER).await;
        let cut = t.isolate(first);
        let second = t.role(Role::LEADER).await;
        cut.end();
        assert_ne!(first, second);
        assert_eq!((t.role_of(first), t.role(Role::LEADER).await), (Some(Role::LEADER), second));
        agree(&t, 1, 3).await;
    });
    sim.run();
}

/// After MadRaft's `one_partition_3a`.
#[test]
fn clients_of_a_minority_wait_until_the_cut_ends() {
    let mut sim = cluster(5, 3);
    for value in [3, READ] {
        sim.client(async move |cx, round| {
            if round == 0 {
                cx.recv().await;
                cx.emit(execute(&cx, value).await);
            }
        });
    }
    sim.script(async |t| {
        execute(&t, 1).await;
        let [old, follower, majority @ ..] = leader_first::<5>(&t).await;
        t.clients().iter().for_each(|&client| t.send(client, super::Message::Ping(0)));
        let cut = t.cut(([old, follower], t.clients()), (majority, t.me()));
        execute(&t, 2).await;
        assert_eq!(execute(&t, READ).await, 2);
        assert!(t.timeout(SECOND, t.event::<u64>()).await.is_err(), "the minority has answered");
        assert_eq!(execute(&t, READ).await, 2);
        execute(&t, 4).await;
        assert_eq!(execute(&t, READ).await, 4);
        cut.end();
        t.set_patience(ms(4000));
        _ = (t.event::<u64>().await, t.event::<u64>().await);
        assert_eq!(execute(&t, READ).await, 3);
    });
    sim.run();
}

/// After MadRaft's `persist2_2c`.
#[test]
fn one_restarted_node_keeps_an_entry_for_a_new_majority() {
    let mut sim = cluster(5, 2);
    sim.script(async |t| {
        for round in 0..5 {
            agree(&t, 3 * round + 1, 5).await;
            let [old, a, b, witness, other] = leader_first(&t).await;
            let behind = t.isolate([a, b]);
            agree(&t, 3 * round + 2, 3).await;
            let (rest, witness_cut) = (t.isolate([old, other]), t.isolate(witness));
            t.kill([a, b]).end();
            behind.end();
            t.sleep(SECOND).await;
            t.kill(witness).end();
            witness_cut.end();
            agree(&t, 3 * round + 3, 3).await;
            rest.end();
        }
        agree(&t, 100, 5).await;
    });
    sim.run();
}

/// After MadRaft's `figure_8_2c`.
#[test]
fn leaders_that_die_before_they_commit_leave_one_log() {
    let mut sim = cluster(5, 1);
    sim.script(async |t| {
        agree(&t, 1, 1).await;
        let mut down = BTreeMap::new();
        for value in 2..1002 {
            let mut leader = None;
            for &node in t.nodes().iter().filter(|node| !down.contains_key(*node)) {
                leader = propose(&t, node, value).await.map(|_| node).or(leader);
            }
            let is_long = t.rng(|rng| rng.below(10)) == 0;
            t.sleep(random_span(&t, ms(if is_long { 500 } else { 13 }))).await;
            down.extend(leader.map(|node| (node, t.kill(node))));
            let chosen = t.rng(|rng| *rng.pick(t.nodes()).unwrap());
            if down.len() > 2
                && let Some(kill) = down.remove(&chosen)
            {
                kill.end();
            }
        }
        t.heal();
        agree(&t, 2000, 5).await;
    });
    sim.run();
}

/// After openraft's `append_inconsistent_log`.
#[test]
fn a_leader_replaces_a_hundred_conflicting_entries() {
    let mut sim = cluster(3, 3);
    sim.script(async |t| {
        let (last, [stale, absent, newest]) = (agree(&t, 1, 3).await, t.nodes().try_into().unwrap());
        let term = committed(&t, stale)[last].term;
        let down = t.kill(t.nodes());
        for (node, of_entries, of_vote) in [(stale, term + 1, term + 3), (newest, term + 2, term + 2)] {
            let lines =
                (last + 1..100).map(|index| raft::entry_line(index, Entry { term: of_entries, value: 0 }));
            let forged = lines.chain([raft::term_line(of_vote, true)]).collect::<String>().into_bytes();
            t.change_disk(node, |disk| disk.write(FILE, [disk.read(FILE), forged].concat())).await;
        }
        t.isolate(absent);
        down.end();
        t.timeout(ms(2000), t.role_among(Role::FOLLOWER, stale)).await.unwrap();
        t.timeout(ms(5000), t.role_among(Role::LEADER, newest)).await.unwrap();
        t.timeout(ms(2000), t.until(|| committed(&t, stale).len() > 100)).await.unwrap();
        assert_eq!(committed(&t, stale)[59].term, term + 2);
    });
    sim.run();
}

/// Lets the nodes settle, and then waits for a leader that is not isolated.
async fn leader(t: &Script) -> NodeId {
    t.sleep(ms(500)).await;
    t.timeout(ms(4500), t.role(Role::LEADER)).await.expect("no leader")
}

async fn leader_first<const N: usize>(t: &Script) -> [NodeId; N] {
    let (leader, mut nodes) = (leader(t).await, <[NodeId; N]>::try_from(t.nodes()).unwrap());
    nodes.sort_by_key(|&node| node != leader);
    nodes
}

fn committed(t: &Script, node: NodeId) -> Vec<Entry> {
    t.role_of(node).and_then(|_| t.state(node, "committed")).unwrap_or_default()
}

/// The index of the new entry, if the node is a leader.
async fn propose(t: &Script, node: NodeId, value: u64) -> Option<usize> {
    match t.call(node, Raft(Message::Propose(value))).await {
        Raft(Message::Proposed(index)) => Some(index),
        _ => None,
    }
}

/// Proposes a value until this many nodes have committed it, and returns its index.
async fn agree(t: &Script, value: u64, copies: usize) -> usize {
    let attempts = async {
        loop {
            let Some(index) = propose(t, t.role(Role::LEADER).await, value).await else { continue };
            let has_it = |&&node: &&NodeId| committed(t, node).get(index).is_some_and(|it| it.value == value);
            let is_agreed = || t.nodes().iter().filter(has_it).count() >= copies;
            if t.timeout(ms(2000), t.until(is_agreed)).await.is_ok() {
                return index;
            }
        }
    };
    t.timeout(ms(10_000), attempts).await.expect("no agreement")
}

/// Asks the nodes in turn until one has executed the value, and returns the register.
async fn execute(cx: &Context, value: u64) -> u64 {
    loop {
        for &node in cx.nodes() {
            let reply = cx.timeout(ms(200), cx.call(node, Raft(Message::Execute(value)))).await;
            if let Ok(Raft(Message::Executed(register))) = reply {
                return register;
            }
        }
    }
}
