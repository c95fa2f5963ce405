//! The HTTP server, for clients and for the other nodes.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use crate::http::{Connection, Message};
use crate::node::{Event, Events};
use crate::raft::{Answer, Operation, Put};

/// A connection without requests is closed after this time, because its peer may be gone.
const IDLE: Duration = Duration::from_secs(30);
/// The limit of a value in bytes, so that a batch of entries fits into one message.
const LONGEST_VALUE: usize = 16 << 10;

/// The status with any further headers, and the body.
type Reply = (String, String);

pub(crate) async fn accept(listener: TcpListener, nodes: Arc<[String]>, events: Events) {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => _ = tokio::spawn(serve(stream, nodes.clone(), events.clone())),
            Err(error) => {
                crate::log(&format!("cannot accept a connection: {error}"));
                sleep(Duration::from_millis(100)).await;
            }
        }
    }
}

async fn serve(stream: TcpStream, nodes: Arc<[String]>, events: Events) -> io::Result<()> {
    let mut connection = Connection::new(stream)?;
    loop {
        let Message { start, is_last, body } = timeout(IDLE, connection.receive()).await??;
        // There is no reply if the node is about to exit.
        let (status, body) = route(&start, body, &nodes, &events).await.ok_or(io::ErrorKind::BrokenPipe)?;
        connection.send(&format!("HTTP/1.1 {status}"), &body).await?;
        if is_last {
            return Ok(());
        }
    }
}

async fn route(start: &str, body: String, nodes: &[String], events: &Events) -> Option<Reply> {
    let mut words = start.split(' ');
    let (method, target) = (words.next()?, words.next()?);
    if (method, target) == ("POST", "/raft") {
        let Ok(request) = serde_json::from_str(&body) else { return Some(status("400 Bad Request")) };
        let response = ask(events, |reply| Event::Request(request, reply)).await?;
        return Some(("200 OK".into(), serde_json::to_string(&response).ok()?));
    }
    let Some(operation) = parse_operation(method, target, body) else {
        return Some(status("400 Bad Request"));
    };
    Some(match ask(events, |reply| Event::Operation(operation, reply)).await? {
        Answer::Value(Some(value)) => ("200 OK".into(), value),
        Answer::Value(None) => status("404 Not Found"),
        Answer::Written => status("204 No Content"),
        Answer::Mismatch => status("412 Precondition Failed"),
        Answer::NotLeader(leader) => match leader.and_then(|leader| nodes.get(leader)) {
            Some(leader) => status(&format!("307 Temporary Redirect\r\nLocation: http://{leader}{target}")),
            None => status("503 Service Unavailable"),
        },
        Answer::Unknown => status("504 Gateway Timeout"),
    })
}

fn parse_operation(method: &str, target: &str, value: String) -> Option<Operation> {
    let path = target.strip_prefix("/kv/")?;
    let (key, expect) = match path.split_once('?') {
        Some((key, query)) => (key.to_owned(), Some(query.strip_prefix("expect=")?.to_owned())),
        None => (path.to_owned(), None),
    };
    match method {
        "GET" if expect.is_none() => Some(Operation::Get(key)),
        "PUT" if value.len() <= LONGEST_VALUE => Some(Operation::Put(Put { key, value, expect })),
        _ => None,
    }
}

async fn ask<T>(events: &Events, event: impl FnOnce(oneshot::Sender<T>) -> Event) -> Option<T> {
    let (reply, answer) = oneshot::channel();
    events.send(event(reply)).ok()?;
    answer.await.ok()
}

fn status(line: &str) -> Reply {
    (line.to_owned(), String::new())
}
