//! A client. It sends each operation once, and always to the same node.

use serde_json::Value;
use stormglass_core::history::Outcome;
use stormglass_core::id::Address;

use super::envelope::{Envelope, new_id};
use super::services::{self, Services};
use super::{Maelstrom, rpc};
use crate::system::clients::{Consumer, complete, excerpt};
use crate::system::event::{Event, Message};
use crate::system::layout::Member;
use crate::system::programs::Cx;
use crate::system::workloads::{Answer, Operation, Returned};

#[derive(Clone, Default)]
pub(in crate::system) struct Caller {
    /// The `msg_id` of the last request.
    number: u64,
    open: Option<Operation>,
    consumer: Consumer,
    /// Only those of [`services::HOST`] get requests.
    services: Services,
}

impl Caller {
    pub(in crate::system) fn invoke(&mut self, op: Operation, member: &Member, cx: &mut Cx<'_>) {
        let settings = settings(member);
        let nodes = settings.nodes(member);
        let index = member.address.client().expect("this is a client").0 as usize % nodes.len();
        self.number += 1;
        let mut body = rpc::request(&op, settings, &self.consumer);
        body["msg_id"] = self.number.into();
        let request = Envelope::new(new_id(cx), &member.address.to_string(), &settings.node_id(index), &body);
        cx.send(nodes[index], Message::Maelstrom(request));
        self.open = Some(op);
    }

    pub(in crate::system) fn receive(
        &mut self,
        from: Address,
        envelope: &Envelope,
        member: &Member,
        cx: &mut Cx<'_>,
    ) {
        if services::NAMES.contains(&&envelope.dest[..]) {
            let answer = self.services.answer(envelope, cx.rng());
            return cx.send(from, Message::Maelstrom(answer));
        }
        let reply = envelope.body();
        let Some(op) = self.open.take_if(|_| reply["in_reply_to"] == self.number) else { return };
        let outcome = rpc::outcome(&op, &reply, settings(member)).unwrap_or_else(|why| {
            let request: Value = rpc::request(&op, settings(member), &self.consumer);
            let evidence = format!("{} answered {request} with {}", envelope.src, excerpt(reply.to_string()));
            cx.emit(Event::Unreadable { why, evidence });
            Outcome::Info("the answer is unreadable".into())
        });
        finish(&self.consumer.note(&op, outcome), cx);
    }

    pub(in crate::system) fn time_out(&mut self, cx: &mut Cx<'_>) {
        if let Some(op) = self.open.take() {
            finish(
                &rpc::indefinite(
                    &op,
                    "timed out without a reply that has its `msg_id` as `in_reply_to`".to_owned(),
                ),
                cx,
            );
        }
    }
}

fn settings(member: &Member) -> Maelstrom {
    member.programs.maelstrom.expect("the client has this protocol")
}

fn finish(outcome: &Outcome<Returned>, cx: &mut Cx<'_>) {
    complete(outcome.map(|returned| Answer::from(returned.clone())), cx);
}
