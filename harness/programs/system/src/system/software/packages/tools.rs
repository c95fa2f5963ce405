//! Runs the programs that get packages.

use std::io;
use std::process::{Command, Stdio};

/// An error has this many of the last lines that the program printed.
const LAST_LINES: usize = 12;

/// Runs a command to its end, and returns its output. `cure` says what to do if the program is missing.
pub(crate) fn run(command: &mut Command, cure: &str) -> io::Result<String> {
    let program = command.get_program().display().to_string();
    let output = command.stdin(Stdio::null()).output().map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => io::Error::other(format!("`{program}` is not in PATH; {cure}")),
        _ => io::Error::other(format!("`{program}` cannot start: {error}")),
    })?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let printed = [output.stdout, output.stderr].concat();
    let printed = String::from_utf8_lossy(&printed);
    let lines: Vec<&str> = printed.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines[lines.len().saturating_sub(LAST_LINES)..].join("\n  ");
    Err(io::Error::other(format!("`{program}` failed ({}):\n  {last}", output.status)))
}
