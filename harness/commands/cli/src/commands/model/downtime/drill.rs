//! What the runs of one drill say about one kind of outage.

use clap::ValueEnum;
use stormglass_check::availability::yearly::Incidents;
use stormglass_check::availability::{GapEnd, Measures, Scope, Unavailable};
use stormglass_core::random::Seed;
use stormglass_explore::Report;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::sweep_report::SweepResult;

/// Whose downtime counts.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
pub(super) enum View {
    /// That of the average client, as in the figure `client availability`
    #[default]
    Clients,
    /// Only the time in which no client is served, as in the figure `availability`
    Whole,
}

/// One kind of outage.
pub(super) struct Drill {
    pub(super) name: String,
    pub(super) runs: u64,
    pub(super) per_year: f64,
    pub(super) incidents: Incidents,
    /// The mean number of seconds from the first fault or outage to the end of the last one.
    pub(super) lasts: f64,
    /// Whether the true downtime may be higher than the measured one.
    pub(super) is_incomplete: bool,
    pub(super) warnings: Vec<String>,
}

/// The measurements of the runs so far, in seconds.
#[derive(Clone, Default)]
pub(super) struct Runs {
    downtimes: Vec<f64>,
    lengths: f64,
    /// The first seed whose requests ended during an outage.
    cut_short: Option<Seed>,
    /// The first seed without measures, and the reason.
    unmeasured: Option<(Seed, String)>,
}

impl Runs {
    pub(super) fn add(&mut self, report: &Report, view: View) {
        let measured = match report.availability.as_deref() {
            Some(Ok(measured)) => measured,
            other => {
                let reason =
                    other.and_then(|it| it.as_ref().err()).map_or("it has no requests", |it| &it.reason);
                self.unmeasured.get_or_insert((report.seed, reason.to_owned()));
                return;
            }
        };
        let figure =
            |name| report.common_figures.iter().find(|figure| figure.name == name).map(|it| it.value);
        let whole = measured.whole();
        let (down, is_cut_short) = match view {
            View::Clients => {
                (figure(Measures::CLIENT_DOWNTIME).unwrap_or(0.0), figure(Measures::UNFINISHED).is_some())
            }
            View::Whole => {
                (whole.down().as_secs_f64(), whole.unavailable.iter().any(|it| it.ended != GapEnd::Served))
            }
        };
        self.downtimes.push(down);
        if is_cut_short {
            self.cut_short.get_or_insert(report.seed);
        }
        // The outage of a client that sends rarely lasts until its next request, so regions show better when an incident ends.
        let regions = measured.services.iter().filter(|service| matches!(service.scope, Scope::Region(_)));
        let outages: Vec<&Unavailable> = regions.flat_map(|service| &service.unavailable).collect();
        let faults = measured.events.faults.iter().flat_map(|fault| [fault.begin, fault.end]);
        let times = faults.chain(outages.iter().flat_map(|outage| [outage.from, outage.until]));
        self.lengths +=
            times.clone().max().unwrap_or_default().since(times.min().unwrap_or_default()).as_secs_f64();
    }

    pub(super) fn into_drill(
        self,
        result: &SweepResult,
        per_year: f64,
        app: &App,
    ) -> Result<Drill, UsageError> {
        let SweepResult { scenario, tally, called, .. } = result;
        let name = scenario.name.clone();
        // Leaving out such a run would lower the mean.
        if let Some((seed, reason)) = self.unmeasured {
            return Err(UsageError::new(format!(
                "the downtime of `{name}` cannot be measured in seed {seed}: {reason}"
            )));
        }
        let mut warnings = Vec::new();
        let is_incomplete = self.cut_short.is_some()
            || tally.first_unknown.is_some()
            || tally.missing(scenario).is_some()
            || tally.faults_met_nothing();
        warnings.extend(tally.missing(scenario));
        if tally.faults_met_nothing() {
            warnings.push("no fault both had an effect and met a request".to_owned());
        }
        warnings.extend(self.cut_short.map(|seed| {
            format!("the requests of seed {seed} end during an outage, so its rest is not counted; make `phases.chaos` longer")
        }));
        if self.lengths == 0.0 && tally.faults == 0 {
            warnings.push("no run had a fault or an outage".to_owned());
        }
        if result.exit_status() != ExitStatus::Ok {
            warnings.push(match tally.first_violation().or(tally.first_unknown.as_ref()) {
                Some(first) => format!(
                    "{}; see `{}`",
                    first.verdict,
                    app.line(&format!("replay {called} --seed {}", first.seed))
                ),
                None => {
                    format!("its result is not as expected; see `{}`", app.line(&format!("run {called}")))
                }
            });
        }
        let incidents =
            Incidents::new(per_year, self.downtimes).map_err(|error| UsageError::new(error.to_string()))?;
        Ok(Drill {
            name,
            runs: tally.runs,
            per_year,
            incidents,
            lasts: self.lengths / tally.runs as f64,
            is_incomplete,
            warnings,
        })
    }
}
