//! A fleet: balancers that distribute clients' requests over servers, which queue and serve them.
//!
//! ```text
//!  client ──Request──▶ balancer ──Work──▶ server       the path of a request, and back
//!         ◀──Reply────          ◀──Done──
//!                      balancer ──Probe─▶ server       active health checks: alive? draining? which weight?
//!                               ◀─Health─
//!                               ◀──Load──  server       load reports: how many requests are waiting?
//!  operator ─────────────────────Order──▶ server       drain, restore, set weight
//! ```
//!
//! **Promise.** A balancer sends nothing to a server that has been down or draining for longer than the *detection
//! bound* (`fall` probes and one timeout). This holds under late messages and pauses of the balancer. If fewer servers
//! than the panic threshold seem healthy, the balancer ignores health checks instead of refusing requests, and
//! it uses draining servers if no other is healthy. Every available server gets its share by weight, also while
//! others come and go. The counters of requests in flight are exact. Under overload, retries stay within their budget,
//! no attempt outlasts its deadline, breakers take failing servers out, and balancers and servers refuse what they
//! cannot serve in time.
//!
//! **Assumptions.** Monotonic clocks run at about the same rate (200 ppm). Nothing is durable. A request may be served
//! twice or not at all, and the client gets an honest outcome.
//!
//! **Sources.** The policies: random and round robin; smooth weighted round robin (nginx 1.3.1, 2012); the better of
//! two random choices (Mitzenmacher, *The Power of Two Choices in Randomized Load Balancing*, IEEE TPDS 2001); least
//! outstanding; *Consistent Hashing with Bounded Loads* (Mirrokni, Thorup, Zadimoghaddam, SODA 2018). Retry budgets as in
//! Finagle; circuit breakers from Nygard, *Release It!*
//! Rise, fall and panic threshold as in HAProxy and Envoy.
//!
//! | part | where |
//! |---|---|
//! | the balancers and the servers | `fleet` |
//! | probes, rise and fall | `health` |
//! | the servers to choose from, panic | `candidates` |
//! | the choice of a server | `policy`, `ring` |
//! | the load of the servers | `load` |
//! | circuit breakers | `breaker` |
//! | all that a balancer knows about its servers | `pool` |
//! | timeouts, deadlines and retries | `attempts`, `budget` |
//! | workers, expiry and load shedding | `queue` |
//! | replies to probes, load reports | `reporter` |
//! | the nodes of this system | `dispatcher`, `server` |
//! | load sharing between servers | `server::sharing` |
//! | a client, which is also an operator | `client` |
//! | rare situations that storms should reach | `conditions` |
//! | planted bugs | `bugs` |
//! | invariants, checked during the run | `monitors` |
//!
//! Other systems use [`Balancer`], [`Queue`] and [`Reporter`] with their own requests, through [`Host`]. They embed a [`Member`] to run the
//! [`monitors()`].

mod system;
mod settings;
mod fleet;
mod promises;
mod message;
mod event;
mod host;
mod node;
mod dispatcher;
mod health;
mod candidates;
mod policy;
mod ring;
mod load;
mod breaker;
mod pool;
mod budget;
mod attempts;
mod queue;
mod reporter;
mod server;
mod client;
mod conditions;
mod bugs;
mod monitors;

pub use attempts::{Balancer, Next};
pub use breaker::BreakerSettings;
pub use budget::RetryBudget;
pub use bugs::BalancingBug;
pub use client::FleetClient;
pub use conditions::conditions;
pub use event::{Event, Failure, Limit};
pub use host::Host;
pub use message::{Answer, AttemptId, Message, Order, RequestId, Timer};
pub use monitors::{Member, monitors};
pub use node::FleetNode;
pub(crate) use promises::is_owed;
pub use queue::{Admission, Dropped, Queue};
pub use reporter::Reporter;
pub use settings::{Deadlines, Policy, Settings, Sharing};
pub use system::Balancing;

impl<T> Balancer<T> {
    /// Lets the attempts time out now whose servers have been taken down, so that they are retried while their clients still wait.
    pub fn abandon_dead_servers(&mut self, cx: &mut dyn Host) {
        let pool = &self.pool;
        for (&id, attempt) in &mut self.in_flight {
            if candidates::weight_in(&pool.candidates.servers, attempt.to).is_none()
                && !pool.health.is_up(attempt.to)
            {
                attempt.is_abandoned = true;
                cx.set_timer(Timer::Attempt(id), stormglass_core::time::Duration::ZERO);
            }
        }
    }
}
