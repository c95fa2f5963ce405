//! A comparison for scripts. Durations are seconds, and shares are numbers from 0 to 1.

use serde_json::{Value, json};

use super::{Comparison, Variant};
use crate::figures_json;

impl Comparison {
    /// One JSON object per variant and line. There is no newline at the end.
    #[must_use]
    pub fn json_lines(&self) -> String {
        self.variants.iter().map(|one| variant(one).to_string()).collect::<Vec<_>>().join("\n")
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
