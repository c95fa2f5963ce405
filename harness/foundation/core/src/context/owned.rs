//! A [`Context`] without borrows, for async functions.
//!
//! A [`Context`] borrows the clock, the disk and the list of effects for one step. A future lives longer than one step, so it
//! cannot hold these borrows. [`OwnedContext`] takes the values at the beginning of a step and returns them at its end.

use std::mem;

use crate::clock::LocalClock;
use crate::context::{Context, Effect};
use crate::disk::Disk;
use crate::random::{CausalId, Draws, Purpose, Seed};
use crate::reach::Reach;
use crate::system::System;
use crate::time::{Duration, Time};

/// A context that owns its values during a step. Between steps it is empty.
pub struct OwnedContext<S: System> {
    now: Time,
    clock: LocalClock,
    draws: Draws,
    disk: Disk,
    effects: Vec<Effect<S>>,
    work: Duration,
    reach: Reach,
}

impl<S: System> OwnedContext<S> {
    /// Creates an empty context.
    #[must_use]
    pub fn new() -> OwnedContext<S> {
        OwnedContext {
            now: Time::ZERO,
            clock: LocalClock::new(),
            draws: Draws::new(CausalId::root(Seed(0), Purpose::Node), Purpose::Node),
            disk: Disk::new(),
            effects: Vec::new(),
            work: Duration::ZERO,
            reach: Reach::default(),
        }
    }

    /// Takes the values of `cx`, at the beginning of a step.
    #[inline]
    pub fn begin(&mut self, cx: &mut Context<'_, S>) {
        self.now = cx.now;
        self.clock = *cx.clock;
        self.swap(cx);
    }

    /// Returns the values to `cx`. Call this at the end of every step, even after an error.
    #[inline]
    pub fn end(&mut self, cx: &mut Context<'_, S>) {
        self.swap(cx);
    }

    fn swap(&mut self, cx: &mut Context<'_, S>) {
        mem::swap(&mut self.draws, &mut cx.draws);
        // The disk is the largest value, and many nodes and clients never use it.
        if !(self.disk.is_pristine() && cx.disk.is_pristine()) {
            mem::swap(&mut self.disk, cx.disk);
        }
        mem::swap(&mut self.effects, cx.effects);
        mem::swap(&mut self.work, &mut cx.work);
        if let Some(reach) = &mut cx.reach
            && !(self.reach.is_empty() && reach.is_empty())
        {
            mem::swap(&mut self.reach, reach);
        }
    }

    /// Calls `act` with the context of the current step.
    #[inline]
    pub fn with<T>(&mut self, act: impl FnOnce(&mut Context<'_, S>) -> T) -> T {
        let mut cx = Context {
            commons: None,
            now: self.now,
            clock: &self.clock,
            draws: self.draws.clone(),
            disk: &mut self.disk,
            effects: &mut self.effects,
            work: self.work,
            reach: Some(&mut self.reach),
        };
        let done = act(&mut cx);
        let Context { draws, work, .. } = cx;
        (self.draws, self.work) = (draws, work);
        done
    }

    /// The random number generator of the current step.
    #[inline]
    pub fn rng(&mut self) -> &mut Draws {
        &mut self.draws
    }
}

impl<S: System> Default for OwnedContext<S> {
    fn default() -> Self {
        OwnedContext::new()
    }
}
