//! An error in a file, shown at its place: what is wrong, what was expected, and what to do.

use std::fmt;
use std::ops::Range;

#[cfg(feature = "scenarios")]
use annotate_snippets::{AnnotationKind, Group, Level, Origin, Renderer, Snippet};
use stormglass_core::numbered::sort_by;

/// One error in a file. It prints in the style of the Rust compiler, without a newline at the end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The name of the file, as the user wrote it.
    pub(crate) file: String,
    /// The text of the file; empty if there is no place to show.
    pub(crate) text: String,
    /// The place in the text, in bytes.
    pub(crate) span: Range<usize>,
    /// What is wrong, in one sentence.
    pub(crate) message: String,
    /// What was found.
    pub(crate) found: Option<String>,
    /// What was expected.
    pub(crate) expected: Option<String>,
    /// What to do.
    pub(crate) help: Option<String>,
}

impl Diagnostic {
    /// What was expected, and what was found if neither the message nor the marked text shows it.
    fn label(&self) -> Option<String> {
        let marked = self.text.get(self.span.clone()).unwrap_or_default().trim_matches('"');
        let shown = |found: &&str| self.message.contains(*found) || found.trim_matches(['`', '"']) == marked;
        let found = self.found.as_deref().filter(|found| !shown(found));
        match (&self.expected, found) {
            (Some(expected), Some(found)) => Some(format!("expected {expected}; found {found}")),
            (Some(expected), None) => Some(format!("expected {expected}")),
            (None, Some(found)) => Some(format!("found {found}")),
            (None, None) => None,
        }
    }
}

#[cfg(not(feature = "scenarios"))]
impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "error: {}\n --> {}", self.message, self.file)?;
        if let Some(line) =
            self.text[..self.span.start].split('\n').enumerate().last().filter(|_| !self.text.is_empty())
        {
            write!(f, ":{}:{}", line.0 + 1, line.1.chars().count() + 1)?;
        }
        self.label().iter().try_for_each(|label| write!(f, "\n  = {label}"))?;
        self.help.iter().try_for_each(|help| write!(f, "\n  = help: {help}"))
    }
}

#[cfg(feature = "scenarios")]
impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let renderer = Renderer::plain();
        let title = Level::ERROR.primary_title(self.message.as_str());
        if self.text.is_empty() {
            return f.write_str(&renderer.render(&[title.element(Origin::path(self.file.as_str()))]));
        }
        let label = self.label();
        let mut annotation = AnnotationKind::Primary.span(self.span.clone());
        if let Some(label) = &label {
            annotation = annotation.label(label.as_str());
        }
        let snippet = Snippet::source(self.text.as_str()).path(self.file.as_str()).annotation(annotation);
        let mut group: Group<'_> = title.element(snippet);
        if let Some(help) = &self.help {
            group = group.element(Level::HELP.message(help.as_str()));
        }
        f.write_str(&renderer.render(&[group]))
    }
}

/// All errors that were found in a file: at least one, ordered by place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostics(pub(crate) Vec<Diagnostic>);

impl Diagnostics {
    pub(crate) fn new(mut diagnostics: Vec<Diagnostic>) -> Diagnostics {
        assert!(!diagnostics.is_empty(), "an error without a diagnostic");
        sort_by(&mut diagnostics, |a, b| (&a.file, a.span.start).cmp(&(&b.file, b.span.start)));
        Diagnostics(diagnostics)
    }
}

impl From<Diagnostic> for Diagnostics {
    fn from(diagnostic: Diagnostic) -> Diagnostics {
        Diagnostics(vec![diagnostic])
    }
}

impl fmt::Display for Diagnostics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, diagnostic) in self.0.iter().enumerate() {
            let separator = if index > 0 { "\n\n" } else { "" };
            write!(f, "{separator}{diagnostic}")?;
        }
        Ok(())
    }
}

impl std::error::Error for Diagnostic {}
impl std::error::Error for Diagnostics {}
