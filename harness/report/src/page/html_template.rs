//! The HTML template of the page and its values.

use std::io::{self, Write};

use askama::Template;
use stormglass_core::verdict::{Undecided, Verdict};
use stormglass_explore::shrink::EndReason;

use super::Page;
use super::outages::measured;
use crate::availability::availability_page;
use crate::blame::needs;
use crate::failure::other_verdicts;
use crate::figures::figure_rows;

/// The values of the template. The template escapes all text except scripts, styles and data.
#[derive(Template)]
#[template(path = "page.html")]
pub(super) struct HtmlTemplate<'p> {
    scenario: &'p str,
    about: &'p str,
    seed: String,
    of: u64,
    /// `VIOLATED`, `OK`, `UNKNOWN`.
    word: &'static str,
    /// Whether the run is ok, but a check or a fault of its scenario was left out.
    is_partial: bool,
    check: &'p str,
    subject: Option<&'p str>,
    /// The violation in one sentence, or why a check could not decide.
    summary: &'p str,
    /// The time of the violation.
    at: Option<String>,
    evidence: &'p [String],
    timeline: Vec<TimelineLine<'p>>,
    similar: Option<String>,
    minimized: Option<String>,
    replay: &'p str,
    keep: Option<&'p str>,
    others: Vec<String>,
    needed: Vec<Fault<'p>>,
    /// What blame has left out.
    unfinished: String,
    checks: Option<String>,
    availability: Option<String>,
    figures: Vec<Vec<String>>,
    counts: String,
    digest: String,
    data: &'p str,
    licence: &'static str,
    charts_style: &'static str,
    style: &'static str,
    charts: &'static str,
    scripts: [(&'static str, &'static str); 17],
}

/// A line of the timeline.
struct TimelineLine<'p> {
    nanos: u64,
    at: String,
    text: &'p str,
    conflicting: bool,
}

/// A fault, and whether the failure needs it.
struct Fault<'p> {
    what: &'p str,
    verdict: &'static str,
    fails: u64,
    of: u64,
}

/// The scripts in the order in which the page contains them. They share one scope.
const SCRIPTS: [(&str, &str); 17] = [
    ("format", include_str!("../../page/format.js")),
    ("data", include_str!("../../page/data.js")),
    ("view", include_str!("../../page/view.js")),
    ("lanes", include_str!("../../page/lanes.js")),
    ("backdrop", include_str!("../../page/backdrop.js")),
    ("traffic", include_str!("../../page/traffic.js")),
    ("operations", include_str!("../../page/operations.js")),
    ("diagram", include_str!("../../page/diagram.js")),
    ("overview", include_str!("../../page/overview.js")),
    ("charts", include_str!("../../page/charts.js")),
    ("panel", include_str!("../../page/panel.js")),
    ("filters", include_str!("../../page/filters.js")),
    ("list", include_str!("../../page/list.js")),
    ("excerpts", include_str!("../../page/excerpts.js")),
    ("incident-chart", include_str!("../../page/incident-chart.js")),
    ("incident", include_str!("../../page/incident.js")),
    ("main", include_str!("../../page/main.js")),
];

impl<'p> HtmlTemplate<'p> {
    pub(super) fn of(page: &Page<'p>, data: &'p str) -> HtmlTemplate<'p> {
        let failure = &page.failure;
        let shown = failure.minimized.map_or(failure.report, |minimized| &minimized.report);
        let report = &page.recording.report;
        let checked = crate::coverage::Checked::in_run(&report.figures);
        let (word, subject, summary, at, evidence) = match &shown.verdict {
            Verdict::Ok if failure.scenario.alerts.is_some() && !shown.alerts_checked => {
                ("OK", None, "Alerts were not checked. All other checks passed.", None, &[][..])
            }
            Verdict::Ok if shown.expected_loss.is_some() => (
                "OK",
                None,
                "Faults exceeded the budget, so the loss of data was expected.",
                None,
                shown.expected_loss.as_slice(),
            ),
            Verdict::Ok if !checked.idle().is_empty() => {
                ("OK", None, "No check failed. Some judged nothing: see Checks.", None, &[][..])
            }
            Verdict::Ok if !checked.omissions().is_empty() => (
                "OK",
                None,
                "No check failed, but one excused its cases, or a fault had no target.",
                None,
                &[][..],
            ),
            Verdict::Ok => ("OK", None, "All checks passed.", None, &[][..]),
            Verdict::Unknown(Undecided { reason, .. }) => ("UNKNOWN", None, &reason[..], None, &[][..]),
            Verdict::Violated(violation) => (
                "VIOLATED",
                violation.subject.as_deref(),
                &violation.summary[..],
                violation.at.map(|at| at.to_string()),
                &violation.evidence[..],
            ),
        };
        let timeline = shown.timeline.iter().map(|line| TimelineLine {
            nanos: line.at.as_nanos(),
            at: line.at.to_string(),
            text: &line.text,
            conflicting: line.conflicting,
        });
        let needed = page.blame.iter().flat_map(|blame| &blame.faults).map(|needed| Fault {
            what: &needed.what,
            verdict: needs(&needed.without),
            fails: needed.without.fails,
            of: needed.without.runs,
        });
        // The table scrolls, so the promises of the system come first.
        let mut figures = crate::figures::all_figures(report);
        figures
            .sort_by_key(|figure| (figure.at_least.or(figure.at_most).is_none(), figure.predicted.is_none()));
        let stats = &report.stats;
        HtmlTemplate {
            scenario: &failure.scenario.name,
            about: &failure.scenario.about,
            seed: failure.report.seed.to_string(),
            of: failure.seeds,
            word,
            is_partial: shown.verdict.is_ok()
                && (!checked.omissions().is_empty()
                    || failure.scenario.alerts.is_some() && !shown.alerts_checked),
            check: shown.verdict.check(),
            subject,
            summary,
            at,
            evidence,
            timeline: timeline.collect(),
            similar: similar(page),
            minimized: minimized(page),
            replay: failure.replay,
            keep: failure.keep,
            others: other_verdicts(failure.report, shown),
            needed: needed.collect(),
            unfinished: page.blame.map(|blame| blame.unfinished.join(", ")).unwrap_or_default(),
            checks: (!checked.is_empty()).then(|| checked.table()),
            availability: measured(report).map(availability_page),
            figures: figure_rows(&figures),
            counts: format!(
                "{} events, {} messages ({} lost), {} of {} operations ok",
                stats.events, stats.sent, stats.dropped, report.succeeded, report.invoked
            ),
            digest: report.digest.to_string(),
            data,
            licence: include_str!("../../vendor/uplot/LICENSE"),
            charts_style: include_str!("../../vendor/uplot/uPlot.min.css"),
            style: include_str!("../../page/page.css"),
            charts: include_str!("../../vendor/uplot/uPlot.iife.min.js"),
            scripts: SCRIPTS,
        }
    }

    pub(super) fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        let page = self.render().map_err(io::Error::other)?;
        out.write_all(page.as_bytes())
    }
}

fn similar(page: &Page<'_>) -> Option<String> {
    let (count, seeds) = page.failure.similar;
    let names: Vec<String> = seeds.iter().map(ToString::to_string).collect();
    let rest = if count > seeds.len() as u64 { ", …" } else { "" };
    (count > 0).then(|| format!("{count} more: seeds {}{rest}", names.join(", ")))
}

fn minimized(page: &Page<'_>) -> Option<String> {
    let minimized = page.failure.minimized?;
    let best = if minimized.ended == EndReason::Minimal { "" } else { " (best result so far)" };
    Some(format!("{}{best}", minimized.change))
}
