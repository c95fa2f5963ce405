//! The two calls that only the simulation has. Through them, programs report assertions and ask for a time without faults.

use nix::errno::Errno;
use stormglass_tracer::arch::{TELL_JSON, TELL_WORDS};

use super::Outcome;
use super::call::Call;
use crate::interface::Notice;

const LONGEST_TEXT: u64 = 16 << 20;
const MOST_WORDS: u64 = 16;
/// The longest argument that Linux allows.
const LONGEST_WORD: usize = 128 << 10;

/// `None` if the number is that of another call, or the host has no assertions.
pub(super) fn execute(call: &mut Call<'_>, number: u64) -> Option<Outcome> {
    let [address, len, ..] = call.arguments;
    let notice =
        match u16::try_from(number).ok().filter(|_| !call.os.config.host.assertion_files.is_empty())? {
            TELL_JSON => {
                let mut text = vec![0; len.min(LONGEST_TEXT) as usize];
                let read = call.memory.read(address, &mut text);
                call.os.report.digest_bytes(&text);
                text.push(b'\n');
                read.map(|()| Notice::Asserted(call.process, text))
            }
            TELL_WORDS => words(call, address).map(Notice::Told),
            _ => return None,
        };
    Some(notice.map(|notice| call.os.report.notices.push(notice)).map(|()| 0).map_err(Into::into))
}

fn words(call: &Call<'_>, address: u64) -> Result<Vec<String>, Errno> {
    let [count] = call.memory.words(address)?;
    let word = |index| {
        let [start] = call.memory.words(address + 8 * index)?;
        Ok(String::from_utf8_lossy(&call.memory.string(start, LONGEST_WORD)?).into_owned())
    };
    (1..=count.min(MOST_WORDS)).map(word).collect()
}
