//! What the rules must do in a run, as queries whose results must be empty.
//!
//! ```text
//!            fault begins            fault ends
//! ──── quiet ────┼── within ──┤──────────┼── resolve-within ──┼──── quiet ────
//!                 the alert fires
//! ```

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::alerts::{Alerts, ExpectedAlert, Resolution};
use stormglass_plan::problem::Problem;

use crate::alerts::scrape::Incident;
use crate::alerts::series::{TargetLabels, quoted};

/// The series in which Prometheus records firing alerts, except for these alerts.
pub(crate) fn firing_except<'n>(exempt: impl IntoIterator<Item = &'n str>) -> String {
    let matchers: String = exempt.into_iter().map(|name| format!(", alertname!={}", quoted(name))).collect();
    format!(r#"ALERTS{{alertstate="firing"{matchers}}}"#)
}

/// A query that must have no result.
pub(crate) struct Expectation {
    /// What must hold, in one sentence.
    pub(crate) text: String,
    pub(crate) query: String,
    /// When the query is evaluated.
    pub(crate) at: Time,
}

impl Expectation {
    /// None of the `firing` series has a sample in this window. `when` describes it.
    pub(crate) fn quiet(firing: &str, window: &Window, when: &str) -> Expectation {
        let query = format!("count_over_time({firing}{})", window.range());
        Expectation { text: format!("no alert may fire {when}"), query, at: window.last }
    }

    /// The same for `Name` or `Name{labels}`.
    fn one_quiet(alert: &str, window: &Window, when: &str) -> Expectation {
        Expectation {
            text: format!("{alert} must not fire {when}"),
            ..Expectation::quiet(&selector(alert.trim()), window, when)
        }
    }

    /// Exempts these series from being quiet in the window.
    fn except(mut self, firing: &[String], window: &Window) -> Expectation {
        self.query.extend(
            firing.iter().map(|series| format!(" unless count_over_time({series}{})", window.range())),
        );
        if !firing.is_empty() {
            self.text += ", apart from those in `resolves`";
        }
        self
    }
}

/// One or more consecutive evaluations of the rules.
pub(crate) struct Window {
    first: Time,
    last: Time,
}

impl Window {
    /// The evaluations between two times, both included; `None` if there are none.
    pub(crate) fn between(from: Time, until: Time, interval: Duration) -> Option<Window> {
        let first = Time::ZERO + interval * from.as_nanos().div_ceil(interval.as_nanos());
        let last = Time::ZERO + interval * (until.as_nanos() / interval.as_nanos());
        (first <= last).then_some(Window { first, last })
    }

    /// A range of PromQL. It begins between two evaluations, because Prometheus 2 includes the beginning and Prometheus 3 does not.
    fn range(&self) -> String {
        format!("[{}ms]", self.last.since(self.first).as_millis() + 1)
    }
}

/// The expectations of a run with these faults, in order of time. `tested` selects the firing alerts that must be quiet without a fault.
///
/// # Errors
/// If the run cannot test something that `alerts` asserts.
pub(crate) fn of_run(
    alerts: &Alerts,
    tested: &str,
    incidents: &[Incident],
    interval: Duration,
    end: Time,
) -> Result<Vec<Expectation>, Problem> {
    let mut all = Vec::new();
    for (index, expected) in alerts.fires.iter().enumerate() {
        let firing = firing(expected, incidents, interval);
        if firing.is_empty() {
            let ExpectedAlert { alert, during, within, .. } = expected;
            let message = format!("{alert} cannot be tested: no {during} hits a node for {within} or longer");
            return Err(
                Problem::new(format!("alerts.fires[{index}].during"), message).help("add such a [[fault]]")
            );
        }
        all.extend(firing);
    }
    let own: Vec<String> = alerts.resolves.iter().map(|one| selector(one.alert.trim())).collect();
    for (window, when) in
        calm_times(incidents, alerts.resolve_within, interval, end, "alerts.resolve-within")?
    {
        all.push(Expectation::quiet(tested, &window, &when).except(&own, &window));
    }
    for (index, Resolution { alert, within, .. }) in alerts.resolves.iter().enumerate() {
        let times =
            calm_times(incidents, *within, interval, end, &format!("alerts.resolves[{index}].within"))?;
        all.extend(times.iter().map(|(window, when)| Expectation::one_quiet(alert, window, when)));
    }
    let always = Window::between(Time::ZERO, end, interval).expect("the first evaluation is at time zero");
    all.extend(
        alerts.quiet.iter().map(|alert| Expectation::one_quiet(alert, &always, "even during a fault")),
    );
    sort_by_key(&mut all, |expectation| expectation.at);
    Ok(all)
}

/// The times in which an alert must be quiet if it has `within` to resolve, each with its description. `path` is the place of `within`.
fn calm_times(
    incidents: &[Incident],
    within: Duration,
    interval: Duration,
    end: Time,
    path: &str,
) -> Result<Vec<(Window, String)>, Problem> {
    let (mut times, mut quiet_from, mut when) = (Vec::new(), Time::ZERO, "before the first fault".to_owned());
    for Incident { kind, at, until, .. } in incidents {
        let before = at.as_nanos().checked_sub(1).map(Time::from_nanos);
        let window = before.and_then(|before| Window::between(quiet_from, before, interval));
        times.extend(window.map(|window| (window, when.clone())));
        if *until + within >= quiet_from {
            quiet_from = *until + within;
            when = format!("from {within} after the {kind} ended at {until}");
        }
    }
    let rest = Window::between(quiet_from, end, interval).ok_or_else(|| {
        let message =
            format!("alerts may fire until {quiet_from}, which is after the last scrape of the run");
        Problem::new(path, message).help("shorten it, or lengthen `phases.settle`")
    })?;
    times.push((rest, when));
    Ok(times)
}

/// The alert fires for each fault of its kind, unless the fault ends before the alert is due.
fn firing(expected: &ExpectedAlert, incidents: &[Incident], interval: Duration) -> Vec<Expectation> {
    let &ExpectedAlert { during, within, .. } = expected;
    let mut all = Vec::new();
    for (at, until, targets) in
        incidents.iter().filter(|incident| incident.kind == during).flat_map(Incident::hits)
    {
        // A fault without a duration, such as bit rot, has a lasting effect.
        if at < until && until < at + within {
            continue;
        }
        let window = Window::between(at, at + within, interval).expect("`within` is at least one interval");
        let mut alerts: Vec<String> = targets.iter().map(|target| filled(&expected.alert, target)).collect();
        alerts.sort();
        alerts.dedup();
        all.extend(alerts.iter().map(|alert| Expectation {
            text: format!("{alert} must fire within {within} of the {during} at {at}"),
            query: format!("absent_over_time({}{})", selector(alert), window.range()),
            at: window.last,
        }));
    }
    all
}

/// Replaces `$region` and the like with the labels of a node.
fn filled(alert: &str, target: &TargetLabels) -> String {
    target.iter().fold(alert.to_owned(), |alert, (label, value)| alert.replace(&format!("${label}"), value))
}

/// The series of `Name` or `Name{labels}` while it fires.
fn selector(alert: &str) -> String {
    let (name, rest) = match alert.split_once('{') {
        Some((name, labels)) => (name, format!(", {labels}")),
        None => (alert, "}".to_owned()),
    };
    format!(r#"ALERTS{{alertname={}, alertstate="firing"{rest}"#, quoted(name.trim()))
}

#[cfg(test)]
mod tests {
    use stormglass_plan::alerts::Alerts;
    use stormglass_plan::kind::Kind;

    use super::*;

    /// The queries of a run of 30 s in which n1 crashes during these milliseconds.
    fn queries(crashes: &[(u64, u64)]) -> Result<Vec<String>, String> {
        let (ms, time) = (Duration::from_millis, |millis| Time::ZERO + Duration::from_millis(millis));
        let alert = r#"Down{instance="$instance"}"#.to_owned();
        let fires = vec![ExpectedAlert::new(alert, Kind::Crash, ms(3_000))];
        let alerts = Alerts {
            rules: String::new(),
            interval: None,
            resolve_within: ms(2_000),
            fires: Vec::new(),
            resolves: Vec::new(),
            quiet: Vec::new(),
        };
        let mut alerts = alerts;
        alerts.fires = fires;
        let incidents = crashes.iter().map(|&(at, until)| {
            let targets = vec![vec![("instance", "n1".to_owned())]];
            Incident { turns: None, kind: Kind::Crash, at: time(at), until: time(until), targets }
        });
        let all =
            of_run(&alerts, &firing_except([]), &incidents.collect::<Vec<_>>(), ms(1_000), time(30_000));
        Ok(all
            .map_err(|problem| problem.path)?
            .iter()
            .map(|one| format!("{} {}", one.at, one.query))
            .collect())
    }

    #[test]
    fn alerts_fire_in_long_faults_and_are_quiet_between_all_faults() {
        assert_eq!(
            queries(&[(2_500, 9_500), (4_000, 5_000), (20_000, 21_000)]).unwrap(),
            [
                r#"2.000s count_over_time(ALERTS{alertstate="firing"}[2001ms])"#,
                r#"5.000s absent_over_time(ALERTS{alertname="Down", alertstate="firing", instance="n1"}[2001ms])"#,
                r#"19.000s count_over_time(ALERTS{alertstate="firing"}[7001ms])"#,
                r#"30.000s count_over_time(ALERTS{alertstate="firing"}[7001ms])"#,
            ]
        );
    }

    #[test]
    fn an_assertion_that_the_run_cannot_test_is_an_error() {
        assert_eq!(queries(&[(4_000, 5_000)]).unwrap_err(), "alerts.fires[0].during");
        assert_eq!(queries(&[(4_000, 29_000)]).unwrap_err(), "alerts.resolve-within");
    }

    #[test]
    fn each_node_of_a_rolling_restart_has_its_own_time() {
        let (secs, node) = (Duration::from_secs, |name: &str| vec![("instance", name.to_owned())]);
        let (at, until, targets) =
            (Time::ZERO + secs(10), Time::ZERO + secs(40), ["n1", "n2", "n3"].map(node).to_vec());
        let restart =
            Incident { kind: Kind::RollingRestart, at, until, targets, turns: Some((secs(10), secs(5))) };
        let alert = r#"Down{instance="$instance"}"#.to_owned();
        let expected = ExpectedAlert::new(alert, Kind::RollingRestart, secs(3));
        let due: Vec<Time> =
            firing(&expected, &[restart], secs(1)).iter().map(|expectation| expectation.at).collect();
        assert_eq!(due, [13, 28].map(|due| Time::ZERO + secs(due)));
    }
}
