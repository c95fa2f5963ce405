//! The table of pairs, in Markdown. A pair passes if its storm finds nothing in the correct protocol, and finds the planted bug.

use std::error::Error;
use std::io::Write;
use std::ops::{ControlFlow, Range};
use std::process::ExitCode;

use stormglass::App;
use stormglass_explore::Sweep;
use stormglass_pairs::{MACHINES, PROTOCOLS};
use stormglass_report::Tally;

/// Prints each row as soon as its sweeps have ended.
pub(crate) fn print(
    app: &App,
    seeds: Option<&Range<u64>>,
    out: &mut dyn Write,
) -> Result<ExitCode, Box<dyn Error>> {
    writeln!(out, "Each cell: seeds / violated / unknown (seeds until the judge finds the planted bug)\n")?;
    writeln!(out, "| protocol | planted bug | {} |", MACHINES.map(|machine| machine.name).join(" | "))?;
    writeln!(out, "|---|---|{}", "---|".repeat(MACHINES.len()))?;
    let mut failed = Vec::new();
    for protocol in PROTOCOLS {
        write!(out, "| {} | `{}` |", protocol.name, protocol.bug)?;
        for machine in MACHINES {
            let [storm, with_bug] = protocol.scenario_names(machine.name);
            let (correct, planted) = (sweep(app, &storm, seeds)?, sweep(app, &with_bug, None)?);
            let found = planted.found.as_ref().map_or("not found".to_owned(), |_| planted.runs.to_string());
            write!(out, " {} / {} / {} ({found}) |", correct.runs, correct.violated, correct.unknown)?;
            let failure = correct.first_violation().or(correct.first_unknown.as_ref());
            failed.extend(failure.map(|report| format!("replay {storm} --seed {}", report.seed.0)));
            failed.extend(planted.found.is_none().then(|| format!("run {with_bug}")));
        }
        writeln!(out)?;
    }
    for command in &failed {
        writeln!(out, "failed: just pair {command}")?;
    }
    Ok(if failed.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn sweep(app: &App, name: &str, seeds: Option<&Range<u64>>) -> Result<Tally, Box<dyn Error>> {
    let loaded = app.library.load(name, &app.registry)?;
    let seeds = seeds.cloned().unwrap_or(loaded.scenario.seed_range());
    let jobs = std::thread::available_parallelism().map_or(1, usize::from);
    let mut tally = Tally::default();
    let swept = Sweep { seeds, jobs }.run(&loaded.case(&app.registry)?, |report| {
        tally.add(report, &loaded.scenario.expect);
        if tally.settled() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    swept.map_err(|problem| loaded.error(&problem))?;
    Ok(tally)
}
