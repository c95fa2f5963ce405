//! A small replicated key-value service: Raft over HTTP, on tokio.
//!
//! It is an ordinary program with threads, sockets, files, hash maps and real clocks, and knows nothing about Stormglass. The scenarios in
//! `scenarios/programs` run its binary.
//!
//! | request | answer |
//! |---|---|
//! | `GET /kv/KEY` | 200 with the value, or 404 |
//! | `PUT /kv/KEY` with the value as its body | 204 |
//! | `PUT /kv/KEY?expect=OLD` | 204, or 412 if the key does not have the value `OLD` |
//!
//! A node that is not the leader answers 307, or 503 if it knows no leader. The request then has no effect. After 504, a write may or may
//! not take effect.
//!
//! The members are fixed, and the log is never compacted. A node exits after any error of its disk. It relies on the disk to keep what it
//! has synced.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the simulation controls clocks and hash keys"
)]

mod options;
mod api;
mod node;
mod raft;
mod peer;
mod wal;
mod http;

use std::io::{self, Write};
use std::process::ExitCode;

use tokio::net::TcpListener;
use tokio::sync::mpsc;

use options::Options;

#[tokio::main]
async fn main() -> ExitCode {
    let options = match Options::parse(std::env::args().skip(1)) {
        Ok(options) => options,
        Err(mistake) => {
            log(&format!("{mistake}\n{}", options::USAGE));
            return ExitCode::from(2);
        }
    };
    let Err(error) = serve(options).await;
    log(&format!("fatal: {error}"));
    ExitCode::FAILURE
}

async fn serve(options: Options) -> io::Result<std::convert::Infallible> {
    let (wal, saved) = wal::Wal::recover(&options.data, options.bug).await?;
    log(&format!("recovered term {} and {} entries", saved.term, saved.entries.len()));
    let address = &options.nodes[options.id];
    let listener = TcpListener::bind(address).await?;
    log(&format!("listening on {address}"));
    let (events, inbox) = mpsc::unbounded_channel();
    tokio::spawn(api::accept(listener, options.nodes.clone().into(), events.clone()));
    tokio::spawn(node::run(options, wal, saved, events, inbox)).await?
}

/// Writes a line to standard error with one call, so that the lines of threads do not mix.
fn log(line: &str) {
    _ = io::stderr().write_all(format!("{line}\n").as_bytes());
}
