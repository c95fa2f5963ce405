//! Follows the orders that the faults of a platform give to a node.
//!
//! An order to stop waits until the program is ready, as an operator would. It stays in the commons until the program has started again, so it
//! outlasts a loss of power. `Replace` becomes `Move` when the old container is gone, and `Move` becomes `Restart` when it has its new address.

use stormglass_core::id::NodeId;
use stormglass_core::platform::{Action as Ordered, Order, Outcome};
use stormglass_core::time::Duration;
use stormglass_linux::{Job, containers};

use super::ProgramNode;
use super::service::{Action, Stage};
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Timer};
use crate::system::host::exits::Excuse;
use crate::system::output::text::printable;

const FIRST_MOMENT: Duration = Duration::from_millis(200);

impl ProgramNode {
    /// Does what its orders and its stage allow. It is called at the end of every step.
    pub(super) fn follow_orders(&mut self, cx: &mut Cx<'_>) {
        if cx.commons().platform.orders.is_empty() && !self.service.incarnation.lacks_descriptors {
            return;
        }
        let is_over = self.is_over(cx) || self.host.has_failed();
        self.follow_exhaustions(cx);
        for order in Vec::from_iter(self.orders(cx).filter(|it| it.action != Ordered::ExhaustDescriptors)) {
            let is_due = !order.has_begun && self.has_turn(order, cx);
            match (order.action, self.service.stage) {
                (_, stage) if is_over || matches!(stage, Stage::Finished | Stage::Stopped) => {
                    self.finish_order(order, cx);
                }
                (Ordered::OomKill, Stage::Running(job) | Stage::Stopping(job)) => {
                    self.kill_largest(order, job, cx);
                }
                (Ordered::OomKill, _) => self.finish_order(order, cx),
                (_, Stage::Running(_)) if order.has_begun => self.complete_restart(order, cx),
                (_, Stage::Running(_)) if is_due && self.may_be_stopped(cx) => self.begin_restart(order, cx),
                // One stop serves all orders that come before the next start.
                (_, Stage::Stopping(_) | Stage::Held) if is_due => mark_begun(order, cx),
                _ => {}
            }
        }
        if self.service.stage == Stage::Held && !self.is_held(cx) {
            self.schedule(Action::Boot, Duration::ZERO, cx);
        }
    }

    /// Whether a fault keeps it stopped.
    pub(super) fn is_held(&self, cx: &mut Cx<'_>) -> bool {
        self.orders(cx).any(|it| it.has_begun && it.is_held && it.action != Ordered::ExhaustDescriptors)
    }

    /// Whether a new container must take the place of the one that has stopped.
    pub(super) fn is_replaced(&self, cx: &mut Cx<'_>) -> bool {
        self.is_like_docker() && self.orders(cx).any(|it| it.has_begun && it.action == Ordered::Replace)
    }

    pub(super) fn note_replacement(&self, cx: &mut Cx<'_>) {
        let own = cx.commons().platform.orders.iter_mut().filter(|it| it.node == self.id() && it.has_begun);
        for order in own.filter(|it| it.action == Ordered::Replace) {
            order.action = if order.keeps_address { Ordered::Restart } else { Ordered::Move };
        }
    }

    /// Whether this start must have another address. Later ones keep it.
    pub(super) fn take_move(&self, cx: &mut Cx<'_>) -> bool {
        let own = cx.commons().platform.orders.iter_mut().filter(|it| it.node == self.id() && it.has_begun);
        own.filter(|it| it.action == Ordered::Move).map(|it| it.action = Ordered::Restart).count() > 0
    }

    /// A call has failed, because a fault has exhausted the descriptors.
    pub(super) fn note_refused_descriptor(&mut self, cx: &mut Cx<'_>) {
        let before = self.service.incarnation.shortage.replace((Excuse::NoDescriptors, cx.elapsed()));
        if before.is_none_or(|(_, at)| cx.elapsed().since(at).as_millis() > 1_000) {
            cx.emit(Event::Platform("gets no descriptor: too many open files".to_owned()));
        }
        self.note_fault(cx);
        let order = self.orders(cx).find(|it| it.action == Ordered::ExhaustDescriptors);
        cx.commons().platform.outcomes.extend(order.map(|it| Outcome {
            fault: it.fault,
            ended: 0,
            refused: 1,
        }));
    }

    fn orders<'c>(&self, cx: &'c mut Cx<'_>) -> impl Iterator<Item = Order> + use<'c> {
        let id = self.id();
        cx.commons().platform.orders.iter().copied().filter(move |it| it.node == id)
    }

    /// A fault exhausts the descriptors of the container that runs when it begins. A later one has its own.
    fn follow_exhaustions(&mut self, cx: &mut Cx<'_>) {
        let incarnation = &self.service.incarnation;
        let (has_run, mut is_meant) = (incarnation.began < cx.elapsed(), false);
        let own = cx.commons().platform.orders.iter_mut().filter(|it| it.node == self.id());
        for order in own.filter(|it| it.action == Ordered::ExhaustDescriptors) {
            let is_new = !std::mem::replace(&mut order.has_begun, true);
            is_meant |= incarnation.lacks_descriptors || is_new && has_run;
        }
        if let Stage::Running(job) | Stage::Stopping(job) = self.service.stage {
            self.limit_descriptors(is_meant.then_some(job));
        }
    }

    fn limit_descriptors(&mut self, job: Option<Job>) {
        if std::mem::replace(&mut self.service.incarnation.lacks_descriptors, job.is_some()) != job.is_some()
        {
            self.host
                .machine_mut()
                .into_iter()
                .for_each(|machine| containers::exhaust_descriptors(machine, job));
        }
    }

    /// Whether its start is over, as far as anything can show that.
    fn is_settled(&self) -> bool {
        let incarnation = &self.service.incarnation;
        incarnation.is_ready || incarnation.was_healthy || !self.shares_state() && !self.has_ready_pattern()
    }

    /// A server may listen before it handles signals, so it gets no stop signal in the first moment after that.
    fn may_be_stopped(&self, cx: &mut Cx<'_>) -> bool {
        let left = FIRST_MOMENT.saturating_sub(cx.elapsed().since(self.service.incarnation.ready_at));
        if self.is_settled() && !left.is_zero() {
            cx.set_timer(Timer::Order, left);
        }
        self.is_settled() && left.is_zero()
    }

    /// The nodes of a group are replaced one after another.
    fn has_turn(&self, order: Order, cx: &mut Cx<'_>) -> bool {
        order.action != Ordered::Replace || self.in_line(order, cx).first() == Some(&self.id())
    }

    /// The nodes of its group that have an order of this fault.
    fn in_line(&self, order: Order, cx: &mut Cx<'_>) -> Vec<NodeId> {
        let (orders, group) = (&cx.commons().platform.orders, self.member.layout.nodes_of(self.group));
        orders
            .iter()
            .filter(|it| it.fault == order.fault && group.contains(&it.node))
            .map(|it| it.node)
            .collect()
    }

    fn begin_restart(&mut self, order: Order, cx: &mut Cx<'_>) {
        mark_begun(order, cx);
        self.note_fault(cx);
        let signal = containers::signal_name(self.launch().container.stop_signal());
        cx.emit(Event::Platform(format!("gets its stop signal {signal}")));
        self.stop(cx);
    }

    /// The program has started again. If other nodes are restarted next, they wait until it is ready.
    fn complete_restart(&mut self, order: Order, cx: &mut Cx<'_>) {
        let (settings, layout) = (&self.member.settings, &self.member.layout);
        let mut next = self.in_line(order, cx);
        next.retain(|&node| node != self.id());
        let groups = (0..settings.groups.len())
            .filter(|&it| next.is_empty() && settings.groups[it].restarts_with.contains(&self.group));
        let dependents = Vec::from_iter(groups.flat_map(|it| layout.nodes_of(it)).copied());
        let commons = cx.commons();
        let has_successor = commons
            .platform
            .orders
            .iter()
            .any(|it| it.fault == order.fault && !it.has_begun && next.contains(&it.node));
        if (has_successor || !dependents.is_empty()) && !self.is_settled() {
            return;
        }
        for &node in dependents.iter().filter(|it| !commons.spared.contains(it)) {
            commons.platform.orders.push(Order {
                node,
                action: Ordered::Restart,
                is_held: false,
                has_begun: false,
                ..order
            });
        }
        wake(&dependents, cx);
        self.finish_order(order, cx);
    }

    fn kill_largest(&mut self, order: Order, job: Job, cx: &mut Cx<'_>) {
        self.note_fault(cx);
        self.service.incarnation.shortage = Some((Excuse::OomKill, cx.elapsed()));
        let (mut killed, launch) =
            (None, &self.member.settings.groups[self.group].versions[self.version].launch);
        let mut events = self.host.step(&self.member, launch, cx, |input| {
            killed = containers::kill_largest(input.machine, job, input.host);
            Ok(())
        });
        if let Some((name, is_first)) = killed {
            let text = format!("loses its process `{}` by an OOM kill", printable(name.as_bytes()));
            cx.commons().platform.outcomes.push(Outcome { fault: order.fault, ended: 1, refused: 0 });
            cx.emit(if is_first { Event::Down(text) } else { Event::Platform(text) });
            if is_first {
                events.clear();
                self.end("a fault has killed it", cx);
                (self.service.restarts, self.service.backoff) = Default::default();
                self.schedule(Action::Boot, self.group().restart_after, cx);
                self.step(cx, |input| input.machine.kill(None, input.host));
            }
        }
        self.handle(events, cx);
        self.finish_order(order, cx);
    }

    fn finish_order(&self, order: Order, cx: &mut Cx<'_>) {
        let platform = &mut cx.commons().platform;
        platform.orders.retain(|it| *it != order);
        platform.outcomes.push(Outcome { fault: order.fault, ..Outcome::default() });
        wake(&self.in_line(order, cx), cx);
    }
}

fn mark_begun(order: Order, cx: &mut Cx<'_>) {
    let platform = &mut cx.commons().platform;
    platform.orders.iter_mut().filter(|it| **it == order).for_each(|it| it.has_begun = true);
    platform.outcomes.push(Outcome { fault: order.fault, ended: 1, refused: 0 });
}

fn wake(nodes: &[NodeId], cx: &mut Cx<'_>) {
    let woken = &mut cx.commons().woken;
    for &node in nodes {
        if !woken.contains(&node.into()) {
            woken.push(node.into());
        }
    }
}
