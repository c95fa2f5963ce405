//! The suite: everything that runs on all engines.

use std::collections::BTreeMap;
use std::num::NonZero;
use std::thread;

use stormglass_core::facts::Facts;
use stormglass_plan::kind::Kind;

use crate::bug_search::{BugSearch, find_bug};
use crate::bugs::{BUGS, Bug};
use crate::cell::{Cell, CellResult};
use crate::engines::{EngineId, case};
use crate::kinds;
use crate::storms::SHIPPED;

/// The number of parallel runs in real time.
const MAX_PARALLEL: usize = 32;
/// The most seeds that are searched for a bug on each engine.
const BUG_SEEDS: u64 = 2_000;
/// The number of seeds of each storm in the table.
const STORMS: u64 = 2;

/// What a row tests.
#[derive(Clone, Debug)]
pub enum RowSubject {
    /// A single kind of fault: Raft must pass.
    Fault(Kind),
    /// A seed of a shipped storm: the system must pass.
    Storm(&'static str, u64),
    /// A planted bug: it must be found.
    Bug(Bug),
}

/// A row of the table.
#[derive(Clone, Debug)]
pub struct Row {
    /// What the row tests.
    pub subject: RowSubject,
    /// The results, starting with the kernel's.
    pub cells: Vec<(EngineId, Cell)>,
}

impl RowSubject {
    /// The name in the table.
    #[must_use]
    pub fn name(&self) -> String {
        match self {
            RowSubject::Fault(kind) => kind.name().to_owned(),
            RowSubject::Storm(name, seed) => format!("{name} {seed}"),
            RowSubject::Bug(bug) => format!("bug {}", bug.name),
        }
    }

    /// Runs the row on an engine. In real time a bug gets `tries` runs, because no seed is certain to find it.
    #[must_use]
    pub fn run_on(&self, engine: EngineId, tries: u64) -> Cell {
        match self {
            RowSubject::Fault(kind) => {
                Cell::of(&case(kind.name(), &kinds::scenario(*kind), engine), 1, Some(*kind))
            }
            RowSubject::Storm(name, seed) => {
                let storm = SHIPPED.iter().find(|storm| storm.name == *name);
                let storm = storm.expect("the suite contains only shipped storms");
                Cell::of(&storm.case_on(engine), *seed, None)
            }
            RowSubject::Bug(bug) if engine == EngineId::Tokio => run_bug_in_real_time(bug, engine, tries),
            RowSubject::Bug(bug) => match find_bug(bug, engine, BUG_SEEDS, cores()) {
                Ok(BugSearch::Found(seed, _)) => {
                    let cell = Cell::of(&case(bug.name, bug.text, engine), seed, None);
                    Cell { note: format!("seed {seed}"), ..cell }
                }
                Ok(search) => Cell::ok(search.to_string()),
                Err(problem) => Cell::ok(problem.to_string()),
            },
        }
    }
}

fn cores() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

/// All rows: each kind of fault, the storms, and the bugs.
#[must_use]
pub fn all_subjects() -> Vec<RowSubject> {
    let faults = Kind::ALL
        .iter()
        .filter(|kind| kind.unfit(Facts::default()).is_none())
        .map(|&kind| RowSubject::Fault(kind));
    let storms = SHIPPED.iter().flat_map(|storm| (0..STORMS).map(|seed| RowSubject::Storm(storm.name, seed)));
    faults.chain(storms).chain(BUGS.iter().map(|&bug| RowSubject::Bug(bug))).collect()
}

/// Runs the suite on these engines. Calls `done` after each engine.
pub fn run(
    suite: &[RowSubject],
    engines: &[EngineId],
    tries: u64,
    mut done: impl FnMut(EngineId),
) -> Vec<Row> {
    let mut rows: Vec<Row> =
        suite.iter().map(|subject| Row { subject: subject.clone(), cells: Vec::new() }).collect();
    let run_on = |engine: EngineId| move |subject: &RowSubject| subject.run_on(engine, tries);
    thread::scope(|scope| {
        // Real-time runs mostly wait, so they run in parallel with the virtual engines, which need the processor.
        let real = engines.contains(&EngineId::Tokio);
        let real = real.then(|| scope.spawn(|| run_parallel(suite, run_on(EngineId::Tokio))));
        let virtuals = engines.iter().copied().filter(|&engine| engine != EngineId::Tokio);
        let mut columns: BTreeMap<EngineId, Vec<Cell>> = BTreeMap::new();
        for engine in virtuals {
            columns.insert(engine, suite.iter().map(run_on(engine)).collect());
            done(engine);
        }
        if let Some(real) = real {
            columns.insert(EngineId::Tokio, real.join().expect("panics of a run become verdicts"));
            done(EngineId::Tokio);
        }
        for &engine in engines {
            for (row, cell) in rows.iter_mut().zip(columns.remove(&engine).unwrap_or_default()) {
                row.cells.push((engine, cell));
            }
        }
    });
    rows
}

/// Runs the scenario of a bug several times in real time.
fn run_bug_in_real_time(bug: &Bug, engine: EngineId, tries: u64) -> Cell {
    let case = case(bug.name, bug.text, engine);
    let seeds: Vec<u64> = (0..tries).collect();
    let cells = run_parallel(&seeds, |&seed| Cell::of(&case, seed, None));
    let shown = cells.iter().filter(|cell| matches!(cell.result, CellResult::Violated(_))).count();
    let note = format!("{shown} of {tries}");
    let cell = cells.into_iter().find(|cell| cell.result != CellResult::Ok);
    Cell { note, ..cell.unwrap_or_else(|| Cell::ok(String::new())) }
}

/// Runs `each` for all items, several in parallel, each on its own thread. Keeps the order of results.
pub fn run_parallel<T: Sync, R: Send>(work: &[T], each: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let each = &each;
    let some = |some: &[T]| -> Vec<R> {
        thread::scope(|scope| {
            let started: Vec<_> = some.iter().map(|one| scope.spawn(move || each(one))).collect();
            started.into_iter().map(|run| run.join().expect("panics of a run become verdicts")).collect()
        })
    };
    work.chunks(MAX_PARALLEL).flat_map(some).collect()
}
