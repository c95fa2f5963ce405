//! Alerts with their own time to resolve, and alerts that must be quiet. A node is down from 3 s to 8 s, and one from 14.5 s to 18.5 s.

use super::{CORRECT, SCENARIO, check, folder};

/// The page resolves at once. The ticket has the same name, and fires for four more seconds.
const RULES: &str = "expr: up == 0, labels: { severity: page } }, \
    { alert: Down, expr: 'min_over_time(up[4500ms]) == 0', labels: { severity: ticket } }, { alert: AllDown, expr: max(up) == 0";

fn with(keys: &str) -> String {
    format!("{SCENARIO}{keys}")
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn each_alert_is_judged_by_its_own_time_to_resolve() {
    let resolves = |severity, within| {
        format!("resolves = [{{ alert = 'Down{{severity=\"{severity}\"}}', within = '{within}' }}]\n")
    };
    for (keys, expected) in [
        (
            resolves("ticket", "5s") + "quiet = ['AllDown']",
            (0, "passed   AllDown must not fire even during a fault"),
        ),
        (
            resolves("ticket", "3s"),
            (1, r#"failed: Down{severity="ticket"} must not fire from 3s after the crash"#),
        ),
        (resolves("page", "5s"), (1, "failed: no alert may fire from 2s after the crash")),
        (
            resolves("ticket", "5s") + "quiet = ['Down']",
            (1, "failed: Down must not fire even during a fault"),
        ),
    ] {
        check(&folder(&with(&keys), RULES), "alerts drill.toml --seed 0", expected);
    }
}

#[test]
fn mistakes_are_rejected_with_their_line() {
    for (keys, error) in [
        ("quite = []", "`resolves`, `quiet`"),
        ("quiet = ['Dawn']", "unknown alert"),
        ("quiet = ['Down{']", "is not an alert"),
        ("quiet = 'Down'", "expected"),
        (r#"quiet = ['Down{severity="page"}']"#, r#"the label `severity="page"`"#),
        (r#"quiet = ['Down{instance="n4"}']"#, r#"the label `instance="n4"`"#),
        (r#"resolves = [{ alert = 'Down{job="rfat"}', within = '1s' }]"#, "did you mean `raft`?"),
        (r#"quiet = ['Down{instance="$instance"}']"#, "only in `fires`"),
        ("resolves = [{ alert = 'Down' }]", "`within`"),
        ("resolves = [{ alert = 'Down', within = '1h' }]", "after the last scrape"),
    ] {
        let text =
            check(&folder(&with(keys), CORRECT), "alerts drill.toml --seed 0 --save t.yml", (2, error));
        assert!(text.contains(keys), "{text}");
    }
}

#[test]
fn a_misspelled_value_of_a_label_is_rejected_before_anything_runs() {
    let folder =
        folder(&with(r#"quiet = ['Down{severity="pgae"}']"#), "expr: up == 0, labels: { severity: page }");
    for line in ["alerts drill.toml", "run drill.toml"] {
        assert!(check(&folder, line, (2, r#"the label `severity="pgae"`"#)).contains("did you mean `page`?"));
    }
}

#[test]
fn an_alert_that_must_fire_needs_a_rule_that_can_produce_it() {
    let line = "alerts drill.toml --seed 0";
    let misspelled = folder(&SCENARIO.replace("{instance=", "{instnace="), CORRECT);
    check(&misspelled, &format!("{line} --save t.yml"), (2, "has no label `instnace`"));
    let renamed = folder(&SCENARIO.replace("Down", "NodeDown"), CORRECT);
    check(&renamed, line, (2, "`NodeDown`: no rule defines it"));
    std::fs::write(renamed.path().join("rules.yml"), "").unwrap();
    check(&renamed, line, (2, "`rules.yml` has no alerting rules"));
}
