//! Reads the bytes of a file, unless it is too large to be parsed.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use crate::{memory, text};

/// The maximum size of a scenario in bytes. A saved plan lists every operation, so only memory limits it.
const SCENARIO_MAX: u64 = 16 << 20;

/// The bytes of a file.
///
/// # Errors
/// A sentence that says why the file cannot be read, or why it is too large.
pub(crate) fn read(path: &Path) -> Result<Vec<u8>, String> {
    let unreadable = |error: io::Error| format!("the file cannot be read: {error}");
    let mut file = File::open(path).map_err(unreadable)?;
    let (mut bytes, mut needed) = (Vec::new(), 0);
    let available = memory::available().unwrap_or(u64::MAX);
    loop {
        let start = bytes.len();
        if (&mut file).take(SCENARIO_MAX + 1).read_to_end(&mut bytes).map_err(unreadable)? == 0 {
            return Ok(bytes);
        }
        if start == 0 && bytes.len() as u64 > SCENARIO_MAX && !is_plan(&bytes) {
            return Err(format!("the file is too large: a scenario has at most {} MiB", SCENARIO_MAX >> 20));
        }
        needed += parsed_size(&bytes[start..]);
        if needed > available {
            return Err(format!(
                "the file is too large: reading it needs more than the {} MiB of memory that this process may use",
                available >> 20
            ));
        }
    }
}

/// Whether the text has the key `format` before its first table.
fn is_plan(bytes: &[u8]) -> bool {
    // These bytes can end inside a character.
    let bytes = text::to_utf8(bytes.to_vec()).unwrap_or_else(|invalid| invalid.text.into_bytes());
    let lines = bytes.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii_start);
    lines.take_while(|line| !line.starts_with(b"[")).any(|line| line.starts_with(b"format"))
}

/// An estimate of the bytes that the parser of TOML needs for this text. Tables and values cost far more than their text.
fn parsed_size(text: &[u8]) -> u64 {
    let cost = |byte: &u8| match byte {
        b'{' | b'[' | b'.' => 1_200,
        b',' | b'=' => 300,
        b'\n' | b' ' => 50,
        _ => 4,
    };
    text.iter().map(cost).sum()
}
