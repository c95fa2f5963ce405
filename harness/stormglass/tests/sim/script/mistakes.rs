//! A script that cannot do what it says fails, and names its line.

use stormglass::plan::fault::{Fault, Target};
use stormglass::prelude::{NodeId, Role};

use super::{Script, Stored, ms, scripted, store};
use crate::{assert_contains, failure};

const N1: NodeId = NodeId(1);

#[track_caller]
fn fails(script: impl AsyncFnOnce(Script) + Clone + Send + Sync + 'static, parts: &[&str]) {
    let text = failure(scripted(2, store, script));
    assert_contains(&text, &["VIOLATED", "script/mistakes.rs:"]);
    assert_contains(&text, parts);
}

#[test]
fn an_endless_wait_says_what_it_last_saw() {
    let script = async |t: Script| {
        t.call(N1, 7).await;
        t.kill(NodeId(2));
        t.until(|| t.state(N1, "numbers") == Some(vec![8_u64])).await;
    };
    let line = format!("mistakes.rs:{}", line!() - 2);
    fails(
        script,
        &[&line, "waited 30s for its condition", "`numbers` of n1 is [7]", "n2 is down", "fault crash n2"],
    );
    fails(async |t| _ = t.role(Role::LEADER).await, &["the role `leader`", "n1 is member"]);
    fails(async |t| _ = t.hold(N1, t.me()).next().await, &["for a held message"]);
}

#[test]
fn an_event_from_before_a_fault_does_not_count() {
    let script = async |t: Script| {
        t.set_patience(ms(2000));
        t.call(N1, 7).await;
        t.kill(N1).end();
        t.event::<Stored>().await;
    };
    fails(script, &["waited 2s", "Stored(7) of n1, before a fault"]);
}

#[test]
fn a_script_must_return() {
    fails(
        async |t| loop {
            t.call(N1, 1).await;
            t.sleep(ms(9000)).await;
        },
        &["has not returned after 120s"],
    );
    fails(async |t| t.storm(ms(200_000)).await, &["would outlast"]);
}

#[test]
fn a_fault_must_happen() {
    fails(async |t| _ = t.inject(Fault::isolate(Target::Leader)), &["has no target now"]);
    fails(async |t| _ = t.inject(Fault::isolate(Target::NextLeader)), &["never began"]);
    fails(async |t| _ = t.kill(NodeId(9)), &["n9 is not in the cluster"]);
    fails(async |t| _ = t.pause(t.me()), &["only faults of the network"]);
    fails(async |t| _ = t.cut(N1, t.clients()), &["has no target now"]);
}

#[test]
fn only_files_of_stopped_nodes_can_be_changed() {
    fails(async |t| t.change_disk(N1, |disk| disk.remove("numbers")).await, &["n1 is running"]);
    let script = async |t: Script| {
        t.call(N1, 1).await;
        t.kill(N1);
        t.change_disk(N1, |disk| disk.remove("number")).await;
    };
    fails(script, &["the disk has [\"numbers\"]"]);
}

#[test]
fn mistyped_states_do_not_agree() {
    let script = async |t: Script| {
        t.call(N1, 1).await;
        assert_eq!(t.state::<Vec<u64>>(N1, "log"), t.state(NodeId(2), "log"));
    };
    fails(script, &["n1 shows no `log`, but [\"numbers\"]"]);
    fails(async |t| t.until(|| t.state::<u8>(N1, "numbers").is_some()).await, &["is no `u8`"]);
}

#[test]
fn its_check_cannot_be_turned_off() {
    let mut sim = scripted(1, store, async |_| panic!());
    sim.scenario(|it| it.checks(["-script"]));
    assert_contains(&failure(sim), &["could fail unnoticed"]);
}
