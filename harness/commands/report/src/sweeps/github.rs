//! Annotations for GitHub Actions. GitHub shows them at the scenario file in a pull request.
//!
//! The format is described in the GitHub documentation under *Workflow commands*. Line breaks and percent signs are escaped; in
//! properties, colons and commas too.

use super::ScenarioResult;
use stormglass_core::finding::Class;

/// The runner cuts off a longer message. It counts units of UTF-16, after it has removed the escapes.
const MAX_MESSAGE: usize = 4096;
/// How much of the beginning of a long page stays. The end is worth more: it has the violation, and the command that replays it.
const HEAD: usize = 1024;
const OMISSION: &str = "          … shortened for GitHub; the replay shows everything …\n";

/// One annotation for each finding. Figures and advice share one, because GitHub shows only ten of a level.
#[must_use]
pub fn github(results: &[ScenarioResult<'_>]) -> String {
    let mut lines = String::new();
    for result in results {
        let file = result.file.as_ref().map(|file| format!("file={},", property(file))).unwrap_or_default();
        let name = &result.scenario.name;
        let mut line = |level: &str, title: String, text: &str| {
            lines.push_str(&format!(
                "::{level} {file}title={}::{}\n",
                property(&title),
                data(&shortened(text))
            ));
        };
        for failure in result.counted().filter(|_| !result.as_expected()) {
            line(
                "error",
                format!("{name} seed {}: {}", failure.seed, failure.verdict.check()),
                &failure.page,
            );
        }
        let mut others = Vec::new();
        for finding in result.without_pages() {
            let (title, text) =
                (format!("{name}: {}", finding.class.word()), result.findings.paragraph(finding));
            match finding.class {
                Class::Violation | Class::Undecided => line("error", title, &text),
                Class::Accepted => line("warning", title, &text),
                class => others.push(format!("{}: {text}", class.word())),
            }
        }
        if !others.is_empty() {
            line("notice", name.clone(), &others.join("\n"));
        }
        result.beyond_texts().for_each(|(title, page)| line("warning", format!("{name}: {title}"), &page));
    }
    lines
}

/// The page without as many lines of its middle as do not fit into a message.
fn shortened(page: &str) -> String {
    if length(page) <= MAX_MESSAGE {
        return page.to_owned();
    }
    let lines = page.split_inclusive('\n');
    let head = &page[..bytes_that_fit(lines.clone(), HEAD)];
    let tail = bytes_that_fit(lines.rev(), MAX_MESSAGE - length(head) - length(OMISSION));
    [head, OMISSION, &page[page.len() - tail..]].concat()
}

/// The size in bytes of the first lines that together have at most this [`length`].
fn bytes_that_fit<'l>(lines: impl Iterator<Item = &'l str>, mut room: usize) -> usize {
    let sizes = lines.map_while(|line| {
        room = room.checked_sub(length(line))?;
        Some(line.len())
    });
    sizes.sum()
}

fn length(text: &str) -> usize {
    text.encode_utf16().count()
}

fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}
