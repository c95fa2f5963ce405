//! The upper limit of speed: an event loop for gossip only. It has the queue, the nodes and a random number generator, but no causal ids,
//! digest, faults or counts.

use stormglass_core::prelude::*;

use crate::gossip::{Gossiper, Io, Rumour};
use crate::queue::{Key, Queue};
use crate::stream::Stream;

enum Event {
    Message { to: u32, rumour: Rumour },
    Timer { node: u32 },
}

struct EventLoop {
    now: Time,
    queue: Queue<Event>,
    stream: Stream,
    pushed: u64,
}

struct NodeIo<'a>(&'a mut EventLoop, u32);

impl EventLoop {
    fn push(&mut self, after: Duration, event: Event) {
        self.pushed += 1;
        self.queue.push(Key::new(self.now + after, CausalId::from_u64(self.pushed)), event);
    }
}

impl Io for NodeIo<'_> {
    fn below(&mut self, bound: u64) -> u64 {
        self.0.stream.below(bound)
    }
    fn send(&mut self, to: NodeId, rumour: Rumour) {
        let delay = Duration::from_nanos(1_000_000 + self.0.stream.below(9_000_001));
        self.0.push(delay, Event::Message { to: to.0 - 1, rumour });
    }
    fn set_timer(&mut self, after: Duration) {
        let node = self.1;
        self.0.push(after, Event::Timer { node });
    }
}

/// Runs gossip with `nodes` nodes for `span`. Returns the number of events.
pub fn gossip(nodes: u32, span: Duration, seed: u64) -> u64 {
    let mut gossipers: Vec<Gossiper> = (1..=nodes).map(|me| Gossiper::new(me, nodes)).collect();
    let queue = Queue::for_hosts(nodes as usize);
    let mut event_loop = EventLoop { now: Time::ZERO, queue, stream: Stream::new(seed), pushed: 0 };
    for (node, gossiper) in gossipers.iter_mut().enumerate() {
        gossiper.start(&mut NodeIo(&mut event_loop, node as u32));
    }
    let (end, mut events) = (Time::ZERO + span, 0);
    while let Some((key, event)) = event_loop.queue.pop_prefetching(end, |_| {}) {
        event_loop.now = key.at();
        events += 1;
        match event {
            Event::Message { to, rumour } => gossipers[to as usize].receive(&rumour),
            Event::Timer { node } => {
                gossipers[node as usize].send_rumours(&mut NodeIo(&mut event_loop, node));
            }
        }
    }
    std::hint::black_box(gossipers.iter().map(|gossiper| gossiper.received).max());
    events
}
