//! What only the crates of Stormglass share. It may change in any release.

use crate::invocation::test_binary;
use crate::output::notice;

/// Reports a failure as soon as it is found, even while a test runner captures the output.
///
/// The tests of Stormglass provoke failures all the time. They set `STORMGLASS_CAPTURE`, so that only a test that fails shows them.
#[expect(clippy::print_stderr, reason = "test runners capture only what the macros print")]
pub fn announce(text: &str) {
    match std::env::var_os("STORMGLASS_CAPTURE").is_some() && test_binary().is_some() {
        true => eprintln!("{text}"),
        false => notice(text),
    }
}
