//! The overview of a sweep as one HTML file: verdicts, reach, what each check judged, the effects of faults, and links to failures.

use crate::claims::{Claims, Status};
use crate::findings::Findings;
use crate::totals::BeyondGroup;
use askama::Template;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_plan::diagnosis::BeyondPromise;
use stormglass_plan::scenario::Scenario;

use crate::reach::{self, Reached};
use crate::resilience::Surveyed;
use crate::result::Tally;
use crate::{coverage, results};

/// The page while it is put together. It needs no network.
#[derive(Debug, Template)]
#[template(path = "overview.html")]
pub struct Overview {
    totals: String,
    /// Failures that belong to no sweep, each as a text page.
    problems: Vec<String>,
    sweeps: Vec<Sweep>,
    style: String,
}

/// The part of the page about one scenario.
#[derive(Debug)]
pub struct Sweep {
    name: String,
    about: String,
    result: String,
    findings: Findings,
    /// The numbers of runs that were ok, violated and unknown.
    verdicts: [u64; 3],
    /// The number of conditions and points that were never reached, and of all. A drill has none.
    reach: (usize, usize),
    claims: Claims,
    /// The name of the page with its resilience report.
    resilience: Option<String>,
    failures: Vec<Failure>,
    tables: Vec<Table>,
}

#[derive(Debug)]
struct Failure {
    seed: Seed,
    verdict: String,
    replay: String,
    /// The name of its page, which is in the same folder.
    file: Option<String>,
}

#[derive(Debug)]
struct Table {
    title: &'static str,
    headings: &'static [&'static str],
    rows: Vec<Vec<String>>,
    /// Whether only its title is visible at first.
    is_folded: bool,
}

impl Overview {
    /// A page with this sentence about the whole sweep.
    #[must_use]
    pub fn new(totals: &str) -> Overview {
        let style = [
            crate::page::STYLE,
            include_str!("../templates/comparison.css"),
            include_str!("../templates/overview.css"),
            include_str!("../templates/findings.css"),
        ]
        .concat();
        Overview { totals: totals.to_owned(), problems: Vec::new(), sweeps: Vec::new(), style }
    }

    /// Adds the text page of a failure that belongs to no sweep, such as that of a kept plan.
    pub fn add_problem(&mut self, page: &str) {
        self.problems.push(page.to_owned());
    }

    /// Adds a scenario.
    pub fn add(&mut self, sweep: Sweep) {
        self.sweeps.push(sweep);
    }

    /// The page. Scenarios that need attention come first.
    #[must_use]
    #[expect(clippy::missing_panics_doc, reason = "writing to a string cannot fail")]
    pub fn html(mut self) -> String {
        self.sweeps.sort_by_key(|sweep| {
            ["bad", "lost", "good"].iter().position(|class| *class == sweep.findings.colour())
        });
        self.render().expect("writing to a string cannot fail")
    }
}

impl Sweep {
    /// The results of a scenario, without its failures.
    #[must_use]
    pub fn new(scenario: &Scenario, tally: &Tally, findings: Findings) -> Sweep {
        let (checked, reached) = (tally.checked(), Reached::of(scenario, tally));

        let conditions = reached.rows();
        // A drill is not meant to reach the conditions of its system. Those of programs are written in the scenario.
        let is_drill = scenario.nemesis.is_none() && !scenario.params.contains_key("program");
        let reach = if is_drill { (0, 0) } else { (reached.never().len(), conditions.len()) };
        let mut tables = vec![
            Table { title: "Checks", headings: &coverage::HEADINGS, rows: checked.rows(), is_folded: false },
            Table {
                title: "Faults",
                headings: &results::FAULT_HEADINGS,
                rows: results::fault_rows(scenario, tally).map(Vec::from).collect(),
                is_folded: false,
            },
            Table { title: "Reach", headings: &reach::HEADINGS, rows: conditions, is_folded: is_drill },
        ];
        tables.retain(|table| !table.rows.is_empty());
        Sweep {
            name: scenario.name.clone(),
            about: scenario.about.clone(),
            result: results::result(scenario, tally),
            findings,
            verdicts: [tally.ok, tally.violated, tally.unknown],
            reach,
            claims: if tally.settled() { Claims::default() } else { tally.claims(scenario) },
            resilience: None,
            failures: Vec::new(),
            tables,
        }
    }

    const fn class_of(status: Status) -> &'static str {
        match status {
            Status::Held => "good",
            Status::NotJudged | Status::Undecided => "lost",
            Status::Violated => "bad",
        }
    }

    /// Links to its resilience report in the same folder.
    #[doc(hidden)]
    pub fn add_resilience(&mut self, file: String, surveyed: &Surveyed<'_>) {
        self.findings.link(&|seed| Some(format!("./{file}{}", surveyed.story_link(1, seed)?)));
        self.resilience = Some(file);
    }

    /// Adds failures beyond the promise, with the command that replays the first.
    #[doc(hidden)]
    pub fn add_beyond(&mut self, group: &&BeyondGroup, replay: String) {
        let BeyondPromise { seed, check, message, needs } = &group.first;
        let verdict = format!(
            "BEYOND the promise, in {} of the seeds: {check}: {message}; needs {}",
            group.seeds, needs.text
        );
        self.failures.push(Failure { seed: *seed, verdict, replay, file: None });
    }

    /// Adds a failing run with the command that replays it. `file` is the name of its page in the same folder, if it has one.
    pub fn add_failure(&mut self, seed: Seed, verdict: &Verdict, replay: String, file: Option<String>) {
        self.findings.link(&|own| file.as_ref().filter(|_| own == seed.0).map(|file| format!("./{file}")));
        self.failures.push(Failure { seed, verdict: verdict.to_string(), replay, file });
    }

    /// The seeds that have a page, each with its name.
    #[must_use]
    pub fn pages(&self) -> Vec<(Seed, String)> {
        self.failures.iter().filter_map(|it| Some((it.seed, it.file.clone()?))).collect()
    }
}

impl Table {
    /// Whether a cell says that something was not tested.
    fn is_idle(cell: &str) -> bool {
        ["NEVER ", "NOT ", "judged nothing", "no effect"].iter().any(|start| cell.starts_with(start))
    }
}
