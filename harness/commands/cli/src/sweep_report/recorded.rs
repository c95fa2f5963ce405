//! Reports results that another build has recorded. No seed is run, because it may be another run in this build.

use std::convert::Infallible;
use std::io::Write;

use stormglass_core::verdict::{Verdict, Violation};
use stormglass_explore::Report;
use stormglass_explore::failure_groups::FailureGroup;
use stormglass_report::summary::FailureKind;
use stormglass_report::sweeps::{ReportedFailure, ScenarioResult};
use stormglass_report::{Summary, Tally};

use super::SweepReport;
use super::claims::{Shown, print_scenarios};
use super::result::{FirstFailure, SweepResult};
use crate::exit::UsageError;
use crate::output::{count, not_printed, notice, print};
use crate::side_failure::SideFailure;

/// The tally of a summary. Its reports contain only what the summary says about their seeds.
pub(crate) fn recorded_tally(mut summary: Summary) -> Tally {
    let groups =
        std::mem::take(&mut summary.kinds).into_iter().map(|FailureKind { signature, seeds, mut first }| {
            let report =
                Report::without_result(first.remove(0), Violation::new(&signature.check, &signature.shape));
            FailureGroup { signature, first: report, seeds, more: first }
        });
    let found = summary.found.take();
    let found =
        found.map(|found| Report::without_result(found.seed, Violation::new(&found.check, "as expected")));
    // Only the first undecided seed is left to ask for.
    let Ok(tally) = summary.tally(|seed| {
        let verdict =
            Verdict::unknown("unrecorded", "a check could not decide; the results do not say which");
        let empty = Report::without_result(seed, Violation::new("", ""));
        Ok::<_, Infallible>(Report { verdicts: vec![verdict.clone()], verdict, ..empty })
    });
    Tally { failure_groups: groups.collect(), found, ..tally }
}

impl SweepReport<'_> {
    /// Prints the results of `build`, with every kind of failure.
    ///
    /// # Errors
    /// If the output cannot be written.
    pub(crate) fn print_recorded(
        &self,
        side_failures: &[SideFailure],
        results: &[SweepResult],
        build: &str,
        out: &mut dyn Write,
    ) -> Result<(), UsageError> {
        for (option, given) in
            [("--html", self.options.html.is_some()), ("--effort", self.options.effort.is_some())]
        {
            if given {
                notice(&format!(
                    "note: {option} has no effect, because only build {build} can replay these seeds"
                ));
            }
        }
        let origin = format!(
            "NOT REPLAYED: these are the results of build {build}, and the same seeds may be other runs in this build. Use that \
             build for timelines and minimized failures"
        );
        let scenarios = results.iter().map(|result| ScenarioResult {
            scenario: &result.scenario,
            file: result.file.clone(),
            tally: &result.tally,
            outcome: result.outcome(),
            findings: result.findings(),
            failures: result
                .failures()
                .into_iter()
                .map(|first| self.recorded_failure(result, first, build))
                .chain(super::beyond::failures(self.app, result))
                .collect(),
        });
        let scenarios: Vec<ScenarioResult<'_>> =
            scenarios.chain(side_failures.iter().map(SideFailure::result)).collect();
        if let Some(write) = self.options.writer()? {
            notice(&origin);
            return out.write_all(write(&scenarios, &[]).as_bytes()).map_err(|error| not_printed(&error));
        }
        super::claims::print_findings(results, true, self.options.details, out)?;
        print_scenarios(results, self.app, Shown { faults: false, details: self.options.details }, out)?;
        for failure in scenarios.iter().flat_map(|scenario| &scenario.failures) {
            print(out, &format!("\n{}", failure.page))?;
        }
        print(out, &format!("\n{origin}"))?;
        print(out, &format!("\n{}", self.totals(results, side_failures)))
    }

    fn recorded_failure<'r>(
        &self,
        result: &SweepResult,
        first: FirstFailure<'r>,
        build: &str,
    ) -> ReportedFailure<'r> {
        let FirstFailure { report: Report { seed, verdict, .. }, similar: (others, seeds) } = first;
        let run = format!("{}   seed {seed} (of {} seeds run)", result.scenario.name, result.tally.runs);
        let mut page = match verdict.violation() {
            Some(violation) => {
                format!("VIOLATED  {run}   {}\n          {}\n", violation.check, violation.summary)
            }
            None => {
                format!("UNDECIDED {run}\n          The results do not say which check could not decide.\n")
            }
        };
        if others > 0 {
            let seeds: Vec<String> = seeds.iter().map(ToString::to_string).collect();
            let examples =
                if seeds.is_empty() { String::new() } else { format!(", first {}", seeds.join(", ")) };
            page += &format!("\n similar  {}{examples}", count(others as usize, "more seed"));
        }
        let replay = self.app.line(&format!("replay {} --seed {seed}", result.called));
        page += &format!("\n replay   {replay}   ← only with build {build}");
        ReportedFailure { seed: *seed, verdict, page, replay }
    }
}
