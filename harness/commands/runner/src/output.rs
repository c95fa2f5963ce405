//! Output that is safe for a terminal, and detects when it was closed.
//!
//! Names, files and messages of systems may contain control characters. A terminal would execute them: change colours, clear the
//! screen, overwrite lines. So they are printed as `\u001b`, which is the same character in JSON.
//!
//! Secrets are masked in each single write, so a caller must write a whole line or document at once.

use std::io::{self, Write};

use stormglass_plan::secrets;

use crate::exit::UsageError;
use crate::invocation::test_binary;

/// Prints `text` and a line break.
///
/// # Errors
/// If `out` cannot be written to.
pub fn print(out: &mut dyn Write, text: &str) -> Result<(), UsageError> {
    writeln!(out, "{text}").map_err(|error| not_printed(&error))
}

/// Prints a message to standard error. It is not part of the results.
pub fn notice(text: &str) {
    // If standard error is closed, the message is lost.
    let mut out = io::stderr().lock();
    crate::progress::erase(&mut out);
    let _ = writeln!(Output::new(out), "{text}");
}

/// Prints advice about a file or a scenario to standard error.
pub fn advise(name: &str, advice: &[String]) {
    for text in advice {
        notice(&format!("advice: {name}: {text}"));
    }
}

/// The error for output that cannot be written.
pub fn not_printed(error: &io::Error) -> UsageError {
    UsageError::new(format!("the output cannot be written: {error}"))
}

/// A number with its noun: `1 scenario`, `2 scenarios`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A writer that masks secrets, escapes control characters and keeps its last error.
pub struct Output<W> {
    inner: W,
    error: Option<io::Error>,
    treatment: Treatment,
}

/// What happens to the bytes of an output.
#[derive(Clone, Copy)]
pub(crate) enum Treatment {
    MaskedAndEscaped,
    /// For settings, which a mask would change.
    Escaped,
    Unchanged,
}

impl<W: Write> Output<W> {
    /// Wraps a writer.
    pub const fn new(inner: W) -> Output<W> {
        Output::with(inner, Treatment::MaskedAndEscaped)
    }

    pub(crate) const fn with(inner: W, treatment: Treatment) -> Output<W> {
        Output { inner, error: None, treatment }
    }

    /// Whether the output is a pipe that was closed at the other end.
    pub fn is_closed(&self) -> bool {
        self.error.as_ref().is_some_and(|error| error.kind() == io::ErrorKind::BrokenPipe)
    }

    /// The last error, if there was one.
    pub fn into_error(self) -> Option<io::Error> {
        self.error
    }

    fn keep_error(&mut self, result: io::Result<()>) -> io::Result<()> {
        if let Err(error) = &result {
            self.error = Some(io::Error::new(error.kind(), error.to_string()));
        }
        result
    }
}

impl<W: Write> Write for Output<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let result = match (self.treatment, str::from_utf8(bytes)) {
            (Treatment::Unchanged, _) => self.inner.write_all(bytes),
            (Treatment::MaskedAndEscaped, Ok(text)) => {
                escape(secrets::masked_document(text).as_bytes(), &mut self.inner)
            }
            _ => escape(bytes, &mut self.inner),
        };
        self.keep_error(result).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        let result = self.inner.flush();
        self.keep_error(result)
    }
}

/// Writes `bytes` with control characters escaped. Bytes that are not UTF-8 are unchanged.
fn escape(bytes: &[u8], out: &mut impl Write) -> io::Result<()> {
    for chunk in bytes.utf8_chunks() {
        let mut rest = chunk.valid();
        while let Some((index, char)) = rest.char_indices().find(|&(_, char)| is_control(char)) {
            out.write_all(&rest.as_bytes()[..index])?;
            write!(out, "\\u{:04x}", u32::from(char))?;
            rest = &rest[index + char.len_utf8()..];
        }
        out.write_all(rest.as_bytes())?;
        out.write_all(chunk.invalid())?;
    }
    Ok(())
}

/// Whether a terminal executes the character instead of showing it. This includes marks that change the direction of text: with
/// them, a line can show other text than it contains.
fn is_control(char: char) -> bool {
    match char {
        '\n' | '\t' => false,
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        _ => char.is_control(),
    }
}

/// Reports a failure as soon as it is found, even while a test runner captures the output.
///
/// The tests of Stormglass provoke failures all the time. They set `STORMGLASS_CAPTURE`, so that only a test that fails shows them.
#[expect(clippy::print_stderr, reason = "test runners capture only what the macros print")]
pub fn announce(text: &str) {
    match std::env::var_os("STORMGLASS_CAPTURE").is_some() && test_binary().is_some() {
        true => eprintln!("{}", secrets::masked(text)),
        false => notice(text),
    }
}

/// An output for settings, which a mask would change, and for a user who asks to see secrets.
pub const fn unmasked<W: std::io::Write>(out: W) -> Output<W> {
    Output::with(out, Treatment::Escaped)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(text: &str) -> String {
        let mut out = Output::new(Vec::new());
        out.write_all(text.as_bytes()).unwrap();
        String::from_utf8(out.inner).unwrap()
    }

    /// Text, line breaks and tabs are unchanged.
    #[test]
    fn control_characters_are_escaped() {
        for text in ["n1 ← c0\n\tread 0 → 1", "", "日本\n"] {
            assert_eq!(written(text), text);
        }
        assert_eq!(written("a\u{1b}[2Jb\r\u{9b}c\u{202e}d"), "a\\u001b[2Jb\\u000d\\u009bc\\u202ed");
    }

    /// JSON itself escapes only some control characters.
    #[test]
    fn escaped_json_contains_the_same_text() {
        let text = "\u{1b}[31m \u{7f}\u{85}\u{202e}\r\n";
        let json = written(&serde_json::to_string(text).unwrap());
        assert!(!json.chars().any(is_control), "{json}");
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), text);
    }
}
