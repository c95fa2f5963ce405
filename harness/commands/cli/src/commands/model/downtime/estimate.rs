//! The downtime per year of all drills together, as text and as JSON. Durations are seconds.

use serde_json::{Value, json};
use stormglass_check::availability::probability::Confidence;
use stormglass_check::availability::yearly::{YEAR, Years};
use stormglass_core::figure::Unit;
use stormglass_core::numbered::sort_by;
use stormglass_report::columns;
use stormglass_report::figures::{nines, with_unit};

use super::drill::{Drill, View};
use crate::exit::{ExitStatus, UsageError};

pub(super) struct Estimate {
    /// The most costly one is first.
    drills: Vec<Drill>,
    view: View,
    objective: Option<f64>,
    mean: f64,
    years: Years,
    /// The share of the time in which an incident is going on.
    busy: f64,
}

impl Estimate {
    pub(super) fn new(
        mut drills: Vec<Drill>,
        view: View,
        objective: Option<f64>,
    ) -> Result<Estimate, UsageError> {
        let busy = drills.iter().map(|drill| drill.per_year * drill.lasts).sum::<f64>() / YEAR;
        if busy > 1.0 {
            return Err(UsageError::new(format!(
                "at these rates, the incidents of one year take {}; lower the rates, or simulate overlapping outages with [outages]",
                time(busy * YEAR)
            )));
        }
        sort_by(&mut drills, |one, other| other.incidents.yearly().total_cmp(&one.incidents.yearly()));
        let kinds = drills.iter().map(|drill| &drill.incidents);
        let mean = drills.iter().map(|drill| drill.incidents.yearly()).sum();
        Ok(Estimate { years: Years::draw(kinds), drills, view, objective, mean, busy })
    }

    /// Whether the mean year reaches the objective.
    pub(super) fn status(&self) -> ExitStatus {
        let ([low, high], allowed) = (interval(&self.drills), self.objective.map_or(YEAR, allowed));
        if low > allowed {
            ExitStatus::Violated
        } else if high > allowed || self.is_incomplete() {
            ExitStatus::Undecided
        } else {
            ExitStatus::Ok
        }
    }

    pub(super) fn text(&self) -> String {
        let whose = match self.view {
            View::Clients => "the average client",
            View::Whole => "the whole system",
        };
        let availability = 1.0 - self.mean / YEAR;
        let nines = nines(availability).map(|nines| format!(", {nines}")).unwrap_or_default();
        let [most, least] = interval(&self.drills).map(|downtime| share(1.0 - downtime / YEAR));
        let [median, p90, p99] = [50, 90, 99].map(|percent| time(self.years.percentile(percent)));
        let mut lines = vec![
            format!("Downtime per year of {whose}\n{}\n", self.table()),
            format!(" availability  {} ({least} to {most}){nines}", share(availability)),
            format!(" single years  median {median}, p90 {p90}, p99 {p99}"),
            format!(
                " not included  {} of the incidents begin during another one, and may cost more",
                share(self.busy)
            ),
        ];
        for drill in &self.drills {
            lines
                .extend(drill.warnings.iter().map(|warning| format!("undecided: {}: {warning}", drill.name)));
        }
        lines.extend(self.objective.map(|objective| self.answer(objective)));
        lines.join("\n")
    }

    pub(super) fn json(&self) -> Value {
        let causes = self.drills.iter().map(|drill| {
            json!({
                "scenario": drill.name,
                "seeds": drill.runs,
                "incidents-per-year": drill.per_year,
                "downtime-per-incident": drill.incidents.each(),
                "downtime": drill.incidents.yearly(),
                "interval": interval(std::slice::from_ref(drill)),
                "share": self.share_of(drill),
                "warnings": drill.warnings,
            })
        });
        let objective = self.objective.map(|objective| {
            json!({
                "availability": objective,
                "downtime-allowed": allowed(objective),
                "reached": (self.status() != ExitStatus::Undecided).then(|| self.status() == ExitStatus::Ok),
                "share-of-years": self.years.share_within(allowed(objective)),
            })
        });
        let [median, p90, p99] = [50, 90, 99].map(|percent| self.years.percentile(percent));
        json!({
            "downtime": self.mean,
            "interval": interval(&self.drills),
            "availability": 1.0 - self.mean / YEAR,
            "years": { "median": median, "p90": p90, "p99": p99 },
            "overlapping": self.busy,
            "causes": causes.collect::<Value>(),
            "objective": objective,
        })
    }

    fn table(&self) -> String {
        let range = |drills: &[Drill]| interval(drills).map(time).join(" to ");
        let rows = self.drills.iter().map(|drill| {
            [
                drill.name.clone(),
                drill.runs.to_string(),
                match drill.per_year < 1.0 {
                    true => format!("1/{}y", with_unit(1.0 / drill.per_year, Unit::Count)),
                    false => format!("{}/y", with_unit(drill.per_year, Unit::Count)),
                },
                time(drill.incidents.each()),
                time(drill.incidents.yearly()),
                range(std::slice::from_ref(drill)),
                format!("{:.1} %", 100.0 * self.share_of(drill)),
            ]
        });
        let total = ["total", "", "", "", &time(self.mean), &range(&self.drills), ""].map(str::to_owned);
        columns(
            ["cause", "seeds", "rate", "per incident", "per year", "99 % interval", "share"],
            rows.chain([total]),
        )
    }

    fn answer(&self, objective: f64) -> String {
        let (word, why) = match self.status() {
            ExitStatus::Ok => ("REACHED", "the mean year has less"),
            ExitStatus::Violated => ("MISSED", "the mean year has more"),
            _ if self.is_incomplete() => ("UNDECIDED", "a drill did not measure its whole incident"),
            _ => ("UNDECIDED", "that lies in the interval; run more seeds"),
        };
        let years = (1_000.0 * self.years.share_within(allowed(objective))).floor() / 10.0;
        format!(
            "\n{word}: {} allows {} a year, and {why}. {years} % of single years stay within it.",
            share(objective),
            time(allowed(objective))
        )
    }

    fn is_incomplete(&self) -> bool {
        self.drills.iter().any(|drill| drill.is_incomplete)
    }

    fn share_of(&self, drill: &Drill) -> f64 {
        if self.mean > 0.0 { drill.incidents.yearly() / self.mean } else { 0.0 }
    }
}

/// The confidence interval of the mean downtime per year of these drills together.
fn interval(drills: &[Drill]) -> [f64; 2] {
    [-1.0, 1.0].map(|sign| {
        let end =
            |drill: &Drill| drill.incidents.yearly() + sign * drill.incidents.margin(Confidence::DEFAULT);
        drills.iter().map(|drill| end(drill).max(0.0)).sum::<f64>().min(YEAR)
    })
}

fn allowed(objective: f64) -> f64 {
    (1.0 - objective) * YEAR
}

fn time(seconds: f64) -> String {
    with_unit(seconds, Unit::Seconds)
}

fn share(share: f64) -> String {
    with_unit(share, Unit::Share)
}
