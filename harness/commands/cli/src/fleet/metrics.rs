//! The status in the text format of Prometheus, for dashboards. `grafana.json` beside this crate's manifest is one.

use std::fmt::Write;

use crate::fleet::status::{Machine, Status, SweepStatus};

/// One metric: its name, its meaning, and a value for each set of labels.
type Metric<'s> = (&'static str, &'static str, Vec<(Vec<(&'static str, &'s str)>, f64)>);

/// All metrics.
#[must_use]
pub fn text(status: &Status) -> String {
    let sweeps = |value: fn(&SweepStatus) -> u64| {
        let values =
            status.sweeps.iter().map(|sweep| (vec![("scenario", &sweep.scenario[..])], value(sweep) as f64));
        values.collect::<Vec<_>>()
    };
    let machines = |value: fn(&Machine) -> f64| {
        let values =
            status.machines.iter().map(|(name, machine)| (vec![("machine", &name[..])], value(machine)));
        values.collect::<Vec<_>>()
    };
    let kinds = status.sweeps.iter().flat_map(|sweep| {
        sweep.summary.kinds.iter().map(|kind| {
            let (check, shape) = (&kind.signature.check[..], &kind.signature.shape[..]);
            (vec![("scenario", &sweep.scenario[..]), ("check", check), ("kind", shape)], kind.seeds as f64)
        })
    });
    let metrics: [Metric<'_>; 9] = [
        ("stormglass_seeds", "Seeds in the sweep", sweeps(|sweep| sweep.seeds)),
        ("stormglass_seeds_done", "Seeds in finished ranges", sweeps(|sweep| sweep.done)),
        ("stormglass_violated", "Seeds with a violation", sweeps(|sweep| sweep.summary.violated)),
        ("stormglass_unknown", "Seeds that could not be decided", sweeps(|sweep| sweep.summary.unknown)),
        ("stormglass_failures", "Seeds that failed in one way", kinds.collect()),
        (
            "stormglass_machine_seeds",
            "Seeds that a machine has run",
            machines(|machine| machine.seeds as f64),
        ),
        ("stormglass_machine_speed", "Seeds per second of a machine", machines(Machine::speed)),
        (
            "stormglass_machine_last_result_seconds",
            "When a machine finished its last range, in seconds since 1970",
            machines(|machine| machine.last as f64),
        ),
        (
            "stormglass_alarms",
            "Ranges whose results differ between machines",
            vec![(Vec::new(), status.alarms.len() as f64)],
        ),
    ];
    metrics.iter().fold(String::new(), |mut text, metric| {
        write_metric(&mut text, metric).expect("writing to a string cannot fail");
        text
    })
}

fn write_metric(text: &mut String, (name, help, values): &Metric<'_>) -> std::fmt::Result {
    writeln!(text, "# HELP {name} {help}.\n# TYPE {name} gauge")?;
    for (labels, value) in values {
        let escaped = |value: &str| value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', "\\n");
        let labels: Vec<String> =
            labels.iter().map(|(label, value)| format!("{label}=\"{}\"", escaped(value))).collect();
        match labels.is_empty() {
            true => writeln!(text, "{name} {value}")?,
            false => writeln!(text, "{name}{{{}}} {value}", labels.join(","))?,
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::Seed;
    use stormglass_report::Summary;

    use super::*;

    fn metrics() -> String {
        let summary = Summary::of_abort(Seed(7), "a \"quoted\" \\ word");
        let sweep = SweepStatus { scenario: "raft/storm".to_owned(), seeds: 20, done: 10, summary };
        text(&Status { sweeps: vec![sweep], ..Status::default() })
    }

    #[test]
    fn labels_are_escaped() {
        let text = metrics();
        assert!(text.contains("\nstormglass_seeds_done{scenario=\"raft/storm\"} 10\n"), "{text}");
        assert!(text.contains(r#"kind="the run ended its process: a \"quoted\" \\ word"} 1"#), "{text}");
        assert!(text.ends_with("\nstormglass_alarms 0\n"), "{text}");
    }

    #[test]
    fn the_dashboard_uses_metrics_that_exist() {
        let dashboard: serde_json::Value = serde_json::from_str(include_str!("grafana.json")).unwrap();
        let panels = dashboard["panels"].as_array().unwrap();
        let targets = panels.iter().flat_map(|panel| panel["targets"].as_array().unwrap());
        let text = metrics();
        for query in targets.map(|target| target["expr"].as_str().unwrap()) {
            let words = query.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
            let names: Vec<&str> = words.filter(|word| word.starts_with("stormglass_")).collect();
            assert!(!names.is_empty(), "{query}");
            for name in names {
                assert!(text.contains(&format!("# TYPE {name} gauge\n")), "{query}: there is no {name}");
            }
        }
    }
}
