//! A client. It sends each operation once, and always to the same node.

use serde_json::Value;
use stormglass_core::history::Outcome;
use stormglass_core::id::Address;

use super::rpc;
use super::services::Services;
use crate::system::clients::consumer::Consumer;
use crate::system::clients::protocol::complete;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Message};
use crate::system::host::maelstrom::{Envelope, SERVICES, new_id};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::maelstrom::Maelstrom;
use crate::system::workloads::operation::{Answer, Operation, Returned};

#[derive(Clone, Default)]
pub(crate) struct Caller {
    /// The `msg_id` of the last request.
    number: u64,
    open: Option<Operation>,
    consumer: Consumer,
    /// Only those of the first client get requests.
    services: Services,
}

impl Caller {
    pub(crate) fn invoke(&mut self, op: Operation, member: &Member, cx: &mut Cx<'_>) {
        let settings = settings(member);
        let nodes = settings.nodes(member);
        let index = member.address.client().expect("this is a client").0 as usize % nodes.len();
        self.number += 1;
        let mut body = rpc::request(&op, settings, &self.consumer);
        body["msg_id"] = self.number.into();
        let request =
            Envelope::new(new_id(cx.rng()), &member.address.to_string(), &settings.node_id(index), &body);
        cx.send(nodes[index], Message::Maelstrom(request));
        self.open = Some(op);
    }

    pub(crate) fn receive(&mut self, from: Address, envelope: &Envelope, member: &Member, cx: &mut Cx<'_>) {
        if SERVICES.contains(&&envelope.dest[..]) {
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

    pub(crate) fn time_out(&mut self, cx: &mut Cx<'_>) {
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
    member.settings.maelstrom.expect("the client has this protocol")
}

fn finish(outcome: &Outcome<Returned>, cx: &mut Cx<'_>) {
    complete(outcome.map(|returned| Answer::from(returned.clone())), cx);
}
