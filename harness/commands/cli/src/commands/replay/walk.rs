//! `replay --at` and `replay --step`: the state of hosts at a moment, and a run event by event.

use std::io::{BufRead, Write};

use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::Walk;
use stormglass_report::{snapshot_line, snapshot_page};

use crate::exit::{ExitStatus, UsageError};
use crate::output::{not_printed, print};

const HELP: &str = "\
Enter: next event    b: previous event      2.1s: go to this time    end: go to the end
n3, c0: show a host  all: show all hosts    q: quit";

/// Prints the full state of `hosts` at a moment; if there are none, one line for each host.
///
/// # Errors
/// If one of them does not exist, or `out` cannot be written to.
pub(super) fn show_state_at(
    walk: &mut Walk,
    time: Duration,
    hosts: &[Address],
    out: &mut dyn Write,
) -> Result<ExitStatus, UsageError> {
    walk.to(Time::ZERO + time);
    print(out, &format!("{} after {} events", walk.now(), walk.events()))?;
    if let Some(panic) = walk.panic() {
        print(out, &format!("the run ends here: {panic}"))?;
    }
    if hosts.is_empty() {
        all_hosts(walk, out)?;
        print(out, "\nadd --node n1 to see the full state of n1")?;
    }
    for &host in hosts {
        print(out, &format!("\n{}", host_page(walk, host).map_err(UsageError::new)?))?;
    }
    Ok(ExitStatus::Ok)
}

/// Steps through a run. Each line of `commands` is one command.
///
/// # Errors
/// If `commands` cannot be read, or `out` cannot be written to.
pub(super) fn step(
    walk: &mut Walk,
    commands: &mut dyn BufRead,
    out: &mut dyn Write,
) -> Result<ExitStatus, UsageError> {
    print(out, HELP)?;
    loop {
        write!(out, "{} event {}> ", walk.now(), walk.events())
            .and_then(|()| out.flush())
            .map_err(|error| not_printed(&error))?;
        let mut command = String::new();
        let length = commands
            .read_line(&mut command)
            .map_err(|error| UsageError::new(format!("standard input cannot be read: {error}")))?;
        if length == 0 || command.trim() == "q" {
            print(out, "")?;
            return Ok(ExitStatus::Ok);
        }
        execute(walk, command.trim(), out)?;
    }
}

fn execute(walk: &mut Walk, command: &str, out: &mut dyn Write) -> Result<(), UsageError> {
    match command {
        "" | "n" => match walk.forward() {
            true => last_event(walk, out),
            false => print(out, "this is the end of the run"),
        },
        "b" => match walk.back() {
            true => last_event(walk, out),
            false => print(out, "this is the beginning of the run"),
        },
        "end" => {
            walk.to(Time::MAX);
            all_hosts(walk, out)
        }
        "all" => all_hosts(walk, out),
        "?" | "help" => print(out, HELP),
        other => match (other.parse::<Address>(), other.parse::<Duration>()) {
            (Ok(host), _) => match host_page(walk, host) {
                Ok(text) | Err(text) => print(out, &text),
            },
            (_, Ok(time)) => {
                walk.to(Time::ZERO + time);
                all_hosts(walk, out)
            }
            _ => print(out, &format!("unknown command `{other}`\n{HELP}")),
        },
    }
}

/// Prints the last event and its effects.
fn last_event(walk: &Walk, out: &mut dyn Write) -> Result<(), UsageError> {
    for record in walk.last() {
        print(out, &record.to_string())?;
    }
    Ok(())
}

/// Prints one line for each host.
fn all_hosts(walk: &Walk, out: &mut dyn Write) -> Result<(), UsageError> {
    for snapshot in walk.members().into_iter().filter_map(|host| walk.snapshot(host)) {
        print(out, &snapshot_line(&snapshot))?;
    }
    Ok(())
}

/// The full state of a host, or an error if it does not exist.
fn host_page(walk: &Walk, host: Address) -> Result<String, String> {
    let Some(snapshot) = walk.snapshot(host) else {
        let hosts: Vec<String> = walk.members().iter().map(ToString::to_string).collect();
        return Err(format!("there is no host {host}; the hosts are {}", hosts.join(", ")));
    };
    Ok(snapshot_page(&snapshot, walk.now()))
}
