//! Which log events are captured, and how they are shown.

#![allow(clippy::unwrap_used, reason = "tests")]

use std::sync::Barrier;
use std::thread;

use stormglass_explore::logging::{Directives, Listener};

fn listener(directives: &str) -> Listener {
    Listener::new(&directives.parse::<Directives>().unwrap())
}

/// A line has the level, the target, the spans, the message and the fields.
#[test]
fn a_log_event_is_shown_with_its_spans() {
    let listener = listener("debug");
    listener.capture(|| {
        let span = tracing::info_span!("election", term = 3, won = tracing::field::Empty);
        let _inside = span.enter();
        tracing::debug!(from = "n2", "a vote");
        span.record("won", true);
        tracing::info!(target: "raft", votes = 2);
        tracing::trace!("too quiet");
    });
    let lines = listener.logs().take();
    assert_eq!(
        lines,
        [
            "DEBUG logging_capture: election{term=3}: a vote from=\"n2\"",
            "INFO raft: election{term=3 won=true}: votes=2"
        ]
    );
    assert_eq!(listener.logs().take(), Vec::<String>::new());
}

#[test]
fn a_listener_captures_only_what_its_filter_selects() {
    for (directives, captured) in
        [("warn", 1), ("raft=info", 1), ("raft=info,warn", 2), ("trace", 3), ("off", 0)]
    {
        let listener = listener(directives);
        listener.capture(|| {
            tracing::info!(target: "raft", "one");
            tracing::warn!(target: "disk", "two");
            tracing::trace!(target: "net", "three");
        });
        assert_eq!(listener.logs().take().len(), captured, "{directives}");
    }
    for wrong in ["", "raft=loud", "a=b=c"] {
        let why = wrong.parse::<Directives>().unwrap_err().to_string();
        assert!(why.contains("is not a valid log filter"), "{why}");
    }
}

/// Each listener captures all events of its own thread that match its filter. Threads without a listener capture nothing.
#[test]
fn listeners_on_different_threads_do_not_mix() {
    const LINES: u64 = 2_000;
    let barrier = Barrier::new(3);
    let run = |directives: Option<&str>| {
        let log_lines = || {
            for line in 0..LINES {
                tracing::info!(line, "said");
                tracing::debug!(line, "murmured");
            }
        };
        let listener = listener(directives.unwrap_or("off"));
        barrier.wait();
        match directives {
            Some(_) => listener.capture(log_lines),
            None => log_lines(),
        }
        listener.logs().take()
    };
    let run = &run;
    let [quiet, loud, silent] = thread::scope(|scope| {
        let all = [Some("info"), Some("debug"), None].map(|directives| scope.spawn(move || run(directives)));
        all.map(|one| one.join().unwrap())
    });
    assert_eq!((quiet.len() as u64, loud.len() as u64, silent.len()), (LINES, LINES * 2, 0));
    assert!(quiet.iter().all(|line| line.contains("said")));
}

#[test]
fn lines_of_the_crate_log_are_filtered_and_captured() {
    let listener = listener("fat=debug");
    listener.capture(|| {
        tracing_log::log::debug!(target: "fat", "cluster {}", 3);
        tracing_log::log::warn!(target: "other", "not selected");
    });
    assert_eq!(listener.logs().take(), ["DEBUG fat: cluster 3"]);
}
