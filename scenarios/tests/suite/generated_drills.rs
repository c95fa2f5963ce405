//! Properties of random drills, with times from seconds to hours. `STORMGLASS_DRILLS=0..2000` tests other seeds than the first few.

mod drill;

use std::collections::BTreeSet;

use stormglass::core::figure::Figure;
use stormglass::core::history::History;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::core::random::Seed;
use stormglass::core::time::Time;
use stormglass::core::verdict::Verdict;
use stormglass::plan::engine::Tracing;
use stormglass::plan::operation::Op;
use stormglass::plan::plan::Plan;
use stormglass_cli::exit::ExitStatus;
use stormglass_explore::{Case, Report};
use stormglass_files::{Source, to_toml};
use stormglass_scenarios::registry;

use crate::support::stormglass;
use drill::{ATTEMPT, BACKUP_INTERVAL, Design, Drill, LOST, Loss, draws};

/// The checks that a correct system may violate, because the drill has given it too tight a bound.
const BOUNDS: [&str; 6] =
    ["availability", "recovers", "rto", "served-within-rto", "within-rto", "within-bounds"];

type Outcome = Result<(), String>;

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_generated_drills_keep_their_properties() {
    let seeds = std::env::var("STORMGLASS_DRILLS").unwrap_or("0..7".to_owned());
    let (first, end) = seeds.split_once("..").expect("STORMGLASS_DRILLS is a range such as 0..2000");
    all_keep_their_properties(first.parse().unwrap()..end.parse().unwrap());
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_stale_addresses_and_the_writes_of_a_returning_region_mislead_no_check() {
    all_keep_their_properties([36, 57, 178, 414, 1296].into_iter());
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_tolerated_delay_does_not_excuse_the_late_return_of_a_wiped_region() {
    all_keep_their_properties([379, 1344].into_iter());
}

fn all_keep_their_properties(seeds: impl Iterator<Item = u64>) {
    let failure = |seed| Some((seed, properties(&Drill::draw(seed), seed).err()?));
    let failures: Vec<(u64, String)> = seeds.filter_map(failure).collect();
    if let Some(&(first, _)) = failures.first() {
        let all =
            failures.iter().map(|(seed, why)| format!("drill {seed}: {why}\n    {:?}", Drill::draw(*seed)));
        panic!(
            "\n{}\nThe first one is:\n{}",
            all.collect::<Vec<_>>().join("\n"),
            Drill::draw(first).scenario()
        );
    }
}

fn properties(drill: &Drill, seed: u64) -> Outcome {
    let report = run(drill, seed);
    let wrong = report.verdicts.iter().find(|verdict| !BOUNDS.contains(&verdict.check()));
    require(wrong.is_none(), format!("a correct system has {wrong:?}"))?;
    a_printed_figure_beyond_its_bound_does_not_pass(drill, seed)?;
    lost_writes_are_those_that_reads_miss(drill, seed)?;
    downtime_does_not_depend_on_the_number_of_clients(drill, &report, seed)?;
    a_harmless_fault_changes_no_verdict(drill, &report, seed)?;
    slower_is_never_better(drill, &report, seed)
}

fn a_printed_figure_beyond_its_bound_does_not_pass(drill: &Drill, seed: u64) -> Outcome {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("drill.toml");
    std::fs::write(&file, drill.scenario()).unwrap();
    let seeds = format!("{seed}..{}", seed + 1);
    let (text, status) =
        stormglass(&["run", file.to_str().unwrap(), "--seeds", &seeds, "--no-shrink", "-j1", "--details"])
            .unwrap();
    let table =
        text.lines().skip_while(|line| !line.starts_with("figures of")).take_while(|line| !line.is_empty());
    let mut bounded = 0;
    for line in table {
        let cells: Vec<&str> = line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect();
        if let Some(bound) = cells.get(5).and_then(|cell| cell.strip_prefix("≤ ")) {
            bounded += 1;
            let is_beyond = number(cells[4]) > number(bound.split(',').next().unwrap());
            require(!is_beyond || status != ExitStatus::Ok, format!("it passes with `{line}`"))?;
        }
    }
    require(bounded > 0 || drill.loss == Loss::ShortWipe, format!("no figure has a bound:\n{text}"))
}

/// Reads `1h 5min 3s`, `12.5ms` or a count.
fn number(text: &str) -> f64 {
    let units = [("ms", 1e-3), ("min", 60.0), ("s", 1.0), ("h", 3_600.0), ("d", 86_400.0), ("", 1.0)];
    let part = |word: &str| {
        units.iter().find_map(|(unit, size)| Some(word.strip_suffix(unit)?.parse::<f64>().ok()? * size))
    };
    text.split(' ').map(|word| part(word).unwrap()).sum()
}

/// Every request before the loss writes a new key, and the later ones read these keys, the newest first. So the history shows every lost write.
fn lost_writes_are_those_that_reads_miss(drill: &Drill, seed: u64) -> Outcome {
    let mut plan = Plan::clone(&case(drill).start(Seed(seed)).unwrap().0);
    let lost_at = Time::ZERO + drill.unit * LOST.start;
    // Writes that are on their way when the region is lost have arrived by then.
    plan.operations.retain(|planned| !(lost_at..lost_at + drill.unit * 4).contains(&planned.at));
    let writes = plan.operations.partition_point(|planned| planned.at < lost_at) as u64;
    for (index, planned) in (0..).zip(&mut plan.operations) {
        planned.op = Op::from(match index < writes {
            true => KvOp::Write { key: index, value: index + 1 },
            false => KvOp::Read { key: writes - 1 - (index - writes) % writes },
        });
    }
    let source = Source::new("plan.toml", to_toml(&plan).unwrap());
    let saved = registry().get(drill.system()).unwrap().saved(&source).unwrap().case.measuring();
    let run = saved.start(Seed(seed)).unwrap().1.finish();
    let history: &History<KvOp, KvRet> = run.history.as_any().downcast_ref().unwrap();
    let (mut acknowledged, mut missed) = (BTreeSet::new(), BTreeSet::new());
    let mut completed: Vec<_> = history.operations().iter().filter(|it| it.outcome.ok().is_some()).collect();
    completed.sort_by_key(|it| it.completed);
    for operation in completed {
        match (operation.op, operation.outcome.ok()) {
            (KvOp::Write { key, .. }, _) if operation.completed.unwrap().at < lost_at + drill.unit => {
                _ = acknowledged.insert(key);
            }
            (KvOp::Read { key }, Some(KvRet::Value(None))) if acknowledged.contains(&key) => {
                _ = missed.insert(key);
            }
            _ => {}
        }
    }
    let reported = largest(&saved.run(Seed(seed), Tracing::Off).unwrap(), "lost writes");
    require(
        reported == missed.len() as f64,
        format!("{reported} lost writes are reported, and reads miss {}", missed.len()),
    )?;
    // Clients may have left the region for good during a slow first election.
    let cluster = plan.placed_cluster();
    let mut servers = history
        .operations()
        .iter()
        .filter(|it| it.invoked.at < lost_at)
        .filter_map(|it| it.outcome.ok().map(|_| it.server));
    let is_used = servers.any(|node| node.is_none_or(|node| cluster.place_of(node.into()).region == 0));
    require(
        drill.lag == 0 || !is_used || !missed.is_empty(),
        "the broken replication has lost no write".to_owned(),
    )
}

fn downtime_does_not_depend_on_the_number_of_clients(drill: &Drill, report: &Report, seed: u64) -> Outcome {
    let many = run(&Drill { clients: drill.clients * 100, ..drill.clone() }, seed);
    let [few, many] = [report, &many].map(|report| largest(report, "client downtime"));
    require(
        (few - many).abs() < few.max(many) / 10.0 + interval(drill),
        format!("the downtime is {few} s with few clients, and {many} s with many"),
    )
}

fn a_harmless_fault_changes_no_verdict(drill: &Drill, report: &Report, seed: u64) -> Outcome {
    let disturbed = drill.with_harmless_fault(&mut draws(seed, 1));
    let other = run(&disturbed, seed);
    // Any change of the timing moves a figure a little, and so across a bound that is close to it.
    let is_close = |name| {
        let [one, other] = [report, &other]
            .map(|report| report.figures.iter().filter(|it| it.name == name).any(Figure::is_beyond_bounds));
        one != other
    };
    let kind = |report: &Report| std::mem::discriminant::<Verdict>(&report.verdict);
    let moved = ["RTO", "RPO", "copy age", "takeover time"].into_iter().filter(|&name| is_close(name));
    let moved: Vec<f64> = moved.map(|name| (largest(report, name) - largest(&other, name)).abs()).collect();
    let is_noise = !moved.is_empty() && moved.iter().all(|&by| by < noise(drill));
    require(
        kind(report) == kind(&other) || is_noise,
        format!("{:?} turns {} into {}", disturbed.harmless, report.verdict, other.verdict),
    )
}

fn slower_is_never_better(drill: &Drill, report: &Report, seed: u64) -> Outcome {
    let slower = drill.slower(&mut draws(seed, 2));
    let other = run(&slower, seed);
    for name in ["RTO", "RPO"] {
        let [fast, slow] = [report, &other].map(|report| largest(report, name));
        require(slow > fast - noise(drill), format!("{name} falls from {fast} s to {slow} s in {slower:?}"))?;
    }
    Ok(())
}

/// The time in which a client sends its next request, and one attempt.
fn interval(drill: &Drill) -> f64 {
    (drill.clients * 2) as f64 / drill.rate() as f64 + (drill.unit * ATTEMPT).as_secs_f64()
}

/// By how much a time varies with the moment of the loss between two backups, probes or requests.
fn noise(drill: &Drill) -> f64 {
    let has_backups = matches!(drill.design, Design::Backup | Design::Strategy("backup"));
    interval(drill) + (drill.unit * if has_backups { BACKUP_INTERVAL } else { 4 }).as_secs_f64()
}

fn case(drill: &Drill) -> Case {
    let (registry, text) = (registry(), drill.scenario());
    let scenario = Source::new("drill.toml", &text)
        .scenario(&registry.names())
        .unwrap_or_else(|error| panic!("{error}"));
    registry
        .get(drill.system())
        .unwrap()
        .case(&scenario)
        .unwrap_or_else(|error| panic!("{error}\n{text}"))
        .measuring()
}

fn run(drill: &Drill, seed: u64) -> Report {
    case(drill).run(Seed(seed), Tracing::Off).unwrap()
}

fn largest(report: &Report, name: &str) -> f64 {
    let figures = report.figures.iter().chain(&report.common_figures).filter(|figure| figure.name == name);
    figures.map(|figure| figure.value).fold(0.0, f64::max)
}

fn require(holds: bool, why: String) -> Outcome {
    if holds { Ok(()) } else { Err(why) }
}
