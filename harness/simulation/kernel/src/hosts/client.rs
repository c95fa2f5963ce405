//! A client and its operations.

use std::collections::VecDeque;

use stormglass_core::history::OperationId;
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::system::System;

#[derive(Clone)]
pub(crate) struct ClientState<S: System> {
    pub(crate) client: S::Client,
    pub(crate) process: ProcessId,
    /// Whether the time of its first start has come.
    pub(crate) has_booted: bool,
    /// The operation in progress.
    pub(crate) open: Option<OperationId>,
    /// The index in the plan of the last operation that it has begun.
    last: u32,
    /// Operations that are due: their indexes in the plan.
    pub(crate) waiting: VecDeque<u32>,
}

impl<S: System> ClientState<S> {
    pub(super) fn new(id: ClientId, client: S::Client) -> ClientState<S> {
        ClientState {
            client,
            process: ProcessId(u64::from(id.0)),
            has_booted: false,
            open: None,
            last: 0,
            waiting: VecDeque::new(),
        }
    }

    /// The indexes of its operations that are due, and have not ended.
    pub(crate) fn unfinished(&self) -> impl Iterator<Item = u32> {
        self.open.map(|_| self.last).into_iter().chain(self.waiting.iter().copied())
    }

    /// Removes and returns the next operation, if the client is free. Skips expired operations.
    pub(crate) fn next(&mut self, is_expired: impl Fn(u32) -> bool) -> Option<u32> {
        if self.open.is_some() {
            return None;
        }
        while let Some(index) = self.waiting.pop_front() {
            if !is_expired(index) {
                self.last = index;
                return Some(index);
            }
        }
        None
    }
}
