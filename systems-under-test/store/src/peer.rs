//! The calls to one other node, one at a time.

use std::io;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::http::Connection;
use crate::node::{Event, Events};
use crate::raft::{Call, Response};

/// After this time a call fails and its connection is dropped. TCP itself retries too rarely after a long partition.
const TIMEOUT: Duration = Duration::from_secs(1);

/// Starts the task that calls `address`. A new call cancels the one in progress; every other call ends with an event.
pub(crate) fn spawn(address: String, events: Events) -> mpsc::UnboundedSender<Call> {
    let (sender, mut calls) = mpsc::unbounded_channel::<Call>();
    tokio::spawn(async move {
        let mut idle = None;
        let mut next = calls.recv().await;
        while let Some(call) = next {
            next = tokio::select! {
                newer = calls.recv() => newer,
                result = timeout(TIMEOUT, perform(&address, &mut idle, &call)) => {
                    _ = events.send(Event::Response(call, result.ok().and_then(Result::ok)));
                    calls.recv().await
                }
            };
        }
    });
    sender
}

/// Uses the `idle` connection, or a new one if that is broken. A connection is kept only after a complete exchange.
async fn perform(address: &str, idle: &mut Option<Connection>, call: &Call) -> io::Result<Response> {
    let (head, body) =
        (format!("POST /raft HTTP/1.1\r\nHost: {address}"), serde_json::to_string(&call.request)?);
    if let Some(mut connection) = idle.take()
        && let Ok(response) = exchange(&mut connection, &head, &body).await
    {
        *idle = Some(connection);
        return Ok(response);
    }
    let mut connection = Connection::new(TcpStream::connect(address).await?)?;
    let response = exchange(&mut connection, &head, &body).await?;
    *idle = Some(connection);
    Ok(response)
}

async fn exchange(connection: &mut Connection, head: &str, body: &str) -> io::Result<Response> {
    connection.send(head, body).await?;
    Ok(serde_json::from_str(&connection.receive().await?.body)?)
}
