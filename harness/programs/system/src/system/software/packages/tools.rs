//! Runs the programs that get packages.

use std::io;
use std::process::{Child, Command, Output, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::system::software::cache::check_interruption;

/// An error has this many of the last lines that the program printed.
const LAST_LINES: usize = 12;
/// How long an interrupted program may take to remove its own files.
const GRACE: Duration = Duration::from_secs(2);

/// Runs a command to its end, and returns its output. `remedy` says what to do if the program is missing.
pub(crate) fn run(command: &mut Command, remedy: &str) -> io::Result<String> {
    let program = command.get_program().display().to_string();
    check_interruption()?;
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().map_err(
        |error| match error.kind() {
            io::ErrorKind::NotFound => io::Error::other(format!("`{program}` is not in PATH; {remedy}")),
            _ => io::Error::other(format!("`{program}` cannot start: {error}")),
        },
    )?;
    let output = finish(child)?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let printed = [output.stdout, output.stderr].concat();
    let printed = String::from_utf8_lossy(&printed);
    let lines: Vec<&str> = printed.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines[lines.len().saturating_sub(LAST_LINES)..].join("\n  ");
    Err(io::Error::other(format!("`{program}` failed ({}):\n  {last}", output.status)))
}

/// Waits for a program. If the user asks to stop, the program ends first, because it writes into a work folder.
fn finish(child: Child) -> io::Result<Output> {
    let (id, (sender, result)) = (Pid::from_raw(child.id() as i32), mpsc::channel());
    std::thread::Builder::new().spawn(move || drop(sender.send(child.wait_with_output())))?;
    loop {
        match (result.recv_timeout(Duration::from_millis(50)), check_interruption()) {
            (Ok(output), checked) => return checked.and(output),
            (Err(RecvTimeoutError::Timeout), Ok(())) => {}
            (Err(error), checked) => {
                for signal in [Signal::SIGTERM, Signal::SIGKILL] {
                    if kill(id, signal).is_err() || result.recv_timeout(GRACE).is_ok() {
                        break;
                    }
                }
                return checked.and(Err(io::Error::other(error)));
            }
        }
    }
}
