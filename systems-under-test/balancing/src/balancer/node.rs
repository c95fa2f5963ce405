//! A node of a fleet: a balancer or a server.

use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::system::{Awaited, Node, Role};

use super::attempts::Balancer;
use super::dispatcher::{Dispatcher, Request};
use super::fleet::Fleet;
use super::message::{Message, Timer};
use super::server::Server;
use super::system::Balancing;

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

    /// The state of a balancer, for monitors.
    pub(super) fn balancer(&self) -> Option<&Balancer<Request>> {
        match &self.state {
            State::Balancer(dispatcher) => Some(&dispatcher.balancer),
            State::Server(_) => None,
        }
    }

    /// The state of a server, for monitors.
    pub(super) fn server(&self) -> Option<&Server> {
        match &self.state {
            State::Server(server) => Some(server),
            State::Balancer(_) => None,
        }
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
