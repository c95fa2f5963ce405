//! The task that owns the state of a node. It handles a batch of events, syncs their changes, and only then sends anything.

use std::convert::Infallible;
use std::io;
use std::time::Instant;

use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout_at;

use crate::options::Options;
use crate::peer;
use crate::raft::{Answer, Call, Operation, Raft, Request, Response};
use crate::wal::{Saved, Wal};

pub(crate) type Events = mpsc::UnboundedSender<Event>;

pub(crate) enum Event {
    /// A client asks.
    Operation(Operation, oneshot::Sender<Answer>),
    /// Another node asks.
    Request(Request, oneshot::Sender<Response>),
    /// A call to another node has ended. It has no response if it failed.
    Response(Call, Option<Response>),
}

/// Runs until the disk fails.
pub(crate) async fn run(
    options: Options,
    wal: Wal,
    saved: Saved,
    events: Events,
    mut inbox: mpsc::UnboundedReceiver<Event>,
) -> io::Result<Infallible> {
    let peers: Vec<_> =
        options.nodes.iter().map(|address| peer::spawn(address.clone(), events.clone())).collect();
    let mut raft = Raft::new(&options, saved);
    let mut batch = Vec::new();
    loop {
        _ = timeout_at(raft.next_tick().into(), inbox.recv_many(&mut batch, 256)).await;
        let mut responses = Vec::new();
        for event in batch.drain(..) {
            match event {
                Event::Operation(operation, client) => raft.on_operation(operation, client),
                Event::Request(request, caller) => responses.push((caller, raft.on_request(request))),
                Event::Response(call, response) => raft.on_response(&call, response),
            }
        }
        let output = raft.tick();
        if !output.records.is_empty() {
            let start = Instant::now();
            wal.append(&output.records).await?;
            raft.postpone_election(start.elapsed());
        }
        // A receiver that is gone no longer needs its message.
        output.calls.into_iter().for_each(|call| _ = peers[call.to].send(call));
        output.answers.into_iter().for_each(|(client, answer)| _ = client.send(answer));
        responses.into_iter().for_each(|(caller, response)| _ = caller.send(response));
    }
}
