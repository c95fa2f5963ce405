//! Runs `promtool test rules` and reads its output.

use std::path::PathBuf;
use std::process::{Command, Output};
use std::{env, fs, io};

/// Why alerts were not checked, and what to do.
pub const INSTALL: &str = "promtool is not installed; it is part of the Debian package `prometheus`";
/// The name under which a test finds its rules.
pub(crate) const RULES: &str = "rules.yml";

/// The program `promtool`.
#[derive(Clone, Debug)]
pub struct Promtool(PathBuf);

/// A query that had a result.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FailedQuery {
    /// The number in its comment.
    pub(crate) number: usize,
    /// The alerts in the result: `RegionDown{region="eu"}`.
    pub(crate) alerts: Vec<String>,
}

impl Promtool {
    /// The program that `STORMGLASS_PROMTOOL` names, or else the one in `PATH`. With the variable set, alerts are never skipped: a
    /// missing program is an error.
    #[must_use]
    pub fn find() -> Option<Promtool> {
        if let Some(program) = env::var_os("STORMGLASS_PROMTOOL") {
            return Some(Promtool(program.into()));
        }
        let name = format!("promtool{}", env::consts::EXE_SUFFIX);
        let path = env::var_os("PATH")?;
        env::split_paths(&path).map(|folder| folder.join(&name)).find(|file| file.is_file()).map(Promtool)
    }

    /// Runs a test of these rules. The result is empty only if `promtool` reports success.
    ///
    /// # Errors
    /// If the program cannot run, or rejects the rules or the test.
    pub(crate) fn test(&self, rules: &str, test: &str) -> Result<Vec<FailedQuery>, String> {
        let output = self
            .run(rules, test)
            .map_err(|error| format!("`{}` cannot be run: {error}", self.0.display()))?;
        if output.status.success() {
            return Ok(Vec::new());
        }
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        failed_queries(&text).ok_or_else(|| {
            let reason = text.split_once("FAILED:").map_or(&text[..], |(_, reason)| reason);
            // Errors begin with the temporary name of the rules, and some are printed twice.
            let file = format!("{RULES}: ");
            let mut lines: Vec<&str> =
                reason.trim().lines().filter_map(|line| line.rsplit(&file).next()).collect();
            lines.dedup();
            format!("promtool cannot test the rules ({}): {}", output.status, lines.join("\n"))
        })
    }

    fn run(&self, rules: &str, test: &str) -> io::Result<Output> {
        let folder = tempfile::tempdir()?;
        let file = folder.path().join("test.yml");
        fs::write(folder.path().join(RULES), rules)?;
        fs::write(&file, test)?;
        let mut command = Command::new(&self.0);
        // Ctrl-C lets a sweep finish its current seeds, so it must not end their tests.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        command.args(["test", "rules"]).arg(file).output()
    }
}

/// The failed queries in the output; `None` if the test failed for another reason.
fn failed_queries(output: &str) -> Option<Vec<FailedQuery>> {
    let failures = output.split("    expr: \"").skip(1).map(|failure| {
        let number = failure.split(" #").find_map(|comment| comment.split_once(':')?.0.parse().ok())?;
        let samples = failure.lines().find_map(|line| line.trim().strip_prefix("got:"))?;
        Some(FailedQuery { number, alerts: alerts(samples) })
    });
    failures.collect::<Option<Vec<_>>>().filter(|failures| !failures.is_empty())
}

/// The alerts in a list of samples: `{alertname="Down", instance="n1"} 1E+00, {…} 1E+00`.
fn alerts(samples: &str) -> Vec<String> {
    let sets = samples.split("\"} ").filter_map(|sample| Some(sample.split_once('{')?.1));
    let alerts = sets.map(|set| {
        let (mut name, mut labels) = ("", Vec::new());
        for label in set.split("\", ") {
            match label.split_once("=\"") {
                Some(("alertname", value)) => name = value,
                Some(("__name__" | "alertstate", _)) => {}
                _ => labels.push(format!("{label}\"")),
            }
        }
        if labels.is_empty() { name.to_owned() } else { format!("{name}{{{}}}", labels.join(", ")) }
    });
    alerts.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAILED: &str = r#"  FAILED:
    expr: "ALERTS{alertstate=\"firing\"} #7: no alert may fire", time: 1s500ms,
        exp: nil
        got: {__name__="ALERTS", alertname="Down", alertstate="firing", team="a, b"} 1E+00, {alertname="Slow"} 2E+00
"#;

    #[test]
    fn a_failed_query_has_its_number_and_alerts() {
        let alerts = vec![r#"Down{team="a, b"}"#.to_owned(), "Slow".to_owned()];
        assert_eq!(failed_queries(FAILED), Some(vec![FailedQuery { number: 7, alerts }]));
    }

    #[test]
    fn other_failures_are_no_verdict() {
        let invalid = format!("{FAILED}    expr: \"ALERTS{{a=}} #8: x\", time: 0s, err: 1:32: parse error");
        for output in ["", "  FAILED:\nrules.yml: 4:25: could not parse expression", &invalid] {
            assert_eq!(failed_queries(output), None, "{output}");
        }
    }
}
