//! The verdict of a sweep with its reasons. Every format renders this one list, and decides nothing itself.

use serde::Serialize;
use stormglass_core::finding::Class;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_explore::identity::doubt_of;
use stormglass_explore::known_entry::Target;
use stormglass_plan::scenario::{KnownFailure, Scenario};
use stormglass_plan::secrets;

use crate::needs::beyond_promise;
use crate::result::{Outcome, Tally};

/// Of the findings that differ only in what they quote, a list has this many.
const MOST_SIMILAR: usize = 8;

/// One entry of the list.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Finding {
    /// What it means for the verdict.
    pub class: Class,
    /// Its check, or its kind.
    pub check: String,
    /// What it is about. With `check`, it is the identity that an entry of `known` names.
    pub finding: Option<String>,
    /// A sentence that stands alone.
    pub text: String,
    /// The first run that shows it.
    pub first_seed: Option<u64>,
    /// The line that accepts it, if it is a doubt that a project can waive.
    pub known_entry: Option<String>,
    /// The address of the page that explains it.
    #[serde(skip)]
    pub link: Option<String>,
}

/// What a sweep has found, the most severe first.
#[derive(Clone, Debug)]
pub struct Findings {
    name: String,
    outcome: Outcome,
    target: Target,
    list: Vec<Finding>,
}

impl Finding {
    /// A finding without an identity and a seed.
    pub fn new(class: Class, check: &str, text: impl Into<String>) -> Finding {
        let (check, text) = (check.to_owned(), text.into());
        Finding { class, check, finding: None, text, first_seed: None, known_entry: None, link: None }
    }

    /// Its text on one line, with its seed.
    #[must_use]
    pub fn line(&self) -> String {
        let seed = self.first_seed.map(|seed| format!(" (seed {seed})")).unwrap_or_default();
        format!("{}{seed}", self.text.replace(char::is_control, " "))
    }

    /// The parts of that line, of which every second one is code.
    #[cfg(feature = "html")]
    pub(crate) fn parts(&self) -> Vec<String> {
        self.line().split('`').map(str::to_owned).collect()
    }

    /// Whether it keeps the sweep from passing.
    #[must_use]
    pub fn is_reason(&self) -> bool {
        self.class <= Class::Undecided
    }

    fn of_run(report: &Report) -> Option<Finding> {
        let (class, finding, text) = match report.host_names.verdict(&report.verdict) {
            Verdict::Violated(it) => (Class::Violation, it.details.finding, it.summary),
            Verdict::Unknown(it) => (Class::Undecided, doubt_of(&report.verdict), it.reason),
            Verdict::Ok => return None,
        };
        let (check, first) = (report.verdict.check(), text.lines().next().unwrap_or_default());
        let found = Finding::new(class, check, format!("{check}: {first}"));
        Some(Finding { finding, first_seed: Some(report.seed.0), ..found })
    }
}

impl Findings {
    /// What decides the verdict, and then the rest. A page folds a long rest, which would push its tables out of sight.
    #[cfg(feature = "html")]
    pub(crate) fn groups(&self) -> Vec<(bool, Vec<&Finding>)> {
        const FEW: usize = 3;
        let (first, rest): (Vec<_>, Vec<_>) = self.iter().partition(|it| it.class <= Class::Accepted);
        [(false, first), (rest.len() > FEW, rest)].into_iter().filter(|(_, it)| !it.is_empty()).collect()
    }

    /// Gives each finding that has no link the one for its seed.
    #[cfg(feature = "html")]
    pub(crate) fn link(&mut self, of_seed: &dyn Fn(u64) -> Option<String>) {
        for finding in self.list.iter_mut().filter(|it| it.link.is_none()) {
            finding.link = finding.first_seed.and_then(of_seed);
        }
    }

    /// The findings of a sweep.
    #[must_use]
    pub fn of(scenario: &Scenario, tally: &Tally) -> Findings {
        let claims = tally.claims(scenario);
        let (outcome, runs) = (claims.outcome(&scenario.expect, tally), tally.runs);
        let mut list = Vec::new();

        if scenario.expect.is_ok() {
            let groups = tally.failure_groups.groups().iter().map(|group| &group.first);
            list.extend(groups.chain(&tally.first_unknown).filter_map(Finding::of_run));
            list.extend(bounded(claims.findings()));
        }
        if outcome == Outcome::NotFound {
            let text = scenario.bug.as_ref().map_or_else(
                || format!("no violation in {runs} seeds, where one was expected"),
                |bug| {
                    format!(
                        "the planted bug {bug} was not found in {runs} seeds by a check that should find it"
                    )
                },
            );
            list.push(Finding::new(Class::Violation, "expect", text));
        }
        if outcome == Outcome::Unknown && tally.skipped > 0 {
            let text = format!("interrupted after {runs} seeds; {} were not run", tally.skipped);
            // What the runs lack may only have been left to the others.
            list.retain(|it| !it.is_reason() || it.first_seed.is_some());
            list.insert(0, Finding::new(Class::Undecided, "interrupted", text));
        }
        for group in beyond_promise(&tally.totals) {
            let text = format!(
                "beyond the promise, `{}` fails in {} of {runs} seeds",
                group.first.check, group.seeds
            );
            let found = Finding::new(Class::Accepted, &group.first.check, text);
            list.push(Finding { first_seed: Some(group.first.seed.0), ..found });
        }
        let target = Target::of(&scenario.name, &scenario.system, &scenario.params);
        Findings { name: scenario.name.clone(), outcome, target, list: Vec::new() }
            .with(list)
            .written_in(target)
    }

    /// The same with further findings, except those that the list has already.
    #[must_use]
    pub fn with(mut self, more: impl IntoIterator<Item = Finding>) -> Findings {
        for finding in more {
            if self.list.iter().all(|it| {
                !it.text.starts_with(&finding.text)
                    || it.finding != finding.finding && finding.finding.is_some()
            }) {
                self.list.push(finding);
            }
        }
        sort_by_key(&mut self.list, |it| it.class);
        self
    }

    /// The same for a sweep that goes on, as this sentence says. What its runs lack may be left to the others.
    #[must_use]
    pub fn unfinished(mut self, text: &str) -> Findings {
        self.list.retain(|it| !it.is_reason() || it.first_seed.is_some());
        self.outcome = if self.outcome == Outcome::Violated { self.outcome } else { Outcome::Unknown };
        self.with([Finding::new(Class::Undecided, "interrupted", text.to_owned())])
    }

    /// The same with entries of `known` for this kind of project.
    #[must_use]
    pub fn written_in(mut self, target: Target) -> Findings {
        for it in self.list.iter_mut().filter(|it| it.class == Class::Undecided) {
            let entry = |finding: &String| {
                KnownFailure::of(&it.check, secrets::masked(finding), "why that is harmless")
            };
            it.known_entry = it.finding.as_ref().map(|finding| target.text(&entry(finding)));
        }
        Findings { target, ..self }
    }

    /// The findings, without the idle parts.
    pub fn iter(&self) -> impl Iterator<Item = &Finding> {
        self.list.iter()
    }

    /// The verdict in a word or two.
    #[must_use]
    pub const fn verdict(&self) -> &'static str {
        match self.outcome {
            Outcome::Ok => "ok",
            Outcome::Found => "found",
            Outcome::Unknown => "UNDECIDED",
            Outcome::NotFound => "NOT FOUND",
            Outcome::Violated => "VIOLATED",
        }
    }

    /// The class of the verdict in the style sheets.
    #[must_use]
    pub const fn colour(&self) -> &'static str {
        match self.outcome {
            Outcome::Ok | Outcome::Found => "good",
            Outcome::Unknown => "lost",
            Outcome::NotFound | Outcome::Violated => "bad",
        }
    }

    /// Where the entries of `known` belong.
    #[must_use]
    pub const fn place(&self) -> &'static str {
        self.target.place()
    }

    /// The text of a finding with the entry that accepts it.
    #[must_use]
    pub fn paragraph(&self, finding: &Finding) -> String {
        let entry = finding
            .known_entry
            .as_ref()
            .map(|it| format!("\nto accept that, add this to {}:\n{it}", self.place()));
        finding.line() + &entry.unwrap_or_default()
    }

    /// The verdict and the findings, without a newline at the end. Of those that leave the verdict alone, it has at most this many.
    #[must_use]
    pub fn text(&self, most: usize) -> String {
        let shown = self.list.iter().filter(|it| it.is_reason()).count().saturating_add(most);
        let mut text = format!("result of {}: {}", self.name, self.verdict());
        for finding in self.list.iter().take(shown) {
            text += &format!(
                "\n {:<10} {}",
                finding.class.word(),
                self.paragraph(finding).replace('\n', "\n            ")
            );
        }
        if let Some(more @ 1..) = self.list.len().checked_sub(shown) {
            text += &format!("\n … and {more} more, which `--details` shows");
        }
        secrets::masked(&text).into_owned()
    }
}

/// Each run can bring notes with new quotes. Equal beginnings must follow each other.
fn bounded(all: impl Iterator<Item = Finding>) -> Vec<Finding> {
    let mut shown = Vec::new();
    let is_similar = |one: &Finding, other: &Finding| {
        one.finding.is_some() && (&one.check, &one.finding) == (&other.check, &other.finding)
    };
    for similar in Vec::from_iter(all).chunk_by(is_similar) {
        shown.extend(similar.iter().take(MOST_SIMILAR).cloned());
        if let Some(next) = similar.get(MOST_SIMILAR) {
            let text = format!("{} more of the kind `{}`", similar.len() - MOST_SIMILAR, next.check);
            shown.push(Finding::new(next.class, &next.check, text));
        }
    }
    shown
}
