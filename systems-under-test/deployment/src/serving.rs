//! The path of a request.
//!
//! ```text
//! client ── request ─▶ balancer ── forward ─▶ server ─▶ store of the same region
//!                                               └─────▶ store of the primary region, if that is another one
//! ```
//!
//! **Promises.** A request keeps its client and sequence number on every hop and in every retry, so the store executes it once (in
//! active–active mode: once in each region). A server never passes a request to another balancer, so there are no loops.
//!
//! **Assumptions.** None about DNS: a client with an old answer is served, only more slowly, while the old region is up.

mod client;
mod frontend;
mod server;

use stormglass_balancing::balancer::{self, Balancer, Member, Reporter};
use stormglass_core::id::NodeId;
use stormglass_kit::Part;

use crate::system::Cx;

pub(crate) use client::DeploymentClient;
pub(crate) use frontend::Frontend;
pub(crate) use server::Server;

/// What a node does in the fleet of its region.
#[derive(Clone, Debug, Default)]
pub(crate) struct Serving {
    pub(crate) frontend: Option<Frontend>,
    pub(crate) server: Option<Server>,
}

impl Serving {
    /// Asks clients and balancers to send their requests elsewhere, or ends this. A restart ends it too.
    pub(crate) fn drain(&mut self, drains: bool, me: NodeId, cx: &mut Cx<'_>) {
        self.frontend.iter_mut().for_each(|frontend| frontend.is_drained = drains);
        if let Some(server) = &mut self.server {
            let order = if drains { balancer::Order::Drain } else { balancer::Order::Restore };
            server.reporter.on_message(me.into(), &balancer::Message::Order { sequence: 0, order }, cx);
        }
    }
}

impl Part for Serving {
    type Message = balancer::Message;
    type Timer = balancer::Timer;
    type Event = balancer::Event;
}

impl Member for Serving {
    type Request = frontend::Call;

    fn balancer(&self) -> Option<&Balancer<frontend::Call>> {
        Some(&self.frontend.as_ref()?.balancer)
    }

    fn reporter(&self) -> Option<&Reporter> {
        Some(&self.server.as_ref()?.reporter)
    }

    fn last_dropped(&self) -> Option<balancer::Dropped> {
        self.server.as_ref()?.queue.last_dropped()
    }

    fn queued(&self) -> Option<usize> {
        Some(self.server.as_ref()?.queue.queued())
    }
}
