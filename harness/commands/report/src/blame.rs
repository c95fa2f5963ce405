//! The text page of `blame`: when a failure became inevitable, and which faults it needs.

use std::fmt::Write;

use stormglass_core::time::Time;
use stormglass_explore::blame::{Blame, Decided, FailureRate, FaultImpact, ForkMode, Moment};
use stormglass_plan::scenario::Scenario;

/// The width of the longest bar.
const WIDTH: u64 = 32;
const INFALLIBLE: &str = "writing to a string cannot fail";

/// The blame page, without a newline at the end.
#[must_use]
pub fn blame_page(scenario: &Scenario, blame: &Blame) -> String {
    let mut page = format!("BLAME     {}   {}\n", scenario.name, blame.check);
    curve(&mut page, blame);
    moment(&mut page, &blame.moment);
    for FaultImpact { what, without } in &blame.faults {
        let verdict = needs(without);
        let (fails, runs) = (without.fails, without.runs);
        line(&mut page, verdict, &format!("{what}: without it, {fails} of {runs} runs fail"));
    }
    if !blame.unfinished.is_empty() {
        let left = blame.unfinished.join(", ");
        line(
            &mut page,
            "open",
            &format!("{left}: the limit of effort was reached; `--effort more` continues"),
        );
    }
    page.truncate(page.trim_end().len());
    page
}

fn curve(page: &mut String, blame: &Blame) {
    if blame.curve.is_empty() {
        return;
    }
    let faults = match blame.moment.decided().map(|decided| decided.mode) {
        Some(ForkMode::ReseededWithoutFaults) => " and there are no further faults",
        Some(ForkMode::Reseeded) | None => "",
    };
    writeln!(page, "          share of runs that fail if all later random choices differ{faults}\n")
        .expect(INFALLIBLE);
    for FailureRate { after, fails, runs } in &blame.curve {
        let (share, bar) =
            (fails * 100 / runs.max(&1), "█".repeat((fails * WIDTH / (*runs).max(1)) as usize));
        writeln!(page, "{after:>11}  {share:>3} %  {bar}").expect(INFALLIBLE);
    }
    page.push('\n');
}

fn moment(page: &mut String, moment: &Moment) {
    match moment {
        Moment::NeverInevitable => line(page, "decided", "only by the violation itself"),
        Moment::Between(from, to) => {
            line(page, "decided", &format!("between {from} and {to}; more effort narrows it"));
        }
        Moment::Decided(Decided { after: FailureRate { after, fails, runs }, before: None, .. }) => {
            let text =
                format!("{}: {fails} of {runs} runs with other random choices fail", beginning(*after));
            line(page, "decided", &text);
        }
        Moment::Decided(Decided { after, before, what, .. }) => {
            let FailureRate { after: at, fails, runs } = after;
            let before = before.map_or(String::new(), |before| {
                format!("; just before it {} of {}", before.fails, before.runs)
            });
            line(page, "decided", &format!("at {at}: {fails} of {runs} runs fail from here on{before}"));
            for line in what.iter().take(4) {
                writeln!(page, "          {line}").expect(INFALLIBLE);
            }
        }
    }
}

/// The forks of real programs all continue the same start, so its random choices can have decided the failure.
pub(crate) fn beginning(first_fork: Time) -> String {
    match first_fork {
        Time::ZERO => "from the beginning".to_owned(),
        at => format!("by the plan or by randomness in the start; from {at} on"),
    }
}

fn line(page: &mut String, word: &str, text: &str) {
    writeln!(page, " {word:<8} {text}").expect(INFALLIBLE);
}

/// Whether a failure needs a fault, by the share of runs that fail without it.
pub(crate) const fn needs(without: &FailureRate) -> &'static str {
    match without.fails {
        0 => "needed",
        fails if fails * 2 < without.runs => "helps",
        _ => "unneeded",
    }
}
