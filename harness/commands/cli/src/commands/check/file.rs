//! Reads a history from a file, and judges each of its objects in each order that the file allows.

use std::fs::File;
use std::io::{self, BufReader, Read, Write};
use std::time::Instant;

use stormglass_core::history::History;
use stormglass_core::id::ClientId;
use stormglass_core::verdict::Verdict;
use stormglass_files::memory::Growth;
use stormglass_formats::{Doubt, Object, Recording, Vocabulary};

use super::arguments::Check;
use super::needs;
use super::result::{CheckResult, Judged};
use crate::exit::UsageError;

/// A history that was read and has not been judged yet.
pub(super) struct HistoryFile<Op, Ret> {
    pub(super) recording: Recording<Op, Ret>,
    needs_real_time: bool,
    start: Instant,
}

impl Check {
    /// Reads the history.
    ///
    /// # Errors
    /// If the file cannot be read, is not a history of this vocabulary, or lacks something that the model needs.
    pub(super) fn read<V: Vocabulary>(
        &self,
        vocabulary: V,
    ) -> Result<HistoryFile<V::Op, V::Ret>, UsageError> {
        #[allow(clippy::disallowed_methods, reason = "the time is printed, and decides nothing")]
        let start = Instant::now();
        let (name, input): (&str, Box<dyn Read>) = match self.history.as_str() {
            "-" => ("standard input", Box::new(io::stdin().lock())),
            path => {
                let file = File::open(path)
                    .map_err(|error| UsageError::new(format!("`{path}` cannot be opened: {error}")))?;
                (path, Box::new(file))
            }
        };
        let input = BufReader::new(WithinMemory { input, growth: Growth::from_now(), unchecked: 0 });
        let recording = self.read_options().read(input, vocabulary).map_err(|error| error.to_string());
        let recording = recording.and_then(|recording| needs::check(self, &recording).map(|()| recording));
        Ok(HistoryFile {
            recording: recording.map_err(|error| UsageError::new(format!("{name}: {error}")))?,
            needs_real_time: needs::real_time(self),
            start,
        })
    }
}

impl<Op: Clone, Ret: Clone> HistoryFile<Op, Ret> {
    /// Judges the history. Prints to standard error how long reading and judging took.
    pub(super) fn judge(self, judge: impl Fn(&History<Op, Ret>) -> Judged) -> CheckResult {
        let HistoryFile { recording, needs_real_time, start } = self;
        let read = start.elapsed();
        let mut judged = judge_objects(&recording.objects(), &judge);
        // A history without successful operations tests nothing.
        if judged.verdict.is_ok() {
            judged.verdict = stormglass_check::vacuity(&recording.loaded.history, |_| "operation");
        }
        if let Some(doubt) = recording.doubt().filter(|&doubt| needs_real_time || doubt != Doubt::EqualTimes)
        {
            judged = settle(doubt, judged, || judge_objects(&recording.objects_in_other_order(), &judge));
        }
        if recording.has_pairs && judged.verdict.violation().is_some() {
            judged =
                judged.with([("hint", "all values are pairs; if they are [key value], add --independent")]);
        }
        // If standard error is closed, the line is lost.
        let _ = writeln!(io::stderr().lock(), "read in {read:.1?}, judged in {:.1?}", start.elapsed() - read);
        let Recording { loaded, named_clients, other_lines, .. } = recording;
        judged.translate(|text| with_names(&loaded.names.translate(text), &named_clients));
        judged.assumed.splice(..0, loaded.assumed);
        let count =
            |word: &str| loaded.history.operations().iter().filter(|one| one.outcome.word() == word).count();
        let of_nemesis = loaded.skipped - other_lines;
        CheckResult {
            judged,
            ok: count("ok"),
            fail: count("fail"),
            info: count("info"),
            of_nemesis,
            other_lines,
        }
    }
}

fn judge_objects<Op: Clone, Ret: Clone>(
    objects: &[Object<'_, Op, Ret>],
    judge: &impl Fn(&History<Op, Ret>) -> Judged,
) -> Judged {
    let each = objects
        .iter()
        .map(|(key, history)| key.iter().fold(judge(history), |judged, &key| judged.of_key(key)));
    let several =
        (objects.len() > 1).then(|| format!("each of the {} keys is an object of its own", objects.len()));
    each.reduce(Judged::and).expect("a history has an object").assuming(several)
}

/// The result if the events may also have happened in another order, whose result `other` returns.
fn settle(doubt: Doubt, judged: Judged, other: impl FnOnce() -> Judged) -> Judged {
    let word = |judged: &Judged| match judged.verdict {
        Verdict::Ok => "valid",
        Verdict::Unknown(_) => "undecided",
        Verdict::Violated(_) => "violated",
    };
    if doubt == Doubt::EqualTimes && judged.verdict.violation().is_none() {
        return judged;
    }
    let other = other();
    let (first, second) = (word(&judged), word(&other));
    match doubt {
        // The violation in the order that allows more does not depend on any choice.
        Doubt::EqualTimes if first == second => other,
        _ if first == second => judged,
        Doubt::EqualTimes => Judged::unknown(
            "order",
            "the verdict depends on the order of events that have equal times; record finer times, or write the \
             events in the order in which they happen",
        ),
        _ => Judged::unknown(
            "order",
            format!(
                "the order of the file contradicts the times: the history is {first} with --order file, and {second} with \
                 --order times"
            ),
        ),
    }
}

/// The text with the names that the file has for its clients.
fn with_names(text: &str, clients: &[(ClientId, String)]) -> String {
    clients.iter().fold(text.to_owned(), |text, (client, name)| {
        let client = client.to_string();
        // The lines of a picture stay aligned.
        let width = if text.contains('├') { client.len() } else { 0 };
        text.replace(&client, &format!("{name:width$}"))
    })
}

/// An input that fails when less memory is left than twice what the history has taken. Ordering and judging it need that much.
struct WithinMemory {
    input: Box<dyn Read>,
    growth: Growth,
    /// The bytes since the memory was last measured.
    unchecked: usize,
}

impl Read for WithinMemory {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        if self.unchecked >= 1 << 15 {
            self.unchecked = 0;
            if let Some(limit) = self.growth.limit_without_room(2) {
                let reason = format!(
                    "the history is too large for the {} MiB of memory that this process may use",
                    limit >> 20
                );
                return Err(io::Error::new(io::ErrorKind::OutOfMemory, reason));
            }
        }
        let read = self.input.read(bytes)?;
        self.unchecked += read;
        Ok(read)
    }
}
