//! `hunt`: as many seeds as fit into a time, with one minimized plan for each cause of their failures.
//!
//! The time decides only how many seeds run. Each is an ordinary seed of the scenario with its tries of the systematic search, and its failure is grouped in the order of seeds.

mod causes;
mod record;
mod search;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use stormglass_core::random::Seed;
use stormglass_core::time::Duration;
use stormglass_explore::Searching;
use stormglass_explore::shrink::Effort;
use stormglass_files::Override;
use stormglass_plan::scenario::Scenario;
use stormglass_report::findings::Findings;
use stormglass_report::needs::beyond_promise;
use stormglass_runner::surveying::{Extent, Surveying};

use crate::app::App;
use crate::args::Jobs;
use crate::exit::{ExitStatus, UsageError};
use crate::output::{count, notice, print};
use crate::{containers, files, progress, stop};
use causes::Explainer;
use record::Record;
use search::Search;

/// Run new seeds for a given time, and minimize one failure of each cause
///
/// To continue a hunt, run the same command again.
#[derive(Debug, Args)]
#[command(after_help = "
    # Search for ten minutes.
    hunt raft/storm --for 10m
    # Search overnight, and choose the folder for the results.
    hunt compose.yaml --for 8h --output hunts/night
")]
pub(crate) struct Hunt {
    /// Name a scenario, or give the path of a scenario file or a Compose file
    scenario: String,
    /// Search and minimize for this long, such as 90s, 10m or 8h
    #[arg(long = "for", value_name = "TIME", value_parser = crate::args::time, help_heading = "Execution options")]
    time: Duration,
    /// Change a value of the scenario, such as cluster.nodes=5. You can repeat this option
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    #[command(flatten)]
    jobs: Jobs,
    /// Spend this multiple of the default work on minimizing each failure. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", help_heading = "Minimizing options")]
    effort: Option<Effort>,
    /// Save the plans and the state of the hunt in this folder [default: one for this scenario in target/hunts]
    #[arg(long, value_name = "FOLDER", help_heading = "Output options")]
    output: Option<PathBuf>,
}

impl Hunt {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        app.reject_substitutes(&app.scenarios_to_test(std::slice::from_ref(&self.scenario))?, false)?;
        let loaded = app.library.load(&self.scenario, &app.registry)?.overridden(&self.set, &app.registry)?;
        containers::prepare(&loaded.scenario.params)?;
        let first = Seed(loaded.scenario.seed_range().start);
        let case = loaded.case(&app.registry)?.searching(first, Searching::Always);
        if let Some(why) = case.why_no_search() {
            notice(&format!("note: this hunt runs only storms, because {why}"));
        }
        let folder = self.output.clone().unwrap_or_else(|| record::usual_folder(&loaded.scenario));
        files::check_folder(&folder)?;
        let (mut record, _lock) = Record::open(&folder, &loaded.scenario)?;
        let real_files = app.real_files_of(&loaded.scenario);
        let has_changed = record.begin_again_if_changed(&case, &loaded.scenario, real_files);
        if has_changed {
            notice("the code under test has changed, so the hunt begins again with its first seed");
        }
        let stoppable = stop::stoppable();
        if let Some(extent) =
            Extent::beside_storms(&loaded.scenario, &case, u64::MAX).filter(|_| !record.has_cells)
        {
            let surveying = Surveying {
                name: &loaded.scenario.name,
                case: &case,
                extent,
                jobs: self.jobs.get(),
                stop: Some(stoppable.flag()),
            };
            let mut reports = Vec::new();
            surveying.run(&mut |_, report| reports.push(report)).map_err(|problem| loaded.error(&problem))?;
            if !stoppable.requested() {
                record.add_cells(&reports);
            }
        }
        let mut judged = loaded.clone();
        app.settle_alerts(&mut judged, case.engine(), &(first.0..u64::MAX))?;
        let search = Search::begin(
            case.clone(),
            real_files,
            (&record, loaded.scenario.clone()),
            (self.time, self.jobs.get()),
        );
        let explainer = Explainer {
            app,
            loaded: &loaded,
            case: &case,
            folder: &folder,
            effort: self.effort.unwrap_or_default(),
            jobs: self.jobs.get(),
            stop: search.is_over(),
        };
        explainer.review(&mut record.causes, has_changed)?;
        record.waiting.iter_mut().try_for_each(|find| explainer.restore(find))?;
        let mut progress = progress::Progress::new(std::time::Duration::from_secs(10));

        loop {
            let has_ended = search.collect(&mut record).map_err(|problem| loaded.error(&problem))?;
            if let Some(real_files) = real_files {
                record.add_files(real_files, &loaded.scenario);
            }
            record.save(&folder, &loaded.scenario)?;
            for find in std::mem::take(&mut record.waiting) {
                if let Some(cause) = explainer.add(&find, &mut record.causes)? {
                    notice(&format!("found {cause}"));
                }
            }
            record.save(&folder, &loaded.scenario)?;
            if has_ended {
                break;
            }
            let (runs, causes) = (record.summary.seeds as usize, record.causes.len());
            progress.show(&format!(
                "{}: {}, {}",
                loaded.scenario.name,
                count(runs, "run"),
                count(causes, "cause")
            ));
        }
        drop(progress);
        for group in beyond_promise(&record.summary.totals) {
            print(
                out,
                &format!("{}\n", group.page(&loaded.scenario.name, &app.line(&group.replay(&loaded.called)))),
            )?;
        }
        let status = report(&record, &judged.scenario, out)?;
        search.spoiled().map_or(Ok(()), |why| print(out, why))?;
        let is_stopped = stoppable.requested() || search.spoiled().is_some();
        let stopped = if is_stopped { "stopped; " } else { "" };
        print(
            out,
            &format!(
                "{stopped}the same command continues with seed {}, in {}",
                record.next_seed,
                folder.display()
            ),
        )?;
        Ok(if is_stopped { status.max(ExitStatus::Undecided) } else { status })
    }
}

/// Prints the causes, what the runs have not tested, and the totals.
fn report(record: &Record, scenario: &Scenario, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
    for cause in &record.causes {
        print(out, &format!("{}\n", cause.page))?;
    }
    let (name, tally) = (&scenario.name, record.tally());
    let mut remarks =
        Vec::from_iter(tally.totals.code_table().map(|table| format!("code of {name}\n{table}\n")));
    let claims = tally.claims(scenario);
    remarks
        .extend((tally.runs > 0).then(|| format!("claims of {name}\n{}\n", claims.short_table(usize::MAX))));
    remarks.extend(tally.searched().map(|counts| format!("search: {counts}")));
    let findings = Findings::of(scenario, &tally);
    let listed = findings.iter().filter(|it| {
        tally.runs > 0 && scenario.expect.is_ok() && (!it.is_reason() || record.causes.is_empty())
    });
    remarks.extend(listed.map(|it| format!("{}: {}", it.class.word(), findings.paragraph(it))));
    let missing = if tally.runs == 0 {
        Some("no run has ended in this time".to_owned())
    } else if !scenario.expect.is_ok() && record.causes.is_empty() {
        Some("no run has shown the violation that the scenario expects".to_owned())
    } else {
        claims.missing()
    };
    remarks.extend(
        missing
            .iter()
            .filter(|_| tally.runs == 0 || !scenario.expect.is_ok())
            .map(|missing| format!("undecided: {missing}")),
    );
    remarks.extend(record.causes.iter().enumerate().map(|(index, cause)| format!("{}. {cause}", index + 1)));
    remarks.iter().try_for_each(|remark| print(out, remark))?;
    let found = match (record.causes.len(), &missing) {
        (0, None) => "nothing failed".to_owned(),
        (0, Some(_)) => "nothing failed, but the result is UNDECIDED".to_owned(),
        (causes, _) => count(causes, "cause"),
    };
    let found = match beyond_promise(&tally.totals).iter().map(|group| group.seeds).sum::<u64>() {
        0 => found,
        seeds => format!("{} failed BEYOND the promise; within it, {found}", count(seeds as usize, "seed")),
    };

    let time = Duration::from_millis(record.millis).rough();
    print(out, &format!("\n{name}: {} in {time}; {found}", count(tally.runs as usize, "run")))?;
    Ok(match record.causes.iter().map(|cause| cause.first.is_violation).max() {
        Some(true) => ExitStatus::Violated,
        None if missing.is_none() => ExitStatus::Ok,
        _ => ExitStatus::Undecided,
    })
}
