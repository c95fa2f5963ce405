//! The paths and methods that the manual names outside of its examples.

use stormglass::async_nodes::{AsyncContext, AsyncProcess, File, Io, blocking, select};
use stormglass::check::{KvModel, Model, linearizable};
use stormglass::core::milestone::{Milestone, MilestoneKind, StateOf};
use stormglass::core::reach::Reach;
use stormglass::hosts::{emit, set_role};
use stormglass::kit::monitors::{Degradation, Restarts, log_kept};
use stormglass::kit::{
    Boot, Embeds, EventLog, ExactlyOnce, Group, Groups, Part, PartContext, PartMonitor, Protocol, Replicated, Setup, embed,
    merge_monitors, planted_bugs, setup,
};
use stormglass::outside::{self, Real};
use stormglass::plan::fault::{Fault, OpenFault};
use stormglass::plan::nemesis::Profile;
use stormglass::plan::plan::{OpenPlan, Plan};
use stormglass::plan::scenario::OpenScenario;
use stormglass::plan::workload::{Operations, Workload};
use stormglass::prelude::*;
use stormglass::subject::{FaultModel, RecoveryObjective};
use stormglass::{
    App, Hosts, Journal, Library, Migrations, NameKind, Registry, Scenario, Sim, SystemUnderTest, Upgrade, linearizable_kv,
    testing,
};
use stormglass_availability::measure;
use stormglass_balancing::balancer::{Balancer, Queue, Reporter, monitors};
use stormglass_check::{availability, histories, linearizability};
use stormglass_cross_region::Store;

fn system<S: System>() {
    _ = (S::node, S::monitors, S::check_cluster, S::recovers_within, S::survives, S::allows, S::checksum, S::COSTLY);
    _ = (S::check_order, S::defers_order, S::node_groups, S::check_version, S::drawn_settings, S::mixed_settings);
    _ = (S::frequent_kind, S::metric_help, S::milestone);
    _ = (<S::Node as Node<S>>::metrics, <S::Node as Node<S>>::on_order, <S::Node as Node<S>>::on_synced);
    _ = Metric::new("requests_total", 1.0).label("outcome", "ok");
    _ = |it: Milestone| it.state_of(StateOf::System).state_of(StateOf::Host);
    use MilestoneKind::{Alert, Change, Detection, Dns, Failback, Failover, Other, Promotion, Resolution, Restore, Rollback};
}

fn monitor<S: System, M: Monitor<S>, V: View<S>>(span: Duration, reach: Reach) {
    _ = (M::on_crash, M::on_client_event, M::on_end, M::figures, M::coverage, M::retractions, M::reads);
    _ = (V::node, V::disk, V::clock, V::faults, V::calm_since, V::loses_messages, V::disturbances);
    _ = (Verdict::unknown("limits", "the reason"), Verdict::after_settling);
    _ = Figure::time("RTO", span).at_most(span).predicted(span);
    _ = reach.figures();
}

fn subject<S: System<Op: Operations>>(subject: SystemUnderTest<S>) {
    _ = (SystemUnderTest::<S>::serving, SystemUnderTest::<S>::serving_with_a_majority);
    _ = subject.serving_in_run(|_, _, _| true).promising_after_loss(|_, _| true).lost_writes_found_by(|_, _| [].into());
    _ = (SystemUnderTest::<S>::recovering_by, SystemUnderTest::<S>::measured_by, SystemUnderTest::<S>::reporting);
    _ = (SystemUnderTest::<S>::with_migrations, SystemUnderTest::<S>::described_by::<u64>);
    _ = (Migrations::without_effect, Migrations::depends_on);
}

fn part<P: Protocol, S: Embeds<P>>() {
    _ = (P::new, P::conditions, P::buggify_points, P::checksum, S::part_of, S::FOLDER, Group::ALL, Groups::each::<P, S>);
}

fn scenario(scenario: Scenario, plan: Plan, fault: Fault, workload: Workload) {
    _ = (Scenario::mode, Scenario::tries, scenario.promises([]), workload.custom::<u64>(), KvModel::key);
    _ = (Profile::Calm, Profile::Disk, Profile::Network, Profile::Process);
    let (plan, fault): (OpenPlan, OpenFault) = (plan.open().unwrap(), fault.open());
    let _: (Plan, Fault) = (plan.into(), fault.into());
}

fn real_world() {
    _ = (Real::Randomness, Real::Clocks, Real::Network, Real::Files, Real::Threads, Real::Processes);
    outside::allow(Real::Files, || ());
    stormglass::threads::allow(|| ());
}

fn state_machine<S: System>(cx: &mut Context<'_, S>, span: Duration) -> Result<(), DiskError> {
    _ = (cx.wall_clock(), cx.first_period(span));
    _ = cx.rng();
    let mut disk = cx.disk();
    let file = disk.open("log")?;
    _ = disk.write(file, 0, b"bytes");
    _ = disk.append(file, b"bytes");
    _ = disk.set_len(file, 0);
    _ = disk.read(file);
    _ = disk.read_direct(file);
    _ = (disk.len(file), disk.exists("log"), disk.rename("log", "old"), disk.remove("old"), disk.sync_directory());
    Ok(())
}

async fn async_node<S: System>(cx: AsyncContext<S>, span: Duration, tick: Time) {
    let file = cx.disk(|disk| disk.open("log")).unwrap();
    _ = (cx.recv().await, cx.next_operation().await, cx.sleep(span).await, cx.sleep_until(tick).await);
    _ = (cx.timeout(span, async {}).await, cx.sync(file).await, cx.sync_directory().await, cx.spawn(async {}).await);
    _ = (cx.elapsed(), cx.wall_clock(), cx.rng(Draws::next), cx.set_role(Role::LEADER), cx.sometimes("a name", true));
}

fn blocking_code(io: &Io) -> std::io::Result<()> {
    let file = io.file("log")?;
    _ = (file.read(0, &mut [0]), file.write(0, b"bytes"), file.len(), file.set_len(0), file.sync(), file.cursor());
    _ = (io.sync_directory(), io.wait(async {}));
    Ok(())
}

fn sim(mut sim: Sim<u64>, span: Duration) {
    let server = sim.node(async move |cx| {
        let (from, _) = cx.recv().await;
        _ = (from.call(), cx.me(), cx.nodes(), cx.peers(), cx.send(from.address(), 0), cx.timeout(span, async {}).await);
    });
    sim.script(async move |t| {
        t.set_patience(span);
        _ = (t.isolate(server), t.cut((server, t.clients()), server), t.kill(server), t.power_off(server), t.pause(server));
        _ = (t.inject(Fault::loss(Ratio::from_percent(50))), t.each_fault().end(), t.heal(), t.storm(span).await);
        _ = t.change_disk(server, |disk| disk.remove("log")).await;
        _ = (t.role(Role::LEADER).await, t.role_among(Role::LEADER, server).await, t.role_of(server), t.event::<u64>().await);
        _ = (t.state::<u64>(server, "voters"), t.sleep(span).await);
        let hold = t.hold(server, t.clients());
        let message = hold.next().await;
        _ = (message.from(), message.to(), message.message());
        message.release();
        hold.held().await.into_iter().for_each(|message| message.discard());
    });
    sim.judge("fits", |_history| Verdict::Ok);
    _ = (sim.require_answers(), sim.expect_violation("panic"), sim.faults(Profile::Calm), sim.recovers_within(span));
    _ = (sim.buggify_points(&["small-batch"]), sim.allow(Real::Files), sim.time_limit(span));
}

fn hosts(mut sim: Hosts, span: std::time::Duration) {
    sim.script(async move |t| {
        t.set_patience(span);
        _ = (t.isolate("a"), t.cut("a", "b"), t.kill("a"), t.power_off("a"), t.pause("a"));
        _ = (t.inject(Fault::loss(Ratio::from_percent(50))), t.each_fault().end(), t.heal(), t.storm(span).await);
        _ = (t.change_disk("a", &["rm", "log"]), t.role_among(Role::LEADER, "a").await, t.role_of("a"));
        _ = (t.log("a", "ready").await, t.ready("a").await, t.until(async || Ok(true)).await, |point| t.after(point));
        let hold = t.hold("a", "b");
        let message = hold.next().await;
        _ = (message.from(), message.to(), message.message());
        message.release();
        hold.held().into_iter().for_each(|message| message.discard());
        Ok(())
    });
    _ = (sim.known("an entry"), sim.recovers_within(span), sim.time_limit(span), sim.faults(Profile::Calm));
}

fn hosts_with_a_workload(workload: Workload) {
    use stormglass::core::op::kv::{KvOp, KvRet};

    let mut sim = Hosts::<KvOp, KvRet>::with_workload(workload);
    sim.linearizable(KvModel);
}

mod turmoil {
    use stormglass::prelude::*;
    use stormglass_turmoil::fs::{File, FileType, Metadata, write};
    use stormglass_turmoil::prelude::*;
    use stormglass_turmoil::task::spawn_blocking;
    use stormglass_turmoil::{fs, net, task};
    use {HostDisk as _, Journal as _, VirtualDuration as _, http::Client as _, http::for_each_op as _};

    async fn application<A: Application>(server: ServerHost<A>, client: ClientHost<A>, outcome: Outcome<A::Ret>) {
        _ = (A::allows, A::conditions, A::drawn_settings, A::milestone, A::roles);
        _ = (server.wall_clock(), server.draws(), server.disk(), server.point("synced").await, server.sometimes("a name", true));
        _ = (client.next().await, client.complete(outcome));
        _ = File::open("folder").await.unwrap().sync_all().await;
    }
}
