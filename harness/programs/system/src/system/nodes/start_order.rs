//! When a node may start, and when it counts as started for other nodes and for clients.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use stormglass_core::finding::Sign;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::Duration;
use stormglass_files::programs::{Dependency, Restart};

use super::ProgramNode;
use super::service::{Action, Probes, Stage};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Message, Timer};
use crate::system::settings::group::Group;
use crate::system::workloads::kind::WorkloadKind;

/// A container that has never listened on a port is ready when it has run for this long.
const SILENT: Duration = Duration::from_secs(5);
/// The same for a closure of a test.
const SILENT_CLOSURE: Duration = Duration::from_millis(500);
/// A server may need this long to listen on a real machine, although it only computes.
const RACE: Duration = Duration::from_secs(1);

impl ProgramNode {
    pub(super) fn id(&self) -> NodeId {
        self.member.address.node().expect("this is a node")
    }

    pub(super) fn shares_state(&self) -> bool {
        self.member.settings.promises.shares_state
    }

    /// Whether the last test command has ended.
    pub(super) fn is_over(&self, cx: &mut Cx<'_>) -> bool {
        self.member.settings.promises.workload == WorkloadKind::Commands
            && ClusterState::of(cx).starts.is_over
    }

    /// The host boots, or its program is started again after a fault.
    pub(super) fn join(&mut self, cx: &mut Cx<'_>) {
        if !self.shares_state() {
            return;
        }
        self.end_helpers("a fault has killed it", cx);
        let (is_set_up, syncs) = (ClusterState::of(cx).is_set_up, syncs(ClusterState::of(cx)));
        (self.syncs, cx.commons().holds_faults) =
            (syncs, self.member.settings.set_up.holds_faults && !is_set_up);
        if self.group().is_spared && !cx.commons().spared.contains(&self.id()) {
            cx.commons().spared.push(self.id());
        }
    }

    /// The stage in which it stays instead of starting its program, if any.
    pub(super) fn held_stage(&self, cx: &mut Cx<'_>) -> Option<Stage> {
        if self.is_suite() {
            return self.is_idle_suite(cx).then_some(Stage::Finished);
        }
        let state = self.shares_state().then(|| ClusterState::of(cx))?;
        match state.reached(self.id()) {
            reached if reached.has_finished => Some(Stage::Finished),
            reached if reached.is_given_up && !reached.was_ready => Some(Stage::Finished),
            reached if reached.has_started => None,
            _ => state.awaited(self.group(), &self.member).map(|(group, what)| Stage::Waiting(group, what)),
        }
    }

    /// The name of a group that waits for this one in such a way.
    pub(crate) fn dependent(&self, is_meant: fn(Dependency) -> bool) -> Option<&'static str> {
        let waits = |&(other, what): &(usize, Dependency)| other == self.group && is_meant(what);
        self.member.settings.groups.iter().find(|it| it.depends_on.iter().any(waits)).map(|it| it.name)
    }

    /// It has become unhealthy. Compose gives up if another service still waits for it.
    pub(super) fn fail_dependents(&mut self, why: &str, cx: &mut Cx<'_>) {
        if self.is_optional() && !ClusterState::of(cx).reached(self.id()).was_ready {
            return self.give_up(&format!("is unhealthy: {why}"), cx);
        }
        let Some(other) = self.dependent(|what| what == Dependency::Healthy) else { return };
        if !ClusterState::of(cx).reached(self.id()).was_ready {
            let (name, log) = (self.group().name, self.host.evidence().text());
            self.service.stage = Stage::Stopped;
            self.host.fail(format!("`{other}` cannot start, because `{name}` is unhealthy: {why}; if it is only slow, give its health check a longer start period\n{log}"), cx);
        }
    }

    /// Whether other groups wait for it, and all of them can do without it.
    pub(super) fn is_optional(&self) -> bool {
        let waits = |other: &&Group| other.depends_on.iter().any(|&(it, _)| it == self.group);
        let mut dependents = self.member.settings.groups.iter().filter(waits).peekable();
        dependents.peek().is_some() && dependents.all(|it| it.optional.contains(&self.group))
    }

    /// Its first start has failed, and the other groups go on without it.
    pub(super) fn give_up(&mut self, why: &str, cx: &mut Cx<'_>) {
        cx.emit(Event::Note(Sign::OptionalService.note(
            self.group().name,
            format!("the optional service `{}` is not tested, because it {why}", self.group().name),
        )));
        cx.emit(Event::GivenUp);
        ClusterState::note(&self.member, cx, |reached| reached.is_given_up = true);
    }

    /// A packet has arrived. Computing takes no time here, so a server that only computes before it listens wins every race against a container
    /// that waits only for its start. Without a restart policy, such a container would stay down after it has lost one.
    pub(super) fn warn_of_race(&self, from: Address, cx: &mut Cx<'_>) {
        let is_early = cx.elapsed().since(self.service.incarnation.began) < RACE && self.is_like_docker();
        let Some(node) = from.node().filter(|_| is_early) else { return };
        let other = &self.member.settings.groups[self.member.layout.position(node).0];
        let state = ClusterState::of(cx);
        if other.restart == Some(Restart::No)
            && other.depends_on.iter().any(|&(group, _)| group == self.group)
            && other.depends_on.iter().all(|&(_, what)| what == Dependency::Started)
            && !state.is_set_up
            && state.contacts.insert((node, self.id()))
            && self.listens()
        {
            let (name, own) = (other.name, self.group().name);
            cx.emit(Event::Note(Sign::StartOrder.note(name, format!(
                "`{name}` connects to `{own}` at its start, and waits only until that has started; under Docker, `{own}` may not listen yet, which is not tested, so wait until it is healthy"
            ))));
        }
    }

    /// A lookup has found the container of this host. Containers that do not wait for each other all have their names from the first moment
    /// here, but Docker starts them in any order.
    pub(super) fn warn_of_early_lookup(&self, host: Ipv4Addr, cx: &mut Cx<'_>) {
        let Some(node) = self.member.layout.host_at(host).and_then(Address::node) else { return };
        let (groups, other) = (&self.member.settings.groups, self.member.layout.position(node).0);
        if self.group().restart == Some(Restart::No)
            && self.group().depends_on.iter().all(|&(_, what)| what == Dependency::Started)
            && cx.elapsed().since(self.service.incarnation.began) < RACE
            && self.service.is_first_start
            && !ClusterState::of(cx).is_set_up
            && !with_dependencies(groups, self.group).contains(&other)
        {
            let (own, other) = (self.group().name, groups[other].name);
            cx.emit(Event::Note(Sign::StartOrder.note(own, format!(
                "`{own}` looks up `{other}` at its start, and does not wait for it; under Docker, that name may not exist yet, which is not tested, so add `depends_on` or `restart`"
            ))));
        }
    }

    pub(super) fn describe_wait(&self, group: usize, what: Dependency) -> String {
        let what = match what {
            Dependency::Started => "start",
            Dependency::Ready => "be ready",
            Dependency::Healthy => "be healthy",
            _ => "finish",
        };
        format!("`{}` to {what}", self.member.settings.groups[group].name)
    }

    /// Its program has started.
    pub(super) fn note_start(&mut self, cx: &mut Cx<'_>) {
        if !self.shares_state() || self.is_suite() {
            return;
        }
        self.service.probes = Probes::default();
        if let Some(check) = &self.launch().health {
            self.service.incarnation.starting_until = cx.elapsed() + check.start_period;
        }
        self.await_probe(cx);
        if !self.has_ready_pattern() && !ClusterState::of(cx).reached(self.id()).has_listened {
            cx.set_timer(Timer::Silent, if self.launch().is_test() { SILENT_CLOSURE } else { SILENT });
        }
        ClusterState::note(&self.member, cx, |reached| reached.has_started = true);
        let own = self.member.address;
        cx.commons().woken.retain(|&other| other != own);
        cx.commons().woken.push(own);
    }

    /// Its program has run for a while without listening on a port.
    pub(super) fn on_silence(&mut self, cx: &mut Cx<'_>) {
        if !self.service.incarnation.is_ready
            && !self.launch().is_test()
            && self.member.settings.promises.workload != WorkloadKind::Commands
        {
            let name = self.group().name;
            cx.emit(Event::Note(Sign::StartOrder.note(name, format!("`{name}` listens on no port after {SILENT} and has no health check, so it counts as ready whatever it does"))));
        }
        self.become_ready(cx);
    }

    /// Whether clients need not wait for it any longer.
    pub(super) fn serves_clients(&self, cx: &mut Cx<'_>) -> bool {
        let has_steps_left =
            self.shares_state() && ClusterState::of(cx).has_steps_left(self.id(), &self.member);
        let is_given_up = self.shares_state() && ClusterState::of(cx).reached(self.id()).is_given_up;
        is_given_up
            || self.service.stage == Stage::Finished
            || self.service.incarnation.is_ready && !has_steps_left
    }

    pub(super) fn answer_clients(&mut self, cx: &mut Cx<'_>) {
        if self.serves_clients(cx) {
            self.waiting.drain(..).for_each(|client| cx.send(client, Message::Ready));
        }
    }

    /// The state of the cluster has changed, or another host has released a lock.
    pub(super) fn on_woken(&mut self, cx: &mut Cx<'_>) {
        let state = ClusterState::of(cx);
        let must_sync = std::mem::replace(&mut self.syncs, syncs(state)) != self.syncs
            && self.launch().container.image.is_some();
        if state.is_set_up && !std::mem::replace(&mut state.is_announced, true) {
            cx.emit(Event::SetUp);
        }
        match self.service.stage {
            Stage::Waiting(..) => return self.proceed(Action::Boot, cx),
            Stage::Running(_) => self.step(cx, |input| {
                if must_sync {
                    input.machine.sync_all(input.host);
                }
            }),
            _ => {}
        }
        self.answer_clients(cx);
        self.start_step(cx);
        self.serve_tests(cx);
    }
}

/// Containers sync their disks whenever this number grows: at the end of the set-up, and when a later job has finished.
fn syncs(state: &ClusterState) -> usize {
    if state.is_set_up { 1 + state.finished() } else { 0 }
}

/// A group, and all for which it waits, directly or through others.
fn with_dependencies(groups: &[Group], first: usize) -> BTreeSet<usize> {
    let (mut all, mut open) = (BTreeSet::new(), vec![first]);
    while let Some(group) = open.pop() {
        if all.insert(group) {
            open.extend(groups[group].depends_on.iter().map(|&(other, _)| other));
        }
    }
    all
}
