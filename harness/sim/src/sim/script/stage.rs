//! Connects a script with the kernel.
//!
//! A script runs in the steps of a client, where it cannot reach the world. So it leaves closures here. An *action* runs among the effects of its
//! step, in order with its messages. A *probe* runs after each event, until it has found what the script waits for.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::future::poll_fn;
use std::rc::{Rc, Weak};
use std::task::{Poll, Waker};

use stormglass_async::{AsyncContext, AsyncProcess};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kernel::{Director, STEP_MARK};
use stormglass_plan::script::PATIENCE;

use super::monitor::{Failure, Place};
use crate::sim::events::Event;

/// A script that continues this often after one event is in an endless loop.
const MOST_TURNS: usize = 100_000;

type Action<S> = Box<dyn FnOnce(&mut Director<'_, S>)>;
/// Returns whether it has just found something.
type Probe<S> = RefCell<dyn FnMut(&mut Director<'_, S>) -> bool>;

/// What a client carries if it runs a script. As a closure, it is compiled only for tests that have one.
pub(super) struct Hook(pub(super) Direct);
type Direct = Box<dyn Fn(&mut dyn Any)>;

/// The [`System::SCRIPT`] of a test.
pub(in crate::sim) fn direct<S: System<Client = AsyncProcess<S>>>(world: &mut dyn Any) {
    let hook = Director::<S>::of(world).client().attachment.clone();
    hook.as_deref().and_then(<dyn Any>::downcast_ref::<Hook>).expect("the last client runs the script").0(
        world,
    );
}

pub(super) struct Stage<S: System> {
    pub(super) cx: AsyncContext<S>,
    actions: RefCell<VecDeque<Action<S>>>,
    probes: RefCell<Vec<Weak<Probe<S>>>>,
    /// The nodes that are up.
    pub(super) nodes: RefCell<Vec<(NodeId, AsyncContext<S>)>>,
    pub(super) notes: Rc<Notes>,
}

/// The part that does not depend on the system.
#[derive(Default)]
pub(super) struct Notes {
    /// How many events of the run the script has seen.
    pub(super) ticks: Cell<u64>,
    /// How many faults and storms it has begun.
    pub(super) begun: Cell<usize>,
    /// All that hosts have emitted. A wait takes its event out.
    pub(super) events: RefCell<Vec<Option<(Address, Event)>>>,
    /// How many of them came before the script last began or ended a fault.
    pub(super) outdated: Cell<usize>,
    pub(super) patience: Cell<Duration>,
    /// Where it last began a step.
    pub(super) place: Cell<Option<Place>>,
    pub(super) reads: RefCell<Reads>,
    pub(super) failure: RefCell<Option<Failure>>,
    pub(super) has_ended: Cell<bool>,
}

/// What the script has read of the nodes.
#[derive(Default)]
pub(super) struct Reads {
    /// The values as text, while they are recorded.
    pub(super) seen: Option<Vec<String>>,
    /// Whether a state was absent.
    pub(super) has_missed: bool,
    /// The names of states. One that a running node has lacked, and that was never found, has the failure that says so.
    pub(super) names: SortedMap<String, Option<Failure>>,
}

impl Notes {
    /// The script stops at its next wait. Only its first failure counts.
    pub(super) fn fail(&self, failure: Failure) {
        self.failure.borrow_mut().get_or_insert(failure);
    }

    /// The same for a failure that belongs to no single step.
    fn fail_whole(&self, message: String, help: &str) {
        let last = self.place.get().map(|it| format!("its last step began at {}:{}", it.file(), it.line()));
        self.fail(Failure {
            message,
            place: None,
            evidence: last.into_iter().chain([help.to_owned()]).collect(),
        });
    }
}

impl<S: System<Node = AsyncProcess<S>, Event = Event>> Stage<S> {
    pub(super) fn new(cx: AsyncContext<S>) -> Stage<S> {
        let notes = Rc::new(Notes { patience: PATIENCE.into(), ..Notes::default() });
        Stage {
            cx,
            actions: RefCell::default(),
            probes: RefCell::default(),
            nodes: RefCell::default(),
            notes,
        }
    }

    /// Does something after the effects that the script has had so far. An error fails the script.
    pub(super) fn act(
        &self,
        place: Place,
        action: impl FnOnce(&mut Director<'_, S>) -> Result<(), String> + 'static,
    ) {
        let notes = self.notes.clone();
        notes.place.set(Some(place));
        self.actions.borrow_mut().push_back(Box::new(move |director| {
            if notes.failure.borrow().is_none() {
                action(director).unwrap_or_else(|message| notes.fail(Failure::at(place, message)));
            }
        }));
        self.cx.point(STEP_MARK);
    }

    /// The same for the beginning or the end of a fault, after which earlier events no longer count.
    pub(super) fn change(
        &self,
        place: Place,
        action: impl FnOnce(&mut Director<'_, S>) -> Result<(), String> + 'static,
    ) {
        self.notes.outdated.set(self.notes.events.borrow().len());
        self.act(place, action);
    }

    /// Adds a line to the story.
    pub(super) fn announce(&self, place: Place, text: String) {
        self.act(place, move |director| {
            director.steps().announce(&format!("{text}   (line {})", place.line()));
            Ok(())
        });
    }

    /// Waits until `find` returns something. It is first called when the effects of the current step have happened.
    pub(super) async fn probe<T: 'static>(
        &self,
        mut find: impl FnMut(&mut Director<'_, S>) -> Option<T> + 'static,
    ) -> T {
        let slot = Rc::new(RefCell::new((None, Waker::noop().clone())));
        let shared = slot.clone();
        let probe: Rc<Probe<S>> = Rc::new(RefCell::new(move |director: &mut Director<'_, S>| {
            let (found, waker) = &mut *shared.borrow_mut();
            *found = find(director);
            found.as_ref().inspect(|_| waker.wake_by_ref()).is_some()
        }));
        self.probes.borrow_mut().push(Rc::downgrade(&probe));
        poll_fn(|cx| {
            let (found, waker) = &mut *slot.borrow_mut();
            waker.clone_from(cx.waker());
            found.take().map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }

    pub(super) fn direct(&self, director: &mut Director<'_, S>) {
        if director.is_at_mark() {
            let action = self.actions.borrow_mut().pop_front();
            return action.into_iter().for_each(|action| action(director));
        }
        let notes = &*self.notes;
        notes.events.borrow_mut().extend(director.emitted().map(|(host, event)| Some((host, event.clone()))));
        if let Some(limit) = director.steps().exceeded_limit() {
            notes.fail_whole(
                format!("the script has not returned after {limit}"),
                "if it needs longer, call `sim.time_limit`",
            );
        }
        let is_first = notes.ticks.replace(notes.ticks.get() + 1) == 0;
        for turn in 0.. {
            if notes.has_ended.get() {
                return director.finish();
            }
            if turn == MOST_TURNS {
                notes.fail_whole("the script loops, and lets no time pass".to_owned(), "sleep in that loop");
            }
            self.look_at_nodes(director);
            if !(is_first && turn == 0 || notes.failure.borrow().is_some() || self.run_probes(director)) {
                return;
            }
            director.wake();
        }
    }

    /// Stops at the first probe that finds something, because the script may then change what the others would find.
    fn run_probes(&self, director: &mut Director<'_, S>) -> bool {
        let probes = &mut *self.probes.borrow_mut();
        probes.retain(|probe| probe.strong_count() > 0);
        let found =
            probes.iter().position(|probe| probe.upgrade().is_some_and(|probe| probe.borrow_mut()(director)));
        found.map(|index| probes.remove(index)).is_some()
    }

    fn look_at_nodes(&self, director: &Director<'_, S>) {
        let nodes = &mut *self.nodes.borrow_mut();
        nodes.clear();
        for &node in director.plan().cluster.nodes() {
            if let Some(process) = director.node(node) {
                nodes.push((node, process.context.clone()));
            }
        }
    }

    /// The context of a node, if it is up.
    pub(super) fn node(&self, node: NodeId) -> Option<AsyncContext<S>> {
        self.nodes.borrow().iter().find(|(id, _)| *id == node).map(|(_, cx)| cx.clone())
    }
}
