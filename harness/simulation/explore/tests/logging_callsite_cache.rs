//! This test needs its own process, because `tracing` caches the state of log statements globally.

use std::thread;

use stormglass_explore::logging::{Directives, Listener};

fn log_lines() {
    tracing::info!("said");
}

#[test]
fn a_log_statement_that_ran_first_without_a_listener_is_still_captured() {
    let directives: Directives = "info".parse().expect("the filter is valid");
    let listener = Listener::new(&directives);
    listener.capture(|| {
        thread::scope(|scope| scope.spawn(log_lines).join()).expect("the thread does not panic");
        log_lines();
    });
    assert_eq!(listener.logs().take().len(), 1);
}
