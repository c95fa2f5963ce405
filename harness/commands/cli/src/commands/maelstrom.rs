//! `maelstrom`: writes a scenario from the options of Maelstrom, and runs it.

mod faults;
mod options;
mod scenario;

use std::io::{ErrorKind, Write};
use std::ops::Range;
use std::path::{Path, PathBuf, absolute};

use clap::{Args, Parser};
use stormglass_files::{Override, Source};

use super::CommandLine;
use super::run::Run;
use crate::app::App;
use crate::args::{Jobs, seeds};
use crate::exit::{ExitStatus, UsageError};
use crate::files;
use crate::output::notice;
use crate::sweep_report::{ReportFormat, ReportOptions};
use options::{Nemesis, Options};

/// The folder for scenarios. Maelstrom keeps its results there too.
const STORE: &str = "store";

/// Test a node that was written for Maelstrom, with Maelstrom's options
///
/// This command writes a scenario file into the folder `store`, and runs it. All other commands accept that file.
#[derive(Debug, Args)]
#[command(after_help = "
    # Test an echo server.
    maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10
    # Test a key-value store under partitions.
    maelstrom test -w lin-kv --bin ./raft.py --nemesis partition --seeds 100
")]
pub(crate) struct Maelstrom {
    /// Write `test` as in Maelstrom, or leave it out
    #[arg(value_parser = ["test"], value_name = "test", hide_possible_values = true)]
    command: Option<String>,
    #[command(flatten)]
    options: Options,
    /// Run this number of seeds, or a range such as 100..200
    #[arg(long, visible_alias = "test-count", value_name = "N|A..B", value_parser = seeds, default_value = "3", help_heading = "Scenario options")]
    seeds: Range<u64>,
    /// First print what the nodes log in the run of the first seed
    #[arg(long, help_heading = "Output options")]
    log_stderr: bool,
    /// First print every event in the run of the first seed, with all messages
    #[arg(long, visible_alias = "log-net-recv", help_heading = "Output options")]
    log_net_send: bool,
    /// Write the scenario to this new file, so that you can edit or extend it
    #[arg(long, value_name = "FILE", help_heading = "Scenario options")]
    save: Option<PathBuf>,
    /// Change a value of the scenario, such as program.node.env.RUST_LOG=debug
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    #[command(flatten)]
    jobs: Jobs,
    #[command(flatten)]
    report: ReportOptions,
}

impl Maelstrom {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.options.check()?;
        let shows_run = self.log_stderr || self.log_net_send;
        if shows_run && self.report.format != ReportFormat::Text {
            return Err(UsageError::new("`--log-stderr` and `--log-net-send` only work with --format text"));
        }
        let models = self.options.models();
        if models.len() > 1 && self.save.is_some() {
            return Err(UsageError::new(
                "each consistency model has its own scenario; name only one with --save",
            ));
        }
        if self.options.nemesis.contains(&Nemesis::Partition) && self.options.node_count() == 1 {
            return Err(UsageError::new(
                "a single node cannot be partitioned; raise --node-count, or leave `partition` out of --nemesis",
            ));
        }
        let files = models.into_iter().map(|model| self.write(app, model)).collect::<Result<Vec<_>, _>>()?;
        if shows_run {
            self.show_first_run(app, &files[0], out)?;
        }
        Run::of_files(files, self.set.clone(), self.jobs, self.report.clone()).execute(app, out)
    }

    /// Writes the scenario for one consistency model, and returns its path.
    fn write(&self, app: &App, model: Option<&str>) -> Result<String, UsageError> {
        let stem = format!(
            "{}{}",
            self.options.workload,
            model.map(|model| format!("-{model}")).unwrap_or_default()
        );
        let own = self.save.as_deref().and_then(|file| name_in(app.library.folder(), file));
        let name = own.unwrap_or_else(|| format!("maelstrom/{stem}"));
        let text = scenario::text(&self.options, &name, &self.seeds, model)?;
        // No file is left behind for options that cannot run.
        let source = Source::new("the scenario for these options", &text);
        let scenario = source.scenario(&app.registry.names())?;
        app.system(&scenario.system)?
            .case(&scenario)
            .map_err(|problem| UsageError::new(source.diagnose(&problem).to_string()))?;
        // Other options give another file, so a printed command keeps replaying the same run.
        let in_store = || Path::new(STORE).join(format!("{stem}-{:08x}.toml", checksum(&text)));
        let file = self.save.clone().unwrap_or_else(in_store);
        match files::create(&file, &text) {
            Ok(()) => {}
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                return Err(files::not_written(&file, &error));
            }
            Err(_) if std::fs::read_to_string(&file).is_ok_and(|old| old == text) => {}
            Err(_) => {
                let file = file.display();
                return Err(UsageError::new(format!(
                    "`{file}` already has other content; run it with `run {file}`, or remove it"
                )));
            }
        }
        notice(&format!("note: the scenario is in {}", file.display()));
        if self.options.first_id()? == 0 {
            notice("note: reports count nodes from n1, so their n1 is the node with the id n0");
        }
        Ok(file.display().to_string())
    }

    fn show_first_run(&self, app: &App, file: &str, out: &mut dyn Write) -> Result<(), UsageError> {
        let mut words =
            vec!["stormglass".to_owned(), "replay".to_owned(), format!("--seed={}", self.seeds.start)];
        words.extend(self.log_stderr.then(|| "--log=info".to_owned()));
        words.extend(self.log_net_send.then(|| "--trace".to_owned()));
        words.extend(self.set.iter().map(|value| format!("--set={value}")));
        words.extend(["--".to_owned(), file.to_owned()]);
        let replay = CommandLine::try_parse_from(words).expect("these are options of `replay`");
        replay.command.expect("the words have a command").execute(app, out).map(drop)
    }
}

/// The name of the scenario in a file, if that is in the folder of scenarios.
fn name_in(folder: &Path, file: &Path) -> Option<String> {
    let inside = absolute(file).ok()?.strip_prefix(absolute(folder).ok()?).ok()?.with_extension("");
    Some(inside.to_str()?.to_owned())
}

/// FNV-1a, which does not change with the version of Rust.
fn checksum(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}
