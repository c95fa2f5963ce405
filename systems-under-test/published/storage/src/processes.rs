//! The server around an engine, and its client.

use std::io;
use std::mem::ManuallyDrop;

use stormglass::async_nodes::{AsyncContext, Io, blocking};
use stormglass::prelude::*;

use crate::engine::{Engine, Fallible, Medium, Open};
use crate::operation::Operation;
use crate::system::{Done, Event, Message, StorageEngine};

type Cx = AsyncContext<StorageEngine>;

const REOPEN_AFTER: Duration = Duration::from_millis(100);
const TIMEOUT: Duration = Duration::from_millis(500);

/// After any error, closes the engine and opens it again.
pub(crate) async fn server(cx: Cx, open: Open) {
    loop {
        let inner = cx.clone();
        if let Err(failure) = blocking(&cx, move |io| session(&inner, &io, open)).await {
            cx.emit(failure);
            cx.sleep(REOPEN_AFTER).await;
        }
    }
}

fn session(cx: &Cx, io: &Io, open: Open) -> Result<(), Event> {
    let medium = medium(io).map_err(|error| Event::DiskFailed(error.to_string()))?;
    serve(cx, io, open, medium.clone()).map_err(|error| match medium.has_failed() {
        true => Event::DiskFailed(error.to_string()),
        false => Event::EngineFailed(error.to_string()),
    })
}

fn medium(io: &Io) -> io::Result<Medium> {
    let file = io.file("data")?;
    if file.is_empty()? {
        io.sync_directory()?;
    }
    Ok(Medium::new(file))
}

fn serve(cx: &Cx, io: &Io, open: Open, medium: Medium) -> Fallible<()> {
    // A panic leaks the engine. The destructor of redb 2 would panic again, which aborts the process.
    let mut engine = ManuallyDrop::new(open(medium)?);
    let result = answer(cx, io, &mut **engine);
    drop(ManuallyDrop::into_inner(engine));
    result
}

fn answer(cx: &Cx, io: &Io, engine: &mut dyn Engine) -> Fallible<()> {
    cx.emit(Event::Found(engine.scan()?));
    loop {
        let (client, Message::Request(id, operation)) = io.wait(cx.recv())? else { continue };
        match &operation {
            Operation::Commit { changes, protocol } => {
                for changes in changes.chunks(engine.max_changes()) {
                    cx.emit(Event::Begun(changes.to_vec()));
                    engine.commit(changes, *protocol)?;
                    cx.emit(Event::Committed);
                }
            }
            Operation::Scan => cx.emit(Event::Found(engine.scan()?)),
            Operation::Compact => engine.compact()?,
            Operation::Reopen => {}
        }
        cx.send(client, Message::Response(id));
        if operation == Operation::Reopen {
            return Ok(());
        }
    }
}

pub(crate) async fn client(cx: Cx, server: NodeId) {
    for request in 0.. {
        cx.send(server, Message::Request(request, cx.next_operation().await));
        let response =
            async { while !matches!(cx.recv().await, (_, Message::Response(id)) if id == request) {} };
        cx.complete(match cx.timeout(TIMEOUT, response).await {
            Ok(()) => Outcome::Ok(Done {}),
            Err(_) => Outcome::Info("timed out".into()),
        });
    }
}
