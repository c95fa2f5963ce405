//! A client without a process. It has one TCP connection at a time, and a protocol says what to send.
//!
//! An operation fails only if none of its bytes were sent, if the server has refused it, or if it is a read. Otherwise an error
//! makes its outcome unknown.

use std::net::SocketAddrV4;

use stormglass_core::history::Outcome;
use stormglass_core::id::NodeId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::Choice;
use stormglass_linux::net::{Errno, Network, Socket};

use super::Stimulus;
use super::protocol::{Parsed, Purpose, Reply, Request, complete};
use crate::system::host::context::Cx;
use crate::system::host::driver::send;
use crate::system::host::event::{Event, Timer};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::client::{BuiltInSettings, Protocol};
use crate::system::settings::layout::ip_of;
use crate::system::workloads::operation::Returned;

/// An older idle connection is not used again. Its server may have lost power since, and the next write would have an unknown outcome.
const IDLE_MAX: Duration = Duration::from_millis(500);
/// The pause before an operation is tried again grows by this much with each round through all servers.
const PAUSE: Duration = Duration::from_millis(25);
/// One attempt has at most this many requests, so that redirects cannot form a loop.
const REQUESTS_MAX: u32 = 8;
/// A longer answer is unreadable.
const ANSWER_MAX: usize = 1 << 20;

/// The state of one built-in client.
#[derive(Clone)]
pub(super) struct BuiltIn {
    network: Network,
    servers: Vec<SocketAddrV4>,
    /// The index of the server to which the next attempt goes.
    current: usize,
    connection: Option<Connection>,
    call: Option<Call>,
}

#[derive(Clone)]
struct Connection {
    socket: Socket,
    peer: SocketAddrV4,
    last_used: Time,
}

/// The open operation.
#[derive(Clone)]
struct Call {
    op: KvOp,
    /// The request in progress; `None` between two attempts.
    exchange: Option<Exchange>,
    next_attempt: Time,
    failed_attempts: usize,
    last_failure: Option<String>,
}

#[derive(Clone)]
struct Exchange {
    request: Request,
    /// The number of the request in its attempt.
    number: u32,
    written: usize,
    received: Vec<u8>,
}

impl Call {
    /// What it means that the request in progress gets no answer.
    fn interrupted(&self, why: String) -> Reply {
        let is_sent = |it: &Exchange| it.written > 0 && it.request.purpose == Purpose::Operation;
        match self.exchange.as_ref().is_some_and(is_sent) && !matches!(self.op, KvOp::Read { .. }) {
            true => Reply::Unknown(why),
            false => Reply::Refused(why),
        }
    }
}

/// What does not change during a step.
#[derive(Clone, Copy)]
struct Surroundings<'s> {
    settings: &'s BuiltInSettings,
    member: &'s Member,
    now: Time,
}

impl BuiltIn {
    pub(super) fn new(settings: &BuiltInSettings, member: &Member) -> BuiltIn {
        let cluster = &member.layout.cluster;
        let nodes = settings.to.map_or(cluster.nodes(), |group| member.layout.nodes_of(group));
        let is_near = |node: &NodeId| {
            cluster.place_of((*node).into()).region == cluster.place_of(member.address).region
        };
        let (near, far): (Vec<NodeId>, Vec<NodeId>) = nodes.iter().copied().partition(is_near);
        let number = member.address.client().map_or(0, |client| client.0 as usize);
        let current = number % if near.is_empty() { far.len() } else { near.len() };
        let server = |node: NodeId| SocketAddrV4::new(ip_of(node.into()), settings.port);
        let (servers, current) = match settings.host {
            Some(host) => (vec![SocketAddrV4::new(host, settings.port)], 0),
            None => (near.into_iter().chain(far).map(server).collect(), current),
        };
        BuiltIn {
            network: Network::among(ip_of(member.address), &member.neighbourhood()),
            servers,
            current,
            connection: None,
            call: None,
        }
    }

    /// The server to which it is connected.
    pub(super) fn peer(&self) -> Option<SocketAddrV4> {
        self.connection.as_ref().map(|connection| connection.peer)
    }

    pub(super) fn step(
        &mut self,
        stimulus: Stimulus,
        settings: &BuiltInSettings,
        member: &Member,
        cx: &mut Cx<'_>,
    ) {
        let now = cx.elapsed();
        let around = Surroundings { settings, member, now };
        if let (Stimulus::Invoke(_), Choice::Random) = (&stimulus, settings.choose) {
            self.current = cx.rng().below(self.servers.len() as u64) as usize;
        }
        self.network.advance(now, cx.rng().clone());
        match stimulus {
            Stimulus::Invoke(op) => {
                let Some(op) = op.as_kv() else {
                    return cx.emit(Event::Error(format!("a built-in client cannot execute `{op}`")));
                };
                self.call = Some(Call {
                    op,
                    exchange: None,
                    next_attempt: now,
                    failed_attempts: 0,
                    last_failure: None,
                });
            }
            Stimulus::Packet(from, packet) => {
                self.network.receive(from, packet);
                if cx.commons().awaits_answer {
                    self.network.acknowledge_quickly();
                }
            }
            Stimulus::Reset(peers) => self.network.reset(&peers),
            Stimulus::Timeout => self.time_out(cx),
            Stimulus::Start | Stimulus::Wake => {}
        }
        while let Some(mut call) = self.call.take() {
            let Some(reply) = self.advance(&mut call, around, cx) else {
                self.call = Some(call);
                break;
            };
            self.call = self.after(reply, call, around, cx);
        }
        for (to, packet) in self.network.take_packets() {
            send(to, packet, member, cx);
        }
        let next_attempt =
            self.call.as_ref().filter(|call| call.exchange.is_none()).map(|call| call.next_attempt);
        match next_attempt.into_iter().chain(self.network.next_timer()).filter(|&at| at > now).min() {
            Some(at) => cx.set_timer(Timer::Wake, at.since(now)),
            None => cx.cancel_timer(Timer::Wake),
        }
    }

    fn time_out(&mut self, cx: &mut Cx<'_>) {
        let Some(call) = self.call.take() else { return };
        let why = match (&call.exchange, &call.last_failure) {
            (Some(exchange), _) if exchange.written > 0 => {
                format!("{} did not answer in time", exchange.request.to)
            }
            (_, Some(failure)) => failure.clone(),
            _ => format!(
                "{} did not accept a connection in time",
                self.peer().unwrap_or(self.servers[self.current])
            ),
        };
        if call.exchange.is_some() {
            self.move_on();
        }
        match call.interrupted(why) {
            Reply::Refused(why) => complete(Outcome::Fail(why.into()), cx),
            Reply::Unknown(why) => complete(Outcome::Info(why.into()), cx),
            _ => unreachable!("an interrupted request has no result"),
        }
    }

    /// Sends and receives what it can. `None` if it must wait.
    fn advance(&mut self, call: &mut Call, around: Surroundings<'_>, cx: &mut Cx<'_>) -> Option<Reply> {
        let Some(exchange) = &mut call.exchange else {
            return (around.now >= call.next_attempt).then(|| self.first_request(call.op, around, cx))?;
        };
        let (to, transferred) = (exchange.request.to, self.transfer(exchange, around.now));
        // An answer counts even if the connection is reset after it.
        let parsed: Option<Parsed> = match &around.settings.protocol {
            _ if exchange.received.is_empty() => None,
            _ if exchange.received.len() > ANSWER_MAX => {
                Some((Reply::Unreadable("is longer than 1 MiB"), false))
            }
            Protocol::Http(http) => {
                http.reply(call.op, to, &exchange.received, transferred == Ok(true), around.member)
            }
            Protocol::Redis(redis) => {
                redis.reply(call.op, &exchange.request, &exchange.received, around.member)
            }
        };
        match (parsed, transferred) {
            (Some((reply, is_reusable)), _) => {
                if !is_reusable || transferred != Ok(false) || exchange.written < exchange.request.bytes.len()
                {
                    self.close();
                }
                Some(reply)
            }
            (None, Ok(false)) => None,
            (None, Ok(true)) => Some(call.interrupted(format!("{to} closed the connection"))),
            (None, Err(error)) => Some(call.interrupted(format!("{to}: {}", error.desc().to_lowercase()))),
        }
    }

    /// Begins an attempt. `None` after an error that ends the run.
    fn first_request(&mut self, op: KvOp, around: Surroundings<'_>, cx: &mut Cx<'_>) -> Option<Reply> {
        let is_usable = self.connection.as_ref().is_some_and(|connection| {
            around.now.since(connection.last_used) <= IDLE_MAX
                && self.network.read(connection.socket, 1) == Err(Errno::EAGAIN)
        });
        if !is_usable {
            self.close();
        }
        let server = self.servers[self.current];
        let request = match &around.settings.protocol {
            Protocol::Http(http) => http.request(op, server, None, around.member),
            Protocol::Redis(redis) => Some(redis.request(op, server, self.peer())),
        };
        if request.is_none() {
            cx.emit(Event::Error(format!("[client] has no request for `{op}`")));
        }
        request.map(Reply::Next)
    }

    /// Connects, writes and reads. Returns whether the server has closed the connection.
    fn transfer(&mut self, exchange: &mut Exchange, now: Time) -> Result<bool, Errno> {
        let peer = exchange.request.to;
        if self.peer() != Some(peer) {
            self.close();
        }
        let socket = self.connection.as_ref().map_or_else(|| self.network.dial(peer), |it| Ok(it.socket))?;
        self.connection = Some(Connection { socket, peer, last_used: now });
        let mut transfer = || {
            if exchange.written == 0 {
                self.network.connected(socket)?;
            }
            while exchange.written < exchange.request.bytes.len() {
                exchange.written +=
                    self.network.write(socket, &exchange.request.bytes[exchange.written..])?;
            }
            loop {
                match self.network.read(socket, ANSWER_MAX)? {
                    bytes if bytes.is_empty() => return Ok(true),
                    bytes => exchange.received.extend(bytes),
                }
            }
        };
        transfer().or_else(|error| if error == Errno::EAGAIN { Ok(false) } else { Err(error) })
    }

    /// Acts on a reply. Returns the call if it continues.
    fn after(
        &mut self,
        reply: Reply,
        mut call: Call,
        around: Surroundings<'_>,
        cx: &mut Cx<'_>,
    ) -> Option<Call> {
        let exchange = call.exchange.take();
        let number = exchange.as_ref().map_or(1, |exchange| exchange.number + 1);
        let outcome: Outcome<KvRet> = match reply {
            Reply::Next(request) if number <= REQUESTS_MAX => {
                call.exchange = Some(Exchange { request, number, written: 0, received: Vec::new() });
                return Some(call);
            }
            Reply::Next(_) => {
                return self.after(Reply::Refused("too many redirects".to_owned()), call, around, cx);
            }
            Reply::Done(returned) => {
                // After a redirect, going back to the first server would take two new connections for each operation.
                let answering = self.servers.iter().position(|&server| Some(server) == self.peer());
                self.current = answering.unwrap_or(self.current);
                Outcome::Ok(returned)
            }
            Reply::Refused(why) if around.settings.retry => {
                self.move_on();
                call.failed_attempts += 1;
                if call.failed_attempts.is_multiple_of(self.servers.len()) {
                    call.next_attempt =
                        around.now + PAUSE * (call.failed_attempts / self.servers.len()) as u64;
                }
                return Some(Call { last_failure: Some(why), ..call });
            }
            Reply::Refused(why) => Outcome::Fail(why.into()),
            Reply::Unknown(why) => Outcome::Info(why.into()),
            Reply::Unreadable(why) => {
                let received = exchange.map(|exchange| exchange.received).unwrap_or_default();
                // The end of an HTTP answer says more than its headers.
                let body = received
                    .windows(4)
                    .position(|end| end == b"\r\n\r\n")
                    .filter(|end| end + 4 < received.len());
                let evidence = format!("{}: {}", call.op, excerpt(&received[body.unwrap_or(0)..]));
                cx.emit(Event::Unreadable { why: why.to_owned(), evidence });
                Outcome::Info("the answer is unreadable".into())
            }
        };
        match outcome {
            Outcome::Ok(_) if around.settings.keep_alive => {}
            Outcome::Ok(_) => self.close(),
            _ => self.move_on(),
        }
        complete(outcome.map(|&returned| Returned::Kv(returned).into()), cx);
        None
    }

    /// After an error, the next attempt goes to the next server.
    fn move_on(&mut self) {
        self.close();
        self.current = (self.current + 1) % self.servers.len();
    }

    fn close(&mut self) {
        if let Some(connection) = self.connection.take() {
            self.network.close(connection.socket);
        }
    }
}
