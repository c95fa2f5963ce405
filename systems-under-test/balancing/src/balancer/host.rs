//! What balancers and servers need from the node that runs them.

use stormglass_core::context::Context;
use stormglass_core::id::Address;
use stormglass_core::random::Draws;
use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};

use super::event::Event;
use super::message::{Message, Timer};

/// The [`Context`] of any system whose messages, timers and events can be made from those of this module.
pub trait Host {
    /// See [`Context::elapsed`].
    fn elapsed(&self) -> Time;
    /// See [`Context::rng`].
    fn rng(&mut self) -> &mut Draws;
    /// See [`Context::first_period`]. By default, it is the whole period.
    fn first_period(&mut self, period: Duration) -> Duration {
        period
    }
    /// See [`Context::send`].
    fn send(&mut self, to: Address, message: Message);
    /// See [`Context::set_timer`].
    fn set_timer(&mut self, timer: Timer, after: Duration);
    /// See [`Context::cancel_timer`].
    fn cancel_timer(&mut self, timer: Timer);
    /// See [`Context::emit`].
    fn emit(&mut self, event: Event);
    /// See [`Context::sometimes`]. By default, it does nothing.
    fn sometimes(&mut self, _name: &'static str, _holds: bool) {}
}

impl<S: System<Message: From<Message>, Timer: From<Timer>, Event: From<Event>>> Host for Context<'_, S> {
    fn elapsed(&self) -> Time {
        Context::elapsed(self)
    }

    fn first_period(&mut self, period: Duration) -> Duration {
        Context::first_period(self, period)
    }

    fn rng(&mut self) -> &mut Draws {
        Context::rng(self)
    }

    fn send(&mut self, to: Address, message: Message) {
        Context::send(self, to, message.into());
    }

    fn set_timer(&mut self, timer: Timer, after: Duration) {
        Context::set_timer(self, timer.into(), after);
    }

    fn cancel_timer(&mut self, timer: Timer) {
        Context::cancel_timer(self, timer.into());
    }

    fn sometimes(&mut self, name: &'static str, holds: bool) {
        Context::sometimes(self, name, holds);
    }

    fn emit(&mut self, event: Event) {
        Context::emit(self, event.into());
    }
}
