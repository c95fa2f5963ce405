//! Prevents `tracing` from caching that a log statement is disabled.
//!
//! `tracing` caches for each log statement, globally for the process, whether any subscriber is interested. With a single subscriber, it asks only
//! the thread that reaches the statement first. If that thread has no listener, the statement stays disabled for all threads. While two subscribers
//! exist that answer "sometimes", `tracing` asks every time.

use std::fmt;

use tracing::span::{Attributes, Id, Record};
use tracing::subscriber::Interest;
use tracing::{Dispatch, Event, Metadata, Subscriber};

/// Two subscribers that record nothing, but disable the cache while this value exists.
#[derive(Clone)]
pub(crate) struct InterestGuard {
    _pair: [Dispatch; 2],
}

impl InterestGuard {
    pub(crate) fn new() -> InterestGuard {
        InterestGuard { _pair: [Dispatch::new(SometimesInterested), Dispatch::new(SometimesInterested)] }
    }
}

impl fmt::Debug for InterestGuard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Attention")
    }
}

struct SometimesInterested;

impl Subscriber for SometimesInterested {
    fn register_callsite(&self, _metadata: &'static Metadata<'static>) -> Interest {
        Interest::sometimes()
    }
    fn enabled(&self, _metadata: &Metadata<'_>) -> bool {
        false
    }
    fn new_span(&self, _span: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }
    fn record(&self, _span: &Id, _values: &Record<'_>) {}
    fn record_follows_from(&self, _span: &Id, _follows: &Id) {}
    fn event(&self, _event: &Event<'_>) {}
    fn enter(&self, _span: &Id) {}
    fn exit(&self, _span: &Id) {}
}
