//! Whether a call on an open file would block.

/// How often a file has become readable and writable. Edge-triggered watches compare these counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Edges {
    pub(crate) reads: u64,
    pub(crate) writes: u64,
}

impl Edges {
    pub(crate) const fn readable(&mut self) {
        self.reads += 1;
    }

    pub(crate) const fn writable(&mut self) {
        self.writes += 1;
    }

    pub(crate) const fn both(&mut self) {
        self.readable();
        self.writable();
    }
}

/// The events of `poll` that a file has.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Readiness {
    events: i16,
    pub(crate) edges: Edges,
}

impl Readiness {
    pub(crate) const fn new(edges: Edges) -> Readiness {
        Readiness { events: 0, edges }
    }

    /// Adds events if the condition holds.
    pub(crate) const fn with(self, events: i16, condition: bool) -> Readiness {
        Readiness { events: if condition { self.events | events } else { self.events }, ..self }
    }

    /// The events among `wanted`. Errors and hang-ups are always wanted.
    pub(crate) const fn of(self, wanted: i16) -> i16 {
        let with_synonyms = self
            .with(libc::POLLRDNORM, self.events & libc::POLLIN != 0)
            .with(libc::POLLWRNORM, self.events & libc::POLLOUT != 0);
        with_synonyms.events & (wanted | libc::POLLERR | libc::POLLHUP)
    }
}
