//! Runs one closure of a test, in a process of the simulation.

use std::future::poll_fn;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::task::Poll;
use std::{env, panic, process};

use stormglass_core::history::Outcome;
use stormglass_sim::sim::Value;
use tokio::runtime::Handle;
use tokio::task::{LocalSet, yield_now};

use super::error::{Error, Result};
use super::panics;
use super::platform::{ask, ask_now, tell};
use super::test::{Body, CLOSURE, Closures, Node, PANICKED};

const LAST_TURNS: u32 = 100;

/// Runs the closure that the environment names.
#[expect(clippy::print_stderr, reason = "this is the log of the host")]
pub(super) fn run(closures: Closures) -> ! {
    let name = env::var(CLOSURE).unwrap_or_default();
    let is_script = name == "script";
    let Some(body) = find(closures, &name) else {
        eprintln!(
            "the test has no {name} inside the simulation, so its code before `run` does not do the same there"
        );
        process::exit(2)
    };
    if name.starts_with("host ") {
        env::set_current_dir("/data").expect("every host has this folder");
    }
    panics::report(is_script);
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime can start");
    let whole = async {
        let mut local = LocalSet::new();
        match local.run_until(body()).await {
            Ok(()) if is_script => {
                if has_tasks(&mut local).await {
                    tell(&["tasks-left"]);
                }
                ask_now(&["return"]);
            }
            Err(Error { text, place }) if is_script => {
                drop(ask_now(&["--at", &place, "fail", &format!("the script returns {text}")]));
            }
            Ok(()) => {
                tell(&[
                    "advise",
                    &format!(
                        "the closure of the {name} returned, so only its tasks still run; if that is meant, end it with `std::future::pending().await`"
                    ),
                ]);
                local.run_until(std::future::pending::<()>()).await;
            }
            Err(error) => eprintln!("Error: {error:?}"),
        }
        process::exit(1)
    };
    _ = panic::catch_unwind(AssertUnwindSafe(|| runtime.block_on(whole)));
    process::exit(PANICKED.into())
}

/// Whether spawned tasks are still running. Those of libraries first get some turns, because they end when their handles are dropped.
async fn has_tasks(local: &mut LocalSet) -> bool {
    for _ in 0..LAST_TURNS {
        let is_empty = poll_fn(|cx| Poll::Ready(Pin::new(&mut *local).poll(cx).is_ready())).await;
        if is_empty && Handle::current().metrics().num_alive_tasks() == 0 {
            return false;
        }
        yield_now().await;
    }
    true
}

fn find(closures: Closures, name: &str) -> Option<Body> {
    match name.split_once(' ') {
        Some(("host", name)) => match closures.nodes.into_iter().find(|(own, _)| own == name)? {
            (_, Node::Closure(body)) => Some(body),
            (_, Node::Program(_)) => None,
        },
        Some((_, index)) => {
            let (index, mut before) = (index.parse::<usize>().ok()?, 0);
            let is_own = |(count, _): &(usize, Body)| {
                before += count;
                index < before
            };
            closures.clients.into_iter().find(is_own).map(|(_, body)| body)
        }
        None => closures.script,
    }
}

/// Executes the operations of a client, one at a time.
pub(super) async fn serve<O: Value, R: Value>(mut execute: impl AsyncFnMut(O) -> Outcome<R>) -> Result {
    let mut next = ask(&["begin"]).await;
    loop {
        next = match execute(serde_json::from_str(&next)?).await {
            Outcome::Ok(result) => ask(&["ok", &serde_json::to_string(&result)?, &result.to_string()]).await,
            Outcome::Fail(why) => ask(&["fail", &why.to_string()]).await,
            Outcome::Info(why) => ask(&["info", &why.to_string()]).await,
        };
    }
}
