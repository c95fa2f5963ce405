//! The faults that a script has begun, and the messages that they hold.

use std::cell::RefCell;
use std::fmt;
use std::panic::Location;
use std::rc::Rc;

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedSet;
use stormglass_kernel::Held;

use super::Script;
use crate::sim::envelope::Envelope;
use crate::sim::{Message, Round, Value};

/// A fault that a [`Script`] has begun. Dropping this does not end it.
pub struct ActiveFault<M: Message, O: Value = Round, R: Value = u64> {
    script: Script<M, O, R>,
    number: usize,
    /// The messages that `next` has returned.
    returned: Rc<RefCell<SortedSet<CausalId>>>,
}

/// A message in a [hold](Script::hold). If the script neither releases nor discards it, it continues when the hold ends.
pub struct HeldMessage<M: Message, O: Value = Round, R: Value = u64> {
    script: Script<M, O, R>,
    held: Held<M>,
}

impl<M: Message, O: Value, R: Value> ActiveFault<M, O, R> {
    pub(super) fn new(script: Script<M, O, R>, number: usize) -> Self {
        ActiveFault { script, number, returned: Rc::default() }
    }

    /// Ends the fault. Stopped nodes start again as soon as the script waits, and held messages continue with new delays.
    #[track_caller]
    pub fn end(self) {
        let number = self.number;
        self.script.stage.change(Location::caller(), move |director| director.steps().end(number));
    }

    /// Waits for the first held message that this method has not returned yet.
    #[track_caller]
    pub fn next(&self) -> impl Future<Output = HeldMessage<M, O, R>> {
        let (place, number, returned) = (Location::caller(), self.number, self.returned.clone());
        async move {
            let next = self.script.stage.probe(move |director| {
                director.held(number).find(|it| returned.borrow_mut().insert(it.id)).as_ref().map(opened)
            });
            HeldMessage {
                held: self.script.wait(place, "a held message", next, &Vec::new).await,
                script: self.script.clone(),
            }
        }
    }

    /// The messages that it holds now, in the order in which they were sent.
    pub async fn held(&self) -> Vec<HeldMessage<M, O, R>> {
        let number = self.number;
        let all = self
            .script
            .stage
            .probe(move |director| Some(Vec::from_iter(director.held(number).map(|it| opened(&it)))));
        all.await.into_iter().map(|held| HeldMessage { script: self.script.clone(), held }).collect()
    }
}

fn opened<M: Clone>(&Held { id, from, to, message }: &Held<&Envelope<M>>) -> Held<M> {
    Held { id, from, to, message: message.message.clone() }
}

impl<M: Message, O: Value, R: Value> HeldMessage<M, O, R> {
    /// Its sender.
    #[must_use]
    pub const fn from(&self) -> Address {
        self.held.from
    }

    /// Its receiver.
    #[must_use]
    pub const fn to(&self) -> Address {
        self.held.to
    }

    /// Its content.
    #[must_use]
    pub const fn message(&self) -> &M {
        &self.held.message
    }

    /// Delivers it as soon as the script lets time pass. Messages arrive in the order in which they are released.
    #[track_caller]
    pub fn release(self) {
        let id = self.held.id;
        self.script.stage.act(Location::caller(), move |director| director.settle(id, true));
    }

    /// Loses it.
    #[track_caller]
    pub fn discard(self) {
        let id = self.held.id;
        self.script.stage.act(Location::caller(), move |director| director.settle(id, false));
    }
}

impl<M: Message, O: Value, R: Value> fmt::Debug for HeldMessage<M, O, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} → {}  {:?}", self.from(), self.to(), self.message())
    }
}
