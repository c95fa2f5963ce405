//! A node of a fleet: a balancer or a server.

use std::convert::identity;

use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Part};

use super::dispatcher::{Dispatcher, Request};
use super::fleet::Fleet;
use super::server::Server;
use super::{Balancer, Balancing, Event, Member, Message, Reporter, Timer};

/// The role of a balancer in scenarios and plans.
pub(super) const BALANCER: Role = Role("balancer");
/// The role of a server in scenarios and plans.
pub(super) const SERVER: Role = Role("server");

/// A balancer or a server.
#[derive(Clone, Debug)]
pub struct FleetNode {
    state: State,
}

#[derive(Clone, Debug)]
enum State {
    Balancer(Box<Dispatcher>),
    Server(Box<Server>),
}

impl FleetNode {
    pub(super) fn new(system: Balancing, id: NodeId, cluster: &Cluster) -> FleetNode {
        let fleet = Fleet::new(system.settings(), cluster);
        let state = match fleet.balancer(id) {
            Some(number) => {
                let balancer = Balancer::new(system, number, &fleet.servers);
                State::Balancer(Box::new(Dispatcher { id, balancer }))
            }
            None => State::Server(Box::new(Server::new(system, id, fleet))),
        };
        FleetNode { state }
    }

    /// The state of a server, for monitors.
    pub(super) fn server(&self) -> Option<&Server> {
        match &self.state {
            State::Server(server) => Some(server),
            State::Balancer(_) => None,
        }
    }
}

impl Part for FleetNode {
    type Message = Message;
    type Timer = Timer;
    type Event = Event;

    fn frequent_kind(event: &Event) -> Option<u8> {
        match event {
            Event::Probed { .. } => Some(0),
            Event::Sent { .. } => Some(1),
            Event::Queued { .. } => Some(2),
            Event::Served { .. } => Some(3),
            Event::Finished { .. } => Some(4),
            Event::AttemptEnded { .. } => Some(5),
            Event::Answered { .. } => Some(6),
            _ => None,
        }
    }
}

impl Member for FleetNode {
    type Request = Request;

    fn balancer(&self) -> Option<&Balancer<Request>> {
        match &self.state {
            State::Balancer(dispatcher) => Some(&dispatcher.balancer),
            State::Server(_) => None,
        }
    }

    fn reporter(&self) -> Option<&Reporter> {
        Some(&self.server()?.reporter)
    }

    fn queued(&self) -> Option<usize> {
        Some(self.server()?.queue.queued())
    }

    fn last_dropped(&self) -> Option<super::Dropped> {
        self.server()?.queue.last_dropped
    }

    fn queue_limit(&self) -> Option<u32> {
        Some(self.server()?.system.settings.queue)
    }
}

impl Embeds<FleetNode> for Balancing {
    stormglass_kit::embed!(FleetNode: identity, identity);

    fn part_of(node: &FleetNode) -> Option<&FleetNode> {
        Some(node)
    }
}

impl Node<Balancing> for FleetNode {
    fn on_start(&mut self, cx: &mut Context<'_, Balancing>) {
        match &mut self.state {
            State::Balancer(dispatcher) => dispatcher.balancer.start(cx),
            State::Server(server) => server.reporter.start(cx),
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Balancing>) {
        cx.work(cost::MESSAGE);
        match &mut self.state {
            State::Balancer(dispatcher) => dispatcher.on_message(from, &message, cx),
            State::Server(server) => server.on_message(from, &message, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Balancing>) {
        match &mut self.state {
            State::Balancer(dispatcher) => dispatcher.on_timer(timer, cx),
            State::Server(server) => server.on_timer(timer, cx),
        }
    }

    fn role(&self) -> Role {
        match &self.state {
            State::Balancer(_) => BALANCER,
            State::Server(_) => SERVER,
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.balancer()?.pool.awaits()
    }
}
