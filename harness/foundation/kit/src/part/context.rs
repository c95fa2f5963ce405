//! The context of a step, in the types of one part.

use stormglass_core::context::Context;
use stormglass_core::id::Address;
use stormglass_core::random::Draws;
use stormglass_core::time::{Duration, Time};

use crate::{Command, Embeds, Index, Part, Protocol, StateMachine};

type Op<P> = <<P as Protocol>::Machine as StateMachine>::Command;
type Answer<P> = <<P as Protocol>::Machine as StateMachine>::Answer;

/// The [`Context`] of any system that embeds `P`, without its disk. It wraps the part's messages, timers and events.
///
/// A handler that takes `&mut impl PartContext<P>` needs no type parameter for the system, and can change only memory.
pub trait PartContext<P: Part> {
    /// See [`Context::send`].
    fn send(&mut self, to: impl Into<Address>, message: P::Message);
    /// See [`Context::set_timer`].
    fn set_timer(&mut self, timer: P::Timer, after: Duration);
    /// See [`Context::cancel_timer`].
    fn cancel_timer(&mut self, timer: P::Timer);
    /// See [`Context::emit`].
    fn emit(&mut self, event: P::Event);
    /// See [`Context::point`].
    fn point(&mut self, label: &'static str);
    /// See [`Context::sometimes`].
    fn sometimes(&mut self, _name: &'static str, _holds: bool) {}
    /// See [`Context::buggify`].
    #[must_use]
    fn buggify(&mut self, _name: &'static str) -> bool {
        false
    }
    /// See [`Context::work`].
    fn work(&mut self, span: Duration);
    /// See [`Context::elapsed`].
    fn elapsed(&self) -> Time;
    /// See [`Context::rng`].
    fn rng(&mut self) -> &mut Draws;
    /// Reports an executed command to the monitors of the state machine: see [`Embeds::executed`].
    fn executed(
        &mut self,
        index: Index,
        command: Command<Op<P>>,
        answer: Option<Answer<P>>,
        notices: &[(Address, Answer<P>)],
    ) where
        P: Protocol;
}

impl<P: Part, S: Embeds<P>> PartContext<P> for Context<'_, S> {
    fn send(&mut self, to: impl Into<Address>, message: P::Message) {
        Context::send(self, to, S::message(message));
    }

    fn set_timer(&mut self, timer: P::Timer, after: Duration) {
        Context::set_timer(self, S::timer(timer), after);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        Context::cancel_timer(self, S::timer(timer));
    }

    fn emit(&mut self, event: P::Event) {
        Context::emit(self, S::event(event));
    }

    fn point(&mut self, label: &'static str) {
        Context::point(self, label);
    }

    fn sometimes(&mut self, name: &'static str, holds: bool) {
        Context::sometimes(self, name, holds);
    }

    fn buggify(&mut self, name: &'static str) -> bool {
        Context::buggify(self, name)
    }

    fn work(&mut self, span: Duration) {
        Context::work(self, span);
    }

    fn elapsed(&self) -> Time {
        Context::elapsed(self)
    }

    fn rng(&mut self) -> &mut Draws {
        Context::rng(self)
    }

    fn executed(
        &mut self,
        index: Index,
        command: Command<Op<P>>,
        answer: Option<Answer<P>>,
        notices: &[(Address, Answer<P>)],
    ) where
        P: Protocol,
    {
        if let Some(event) = S::executed(index, command, answer, notices) {
            Context::emit(self, event);
        }
    }
}
