//! The table of findings, in Markdown. A finding holds if its scenario finds the bug, and the fixed version passes all its seeds.

use std::error::Error;
use std::io::Write;
use std::ops::ControlFlow;
use std::process::ExitCode;

use cpu_time::ProcessTime;
use serde::Deserialize;
use stormglass::App;
use stormglass::plan::scenario::Expect;
use stormglass_cli::library::Loaded;
use stormglass_explore::Sweep;
use stormglass_explore::shrink::{Effort, Size};
use stormglass_report::Tally;
use stormglass_runner::minimizing::minimize_failure;

const FINDINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/findings.toml");
/// The minimized plans are saved here, for `replay`.
const PLANS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/target/minimized");

#[derive(Deserialize)]
struct Findings {
    finding: Vec<Finding>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Finding {
    scenario: String,
    bug: String,
    /// A version without the bug, if there is one.
    fixed: Option<String>,
}

/// Prints the findings whose scenarios begin with one of `prefixes`, or all if there is none.
pub(crate) fn print(app: &App, prefixes: &[String], out: &mut dyn Write) -> Result<ExitCode, Box<dyn Error>> {
    let mut findings = toml::from_str::<Findings>(&std::fs::read_to_string(FINDINGS)?)?.finding;
    if let Some(unknown) =
        prefixes.iter().find(|&prefix| !findings.iter().any(|finding| finding.scenario.starts_with(prefix)))
    {
        return Err(format!("no scenario in {FINDINGS} begins with `{unknown}`").into());
    }
    findings.retain(|finding| {
        prefixes.is_empty() || prefixes.iter().any(|prefix| finding.scenario.starts_with(prefix))
    });
    writeln!(
        out,
        "| scenario | version | bug | check | seeds | CPU s | minimized: nodes / faults / operations | fixed version (seeds passed) |"
    )?;
    writeln!(out, "|---|---|---|---|--:|--:|---|---|")?;
    let mut all_hold = true;
    for Finding { scenario, bug, fixed } in findings {
        let mut loaded = app.library.load(&scenario, &app.registry)?;
        let version = loaded.scenario.params.get("version").and_then(toml::Value::as_str);
        let version = version.ok_or_else(|| format!("{scenario} does not set `params.version`"))?;
        let found = detect(app, &loaded)?;
        all_hold &= found.is_some();
        write!(
            out,
            "| `{scenario}` | {version} | {bug} | {} | ",
            found.as_deref().unwrap_or("NOT FOUND | | |")
        )?;
        let Some(fixed) = fixed else {
            writeln!(out, "none |")?;
            continue;
        };
        loaded.scenario.params.insert("version".to_owned(), fixed.clone().into());
        loaded.scenario.expect = Expect::Ok;
        let Tally { ok, runs, .. } = sweep(app, &loaded)?;
        all_hold &= ok == runs;
        writeln!(out, "{fixed} ({}{ok} of {runs}) |", if ok == runs { "" } else { "FAILS: " })?;
    }
    Ok(if all_hold { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The cells from the check to the minimized size; `None` if no seed finds the bug.
fn detect(app: &App, loaded: &Loaded) -> Result<Option<String>, Box<dyn Error>> {
    let start = ProcessTime::now();
    let Tally { found: Some(report), runs, .. } = sweep(app, loaded)? else { return Ok(None) };
    let cpu = start.elapsed().as_secs_f64();
    let minimized =
        minimize_failure(&loaded.case(&app.registry)?, &report, &loaded.scenario.expect, Effort::DEFAULT, 1);
    let minimized =
        minimized.ok_or_else(|| format!("the failure of {} cannot be minimized", loaded.called))?;
    let Size { nodes, faults, operations, .. } = minimized.change.after;
    std::fs::create_dir_all(PLANS)?;
    std::fs::write(format!("{PLANS}/{}.toml", loaded.scenario.name.replace('/', "-")), minimized.file)?;
    let check = minimized.signature.check;
    Ok(Some(format!("`{check}` | {runs} | {cpu:.3} | {nodes} / {faults} / {operations}")))
}

/// Always from seed 0, so that a chosen `first-seed` does not improve the table. On one thread, so that no later seed adds CPU time.
fn sweep(app: &App, loaded: &Loaded) -> Result<Tally, Box<dyn Error>> {
    let mut tally = Tally::default();
    let sweep = Sweep { seeds: 0..loaded.scenario.seed_range().end, jobs: 1 };
    let swept = sweep.run(&loaded.case(&app.registry)?, |report| {
        tally.add(report, &loaded.scenario.expect);
        if tally.settled() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    swept.map_err(|problem| loaded.error(&problem))?;
    Ok(tally)
}
