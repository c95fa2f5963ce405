//! Requests from a larger system to a state machine that some of its nodes replicate.
//!
//! [`LogClient`](crate::LogClient) invokes one operation after another and nothing else. A [`Connection`] is for clients and nodes
//! that do more, such as keeping a session alive while they wait for a lock.

use std::collections::VecDeque;

use stormglass_core::context::Context;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::client::Response;
use crate::part::Embeds;
use crate::replicated::Protocol;
use crate::state_machine::StateMachine;
use crate::tentative::TentativeReplies;
use crate::values::Sequence;

/// How many redirects a connection follows before it waits for its timer. Two servers could redirect it to each other forever.
const REDIRECTS: u32 = 2;
/// How many unanswered reads a connection remembers.
const READS: usize = 16;

type CommandOf<P> = <<P as Protocol>::Machine as StateMachine>::Command;

/// A connection to the group that runs `P`. It finds the leader, and repeats each command until it is answered. Commands are executed
/// in order, each one once.
///
/// The timer [`Protocol::ATTEMPT`] belongs to the connection: pass it to [`Connection::on_timer`].
#[derive(Clone, Debug)]
pub struct Connection<P: Protocol> {
    servers: Vec<NodeId>,
    /// The server that receives requests: the leader, as far as this side knows.
    server: NodeId,
    /// How long to wait for an answer before another server is tried.
    patience: Duration,
    /// The number of the latest request.
    sequence: Sequence,
    /// Commands without an answer. Only the first one has been sent.
    commands: VecDeque<CommandOf<P>>,
    /// The number of the first command, and when it was sent for the first time.
    first: (Sequence, Time),
    /// Reads without an answer, and when they were sent.
    reads: SortedMap<Sequence, (CommandOf<P>, Time)>,
    redirects: u32,
    /// Whether the timer is set.
    waiting: bool,
    /// Whether a request was answered since the timer was set.
    answered: bool,
    replies: TentativeReplies,
}

/// A request with its answer.
#[derive(Clone, Copy, Debug)]
pub struct Answered<C, A> {
    /// The request.
    pub command: C,
    /// The answer.
    pub answer: A,
    /// When the request was sent for the first time. The leader received it later.
    pub sent: Time,
}

impl<P: Protocol> Connection<P> {
    /// A connection to these servers. It tries another one after `patience` without an answer.
    #[must_use]
    pub fn new(servers: &[NodeId], patience: Duration) -> Connection<P> {
        Connection {
            servers: servers.to_vec(),
            server: servers[0],
            patience,
            sequence: Sequence::default(),
            commands: VecDeque::new(),
            first: (Sequence::default(), Time::ZERO),
            reads: SortedMap::new(),
            redirects: 0,
            waiting: false,
            answered: false,
            replies: TentativeReplies::default(),
        }
    }

    /// Starts to count requests from `now`, the time of the monotonic clock. So a restarted client uses no number again.
    pub const fn start(&mut self, now: Time) {
        self.sequence = Sequence(now.as_nanos());
    }

    /// Whether this command has no answer yet.
    #[must_use]
    pub fn awaits(&self, command: CommandOf<P>) -> bool {
        self.commands.contains(&command)
    }

    /// Sends a command after all earlier ones have been answered.
    pub fn send<S: Embeds<P>>(&mut self, command: CommandOf<P>, cx: &mut Context<'_, S>) {
        self.commands.push_back(command);
        if self.commands.len() == 1 {
            self.begin_first(cx);
        }
    }

    /// Sends a read at once. It is not repeated. With [`Protocol::READS_IN_SESSION`], it is sent like a command instead.
    pub fn read<S: Embeds<P>>(&mut self, command: CommandOf<P>, cx: &mut Context<'_, S>) {
        if P::READS_IN_SESSION {
            if !self.awaits(command) {
                self.send(command, cx);
            }
            return;
        }
        self.sequence = self.sequence.next();
        self.reads.insert(self.sequence, (command, cx.elapsed()));
        if self.reads.len() > READS {
            self.reads.pop_first();
        }
        self.transmit(self.sequence, command, cx);
    }

    /// Forgets the commands for which `unwanted` is true. A command that was already sent may still be executed, but not after the next
    /// one.
    pub fn give_up<S: Embeds<P>>(
        &mut self,
        unwanted: impl Fn(&CommandOf<P>) -> bool,
        cx: &mut Context<'_, S>,
    ) {
        let first_stays = self.commands.front().is_none_or(|first| !unwanted(first));
        self.commands.retain(|command| !unwanted(command));
        if !first_stays {
            self.begin_first(cx);
        }
    }

    /// Handles a response of a server. Returns the request that it answers; `None` if there is none any more.
    pub fn on_response<S: Embeds<P>>(
        &mut self,
        from: Address,
        response: Response<P::Ret>,
        cx: &mut Context<'_, S>,
    ) -> Option<Answered<CommandOf<P>, P::Ret>> {
        match response {
            Response::Completed(sequence, answer) => {
                self.redirects = 0;
                self.answered = true;
                self.server = from.node().unwrap_or(self.server);
                if let Some((command, sent)) = self.reads.remove(&sequence) {
                    // Earlier reads have nothing new to tell.
                    self.reads.retain(|&other, _| other >= sequence);
                    return Some(Answered { command, answer, sent });
                }
                let command = *self.commands.front().filter(|_| sequence == self.first.0)?;
                let sent = self.first.1;
                self.commands.pop_front();
                self.begin_first(cx);
                Some(Answered { command, answer, sent })
            }
            Response::Tentative(reply) => {
                if reply.sequence != self.first.0 || !self.replies.add(from, &reply) {
                    return None;
                }
                self.on_response(reply.leader.into(), Response::Completed(reply.sequence, reply.ret), cx)
            }
            Response::Redirect(_, Some(leader))
                if from.node() == Some(self.server) && self.redirects < REDIRECTS =>
            {
                self.redirects += 1;
                self.server = leader;
                self.repeat(cx);
                None
            }
            Response::Redirect(..) | Response::Notice(_) => None,
        }
    }

    /// Handles the timer [`Protocol::ATTEMPT`]: another server may be the leader.
    pub fn on_timer<S: Embeds<P>>(&mut self, cx: &mut Context<'_, S>) {
        self.waiting = false;
        if !self.answered {
            let place = self.servers.iter().position(|server| *server == self.server);
            self.server = self.servers[place.map_or(0, |place| place + 1) % self.servers.len()];
            self.redirects = 0;
        }
        self.repeat(cx);
    }

    fn begin_first<S: Embeds<P>>(&mut self, cx: &mut Context<'_, S>) {
        if let Some(&command) = self.commands.front() {
            self.sequence = self.sequence.next();
            self.first = (self.sequence, cx.elapsed());
            self.transmit(self.sequence, command, cx);
        }
    }

    /// Sends the first command and the latest read again.
    fn repeat<S: Embeds<P>>(&mut self, cx: &mut Context<'_, S>) {
        if let Some(&command) = self.commands.front() {
            self.transmit(self.first.0, command, cx);
        }
        if let Some((&sequence, &(command, _))) = self.reads.last_key_value() {
            self.transmit(sequence, command, cx);
        }
    }

    fn transmit<S: Embeds<P>>(&mut self, sequence: Sequence, command: CommandOf<P>, cx: &mut Context<'_, S>) {
        cx.send(self.server, S::message(P::request(sequence, command)));
        if !self.waiting {
            self.waiting = true;
            self.answered = false;
            cx.set_timer(S::timer(P::ATTEMPT), self.patience);
        }
    }
}
