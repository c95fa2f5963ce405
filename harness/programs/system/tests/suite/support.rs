//! Scenarios from a few lines of TOML.

use stormglass_core::random::Seed;
use stormglass_core::trace::Kind;
use stormglass_explore::{Case, Report};
use stormglass_files::Source;
use stormglass_plan::engine::Tracing;

const HEAD: &str = "name = 'test'\nabout = 'A test.'\nsystem = 'programs'\n";
const PHASES: &str = "phases = { warm-up = '1s', chaos = '2s', idle = '0s', settle = '2s', finish = '1s' }\n";

/// The same with a warm-up that is not measured first.
pub(crate) const FIXED: &str =
    "phases = { warm-up = '999ms', chaos = '2s', idle = '0s', settle = '2s', finish = '1s' }\n";

/// Prepares the scenario with these lines, or returns its error as the user sees it.
pub(crate) fn prepare(text: &str) -> Result<Case, String> {
    let phases = if text.starts_with("phases") { "" } else { PHASES };
    let source = Source::new("test.toml", format!("{HEAD}{phases}{text}"));
    let scenario = source.scenario(&["programs"]).map_err(|errors| errors.to_string())?;
    stormglass_programs::subject().case(&scenario).map_err(|problem| source.diagnose(&problem).to_string())
}

pub(crate) fn case(text: &str) -> Case {
    prepare(text).unwrap_or_else(|error| panic!("{error}"))
}

/// The traced run of seed 0.
pub(crate) fn run(text: &str) -> Report {
    case(text).run(Seed(0), Tracing::On).unwrap()
}

/// The texts of one kind of record, each after its host.
pub(crate) fn records(report: &Report, kind: Kind) -> Vec<String> {
    let records = report.trace.as_ref().unwrap().records.iter().filter(|record| record.kind == kind);
    records.map(|record| format!("{} {}", record.address.unwrap(), record.text)).collect()
}

pub(crate) fn log(report: &Report) -> Vec<String> {
    records(report, Kind::Log)
}

/// The checks that are violated. A run without operations is undecided anyway.
pub(crate) fn violated(report: &Report) -> Vec<&str> {
    report.verdicts.iter().filter_map(|verdict| Some(&verdict.violation()?.check[..])).collect()
}

/// A group of nodes that run a Python script from this folder.
pub(crate) fn python_server(script: &str, nodes: u32, arguments: &str) -> String {
    format!(
        "program.server = {{ nodes = {nodes}, command = ['/usr/bin/python3', '-BS', '/project/tests/suite/{script}', {arguments}] }}\n"
    )
}

/// A group of one node that runs a script of the shell, with further keys.
pub(crate) fn shell(name: &str, script: &str, keys: &str) -> String {
    format!("[program.{name}]\nnodes = 1\ncommand = ['sh', '-c', '''{script} ''']\n{keys}\n")
}

/// The times in seconds of the lines of the logs that have this text.
pub(crate) fn times_of(report: &Report, text: &str) -> Vec<f64> {
    let records = report
        .trace
        .as_ref()
        .unwrap()
        .records
        .iter()
        .filter(|it| it.kind == Kind::Log && it.text.contains(text));
    records.map(|record| record.at.as_nanos() as f64 / 1e9).collect()
}
