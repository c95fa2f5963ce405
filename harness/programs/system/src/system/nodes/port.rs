//! Connects the standard input and output of one node with the network, and initializes the node after each start.

use serde_json::{Map, Value, json};
use stormglass_core::figure::Figure;
use stormglass_core::id::Address;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::{Duration, Time};

use super::topology;
use crate::system::host::context::Cx;
use crate::system::host::event::{Message, Timer};
use crate::system::host::maelstrom::{Envelope, SERVICES, SERVICES_HOST, new_id};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::maelstrom::Maelstrom;

/// A request to a service is sent again if it has had no answer for this long.
const RESEND_AFTER: Duration = Duration::from_millis(500);

#[derive(Clone)]
pub(crate) struct Port {
    settings: Maelstrom,
    id: String,
    /// The client that sends `init` and `topology`. It has no host.
    initializer: String,
    phase: Phase,
    /// The lines that the program gets when the timer [`Timer::Input`] fires.
    input: String,
    /// Messages that wait for the end of a phase.
    held: Vec<(Phase, Envelope)>,
    /// The requests to services without an answer, each with the time at which it was last sent.
    unanswered: SortedMap<u64, (Time, Envelope)>,
    /// The ids of all requests of clients.
    requests: SortedSet<u64>,
    /// The number of messages to nodes and services.
    sent: u64,
}

/// The request whose answer the port waits for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Init = 1,
    Topology = 2,
    Ready = 3,
}

impl Port {
    /// `None` if this node does not speak the protocol.
    pub(crate) fn new(member: &Member) -> Option<Port> {
        let settings = member.settings.maelstrom?;
        let index = settings.nodes(member).iter().position(|&node| member.address == node.into())?;
        Some(Port {
            settings,
            id: settings.node_id(index),
            initializer: format!("c{}", member.layout.cluster.clients().count() + index),
            phase: Phase::Init,
            input: String::new(),
            held: Vec::new(),
            unanswered: SortedMap::new(),
            requests: SortedSet::new(),
            sent: 0,
        })
    }

    /// The program has started. It gets nothing that was meant for an earlier one.
    pub(super) fn begin(&mut self, member: &Member, cx: &mut Cx<'_>) {
        self.input.clear();
        self.held.clear();
        self.unanswered.clear();
        self.enter(Phase::Init, member, cx);
    }

    /// The lines for the standard input of the program.
    pub(super) fn take_input(&mut self) -> String {
        std::mem::take(&mut self.input)
    }

    pub(super) fn is_ready(&self) -> bool {
        self.phase == Phase::Ready
    }

    /// What the port waits for until it is ready.
    pub(crate) fn awaits(&self) -> String {
        let request = self.request();
        format!(
            "`{request}_ok` with `\"in_reply_to\":{}`; the program may not flush its output",
            self.phase as u8
        )
    }

    /// A message has arrived while the program runs.
    pub(crate) fn receive(&mut self, from: Address, envelope: Envelope, member: &Member, cx: &mut Cx<'_>) {
        if from.node().is_some() {
            // A node that restarts must know its neighbors before they send it something.
            let wait = self.settings.topology.map(|_| Phase::Init);
            self.deliver(envelope, wait, cx);
        } else if !SERVICES.contains(&&envelope.src[..]) {
            if self.requests.insert(envelope.id) {
                self.deliver(envelope, Some(Phase::Topology), cx);
            }
        } else if self.unanswered.remove(&envelope.id).is_some() {
            // A proxy can ask in the name of another node or a client.
            match self.settings.host(&envelope.dest, member) {
                Some(host) if host == member.address => self.deliver(envelope, None, cx),
                Some(host) => cx.send(host, Message::Maelstrom(envelope)),
                None => {}
            }
        }
    }

    /// Sends a line of the program. The error says what is wrong with it.
    pub(crate) fn send(&mut self, line: &str, member: &Member, cx: &mut Cx<'_>) -> Result<(), String> {
        if line.trim().is_empty() {
            return Ok(());
        }
        let sent =
            Envelope::parse(new_id(cx.rng()), line).and_then(|envelope| self.route(envelope, member, cx));
        sent.map_err(|why| format!("the program wrote `{}` to standard output, but {why}", excerpt(line)))
    }

    /// Repeats the requests to services that have had no answer.
    pub(super) fn resend(&mut self, cx: &mut Cx<'_>) {
        for (sent, request) in self.unanswered.values_mut() {
            if cx.elapsed().since(*sent) >= RESEND_AFTER {
                *sent = cx.elapsed();
                cx.send(SERVICES_HOST, Message::Maelstrom(request.clone()));
            }
        }
        if !self.unanswered.is_empty() {
            cx.set_timer(Timer::Resend, RESEND_AFTER);
        }
    }

    fn route(&mut self, envelope: Envelope, member: &Member, cx: &mut Cx<'_>) -> Result<(), String> {
        let is_known = |id: &str| id == self.initializer || self.settings.host(id, member).is_some();
        if !is_known(&envelope.src) {
            return Err(format!("its `src` must be `{}`, the `node_id` in `init`", self.id));
        }
        if let Some(host) = self.settings.host(&envelope.dest, member) {
            self.sent += u64::from(host.node().is_some());
            cx.send(host, Message::Maelstrom(envelope));
        } else if envelope.dest == self.initializer {
            self.finish_phase(&envelope.body(), member, cx)?;
        } else if !SERVICES.contains(&&envelope.dest[..]) {
            let (nodes, services) = (self.settings.node_ids(member).join(", "), SERVICES.join(", "));
            return Err(format!("its `dest` is neither a client nor one of {nodes}, {services}"));
        } else if member.layout.cluster.index_of(SERVICES_HOST.into()).is_none() {
            return Err("services need a cluster with at least one client".to_owned());
        } else {
            if self.unanswered.is_empty() {
                cx.set_timer(Timer::Resend, RESEND_AFTER);
            }
            // The answer counts too.
            self.sent += 2;
            self.unanswered.insert(envelope.id, (cx.elapsed(), envelope.clone()));
            cx.send(SERVICES_HOST, Message::Maelstrom(envelope));
        }
        Ok(())
    }

    /// Passes a message to the program, but not before the end of the phase `wait`.
    fn deliver(&mut self, envelope: Envelope, wait: Option<Phase>, cx: &mut Cx<'_>) {
        if let Some(phase) = wait.filter(|&phase| self.phase <= phase) {
            return self.held.push((phase, envelope));
        }
        self.input.push_str(&envelope.input());
        cx.set_timer(Timer::Input, Duration::ZERO);
    }

    fn finish_phase(&mut self, reply: &Value, member: &Member, cx: &mut Cx<'_>) -> Result<(), String> {
        let (request, number) = (self.request(), self.phase as u64);
        if self.is_ready() || reply["in_reply_to"].as_u64().is_some_and(|other| other < number) {
            return Ok(());
        }
        if reply["in_reply_to"] != number || reply["type"] != format!("{request}_ok") {
            return Err(format!(
                "the answer to `{request}` needs `\"type\":\"{request}_ok\"` and `\"in_reply_to\":{number}`"
            ));
        }
        let has_topology = self.phase == Phase::Init && self.settings.topology.is_some();
        self.enter(if has_topology { Phase::Topology } else { Phase::Ready }, member, cx);
        Ok(())
    }

    fn enter(&mut self, phase: Phase, member: &Member, cx: &mut Cx<'_>) {
        self.phase = phase;
        let ids = self.settings.node_ids(member);
        let body = match (phase, self.settings.topology) {
            (Phase::Init, _) => Some(json!({ "node_id": self.id, "node_ids": ids })),
            (Phase::Topology, Some(shape)) => {
                let of = |node| {
                    topology::neighbors(shape, node, ids.len()).into_iter().map(|other| &ids[other][..])
                };
                let all: Map<_, _> =
                    (0..ids.len()).map(|node| (ids[node].clone(), of(node).collect())).collect();
                Some(json!({ "topology": all }))
            }
            _ => None,
        };
        if let Some(mut body) = body {
            (body["type"], body["msg_id"]) = (self.request().into(), (phase as u8).into());
            let request = Envelope::new(new_id(cx.rng()), &self.initializer, &self.id, &body);
            self.deliver(request, None, cx);
        }
        for (wait, envelope) in std::mem::take(&mut self.held) {
            self.deliver(envelope, Some(wait), cx);
        }
    }

    fn request(&self) -> &'static str {
        if self.phase == Phase::Init { "init" } else { "topology" }
    }
}

/// What these nodes have counted since their hosts last booted.
pub(crate) fn figures<'p>(ports: impl Iterator<Item = &'p Port>) -> Option<Figure> {
    let (sent, requests) =
        ports.fold((0, 0), |(sent, requests), port| (sent + port.sent, requests + port.requests.len()));
    let figure = || Figure::count("messages per operation", sent as f64 / requests as f64);
    (requests > 0).then(|| figure().about("between nodes, and with services"))
}
