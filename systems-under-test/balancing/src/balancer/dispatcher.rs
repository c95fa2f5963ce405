//! A balancer of the fleet: it connects a [`Balancer`] with the messages of clients and servers.

use stormglass_core::prelude::*;

use super::attempts::{Balancer, Next};
use super::event::{Event, Failure};
use super::message::{Answer, AttemptId, Message, RequestId, Timer};
use super::system::Balancing;

/// A client's request.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    pub(super) id: RequestId,
    work: Duration,
}

/// The state of a balancer.
#[derive(Clone, Debug)]
pub(super) struct Dispatcher {
    pub(super) id: NodeId,
    pub(super) balancer: Balancer<Request>,
}

impl Dispatcher {
    pub(super) fn on_message(&mut self, from: Address, message: &Message, cx: &mut Context<'_, Balancing>) {
        let request = |sequence, work| Request { id: RequestId { client: from, sequence }, work };
        // Consistent hashing keeps the requests of one client together.
        let key = from.client().map_or(0, |client| u64::from(client.0));
        let balancer = &mut self.balancer;
        let next = match (message, from.node()) {
            (&Message::Request { sequence, work }, _) => {
                Some(balancer.request(request(sequence, work), key, None, cx))
            }
            (&Message::TimedRequest { sequence, work, within }, _) => {
                Some(balancer.request(request(sequence, work), key, Some(within), cx))
            }
            (&Message::AskTally { sequence }, _) => {
                let answer = Answer::Tally(balancer.pool.tally(self.id));
                return cx.send(from, Message::Reply { sequence, answer });
            }
            (&Message::Served { attempt }, Some(server)) => return self.served(attempt, server, cx),
            (&Message::Busy { attempt }, Some(_)) => balancer.failed(attempt, Failure::Busy, cx),
            (&Message::Failed { attempt }, Some(_)) => balancer.failed(attempt, Failure::Error, cx),
            (_, Some(server)) => return balancer.on_message(server, message, cx),
            (_, None) => None,
        };
        execute(next.as_ref(), cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Balancing>) {
        execute(self.balancer.on_timer(timer, cx).as_ref(), cx);
    }

    fn served(&mut self, attempt: AttemptId, by: NodeId, cx: &mut Context<'_, Balancing>) {
        let Some(request) = self.balancer.served(attempt, by, cx) else { return };
        cx.emit(Event::Answered { request: request.id, by });
        reply(request.id, Answer::Served(by), cx);
    }
}

fn execute(next: Option<&Next<Request>>, cx: &mut Context<'_, Balancing>) {
    match next {
        Some(&Next::Send { to, attempt, patience, request }) => {
            cx.send(to, Message::Work { attempt, request: request.id, work: request.work, patience });
        }
        Some(Next::Refuse(request)) => reply(request.id, Answer::Refused, cx),
        None => {}
    }
}

fn reply(request: RequestId, answer: Answer, cx: &mut Context<'_, Balancing>) {
    cx.send(request.client, Message::Reply { sequence: request.sequence, answer });
}
