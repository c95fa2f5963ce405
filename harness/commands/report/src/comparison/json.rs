//! A comparison for scripts. Durations are seconds, and shares are numbers from 0 to 1.

use serde_json::{Value, json};

use super::{Comparison, Variant};
use crate::figures_json;
use crate::resilience::Surveyed;

impl Comparison {
    /// One JSON object per variant and line. There is no newline at the end.
    #[must_use]
    pub fn json_lines(&self) -> String {
        self.json_lines_with(&[])
    }

    /// The same, with the survey of each variant that has one with its label.
    #[doc(hidden)]
    #[must_use]
    pub fn json_lines_with(&self, surveys: &[Surveyed<'_>]) -> String {
        let line = |one: &Variant| {
            let mut line = variant(one);
            surveys.iter().filter(|it| it.name == one.label).for_each(|it| line["resilience"] = it.json());
            line.to_string()
        };
        self.variants.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}

fn variant(variant: &Variant) -> Value {
    let Variant { label, scenario, seeds, tally, figures, .. } = variant;
    let failures = variant.failures().into_iter().map(|(report, replay)| {
        json!({ "seed": report.seed.0, "check": report.verdict.check(), "verdict": report.verdict, "replay": replay })
    });
    json!({
        "label": label,
        "scenario": scenario.name,
        "system": scenario.system,
        "outcome": tally.outcome(scenario),
        "first-seed": seeds.start,
        "seeds": tally.runs,
        "skipped": tally.skipped,
        "violated": tally.violated,
        "unknown": tally.unknown,
        "expected-losses": tally.expected_losses,
        "alerts-checked": tally.alerts_checked,
        "failures": failures.collect::<Value>(),
        "figures": figures_json::figures(figures),
        "distributions": figures_json::distributions(tally),
    })
}
