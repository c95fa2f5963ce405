//! Collects the hosts, clients and checks of a test, and runs them.

use std::any::type_name;
use std::cell::Cell;
use std::env;
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde::de::DeserializeOwned;
use stormglass_check::linearizability::{Model, linearizable};
use stormglass_core::history::{History, Outcome};
use stormglass_core::verdict::Verdict;
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::{Nemesis, Profile};
use stormglass_plan::scenario::{Expect, KnownFailure, Scenario};
use stormglass_plan::script;
use stormglass_plan::workload::{Operations, Workload};
use stormglass_runner::plain_test::scenario_name;
use stormglass_runner::test_sweep::advise;
use stormglass_sim::sim::{Round, Value};

use super::script::virtual_time;
use super::test::{Body, Checks, Closures, EARLIER_RUNS, Node, is_inside};
use super::{Result, Script, guest, platform};

const SEEDS: u64 = 32;
/// After the recovery, clients have this long to show that they are served.
const LAST_PHASE: Duration = Duration::from_secs(5);

type Edit = Box<dyn FnOnce(Scenario) -> Scenario>;

thread_local! {
    /// How many simulations the current test has run.
    static RUNS: Cell<u32> = const { Cell::new(0) };
}

/// Closures on unmodified tokio that run as hosts under a storm. See the [module](super) for an example.
///
/// A test [with a workload](Hosts::with_workload) also has operations `O` with results `R`.
pub struct Hosts<O: Value = Round, R: Value = u64> {
    closures: Closures,
    checks: Checks,
    workload: Workload,
    has_rounds: bool,
    profile: Profile,
    edits: Vec<Edit>,
    time_limit: Option<Duration>,
    must_run: MustRun,
    types: PhantomData<fn(O) -> R>,
}

impl Hosts {
    /// A test with 32 seeds, and all faults of hosts, disks, clocks and the network. Its clients never crash.
    #[must_use]
    pub fn new() -> Hosts {
        let mut hosts = Hosts::with_workload(Workload::Custom(Default::default()));
        hosts.has_rounds = true;
        hosts
    }

    /// Adds a client. Its closure is called about ten times a second, before, during and after the faults, with the number of the round from 0. A round
    /// begins after the last one has returned. It may return an error, as faults make it do, but the test fails if no fault explains that.
    pub fn client(&mut self, mut closure: impl AsyncFnMut(u64) -> Result + 'static) {
        let mut rounds = 0;
        self.workload_clients(1, async move |_| {
            rounds += 1;
            Ok(closure(rounds - 1).await.map_or_else(
                |error| Outcome::Fail(format!("{error:?}").into()),
                |()| Outcome::Ok(rounds - 1),
            ))
        });
    }
}

impl Default for Hosts {
    fn default() -> Hosts {
        Hosts::new()
    }
}

impl<O: Value + Operations, R: Value> Hosts<O, R> {
    /// A test whose [clients](Hosts::workload_clients) execute the operations of a workload. They crash too.
    #[must_use]
    pub fn with_workload(workload: impl Into<Workload>) -> Hosts<O, R> {
        Hosts {
            closures: Closures::default(),
            checks: Checks::default(),
            workload: workload.into(),
            has_rounds: false,
            profile: Nemesis::default().profile,
            edits: Vec::new(),
            time_limit: None,
            must_run: MustRun,
            types: PhantomData,
        }
    }

    /// Adds a host, which others reach by this name. Its closure runs on a runtime with one thread, in the folder `/data` of its disk, and begins again
    /// after each crash. A panic in any of its tasks violates the check `no-panics`. If it returns an error, the host exits and starts again, which violates
    /// `keeps-running` unless an error of its disk explains it.
    ///
    /// # Panics
    /// If another host has this name.
    #[track_caller]
    pub fn host(&mut self, name: &str, closure: impl AsyncFnOnce() -> Result + 'static) {
        self.add(name, Node::Closure(Box::new(|| Box::pin(async { closure().await }))));
    }

    /// Adds a host that runs a real program, such as a database. `keys` are those of a table `[program.NAME]` of a scenario, in TOML. Missing `packages`
    /// are unpacked into the cache of the user.
    ///
    /// # Panics
    /// If another host has this name, or `keys` is no TOML.
    #[track_caller]
    pub fn program(&mut self, name: &str, keys: &str) {
        match keys.parse::<toml::Table>() {
            Ok(keys) if keys.get("nodes").is_some_and(|it| !it.is_integer()) => {
                panic!("`nodes` of the host `{name}` must be a number")
            }
            Ok(keys) => self.add(name, Node::Program(keys)),
            Err(error) => panic!("the keys of the host `{name}` cannot be read: {error}"),
        }
    }

    /// Adds clients that call this closure for each operation of the workload. After an error, it is unknown whether the operation has happened.
    pub fn workload_clients(
        &mut self,
        count: usize,
        mut closure: impl AsyncFnMut(O) -> Result<Outcome<R>> + 'static,
    ) {
        let execute = async move |op| {
            closure(op).await.unwrap_or_else(|error| Outcome::Info(format!("{error:?}").into()))
        };
        let body: Body = Box::new(|| Box::pin(guest::serve::<O, R>(execute)));
        self.closures.clients.extend((count > 0).then_some((count, body)));
    }

    /// Lets this closure drive the faults. It runs once for each seed, when all hosts are ready, on a host of its own and a good network. No fault happens
    /// unless it asks for one. When it returns, all faults end, and the run continues only to check the recovery. Its panic or error violates the check `script`.
    ///
    /// # Panics
    /// If the test has a script already.
    #[track_caller]
    pub fn script(&mut self, closure: impl AsyncFnOnce(Script) -> Result + 'static) {
        assert!(
            self.closures.script.is_none(),
            "a test has only one script; spawn tasks in it to do several things at once"
        );
        self.closures.script = Some(Box::new(|| Box::pin(async { closure(Script::new()).await })));
    }

    /// Sets how much virtual time the script may take. The default is 2 minutes.
    pub const fn time_limit(&mut self, span: Duration) {
        self.time_limit = Some(span);
    }

    /// Calls `assert` for each [event](super::emit) of the type `E`, with the name of the host that emitted it. It runs outside of the simulation. Each run has
    /// a fresh clone of what it has captured, which survives crashes. The test fails if it panics, or if no run has such an event.
    pub fn monitor<E: DeserializeOwned + 'static>(
        &mut self,
        name: &'static str,
        mut assert: impl FnMut(&str, &E) + Clone + Send + Sync + 'static,
    ) {
        let was_called = Arc::new(AtomicBool::new(false));
        let flag = was_called.clone();
        let assertion = Box::new(move |host: &str, json: &str| {
            flag.store(true, Ordering::Relaxed);
            assert(host, &from_json(json));
        });
        self.checks
            .monitors
            .push((platform::EventCheck { name, kind: type_name::<E>(), assertion }, was_called));
    }

    /// Checks that the results of the workload are those of a single object that behaves like `model`.
    pub fn linearizable(&mut self, model: impl Model<Op = O, Ret = R> + Send + Sync + 'static) {
        self.judge("linearizable", move |history| linearizable(&model, history));
    }

    /// Judges the history of each run. The verdicts get this name.
    pub fn judge(
        &mut self,
        name: &'static str,
        judge: impl Fn(&History<O, R>) -> Verdict + Send + Sync + 'static,
    ) {
        let judge = Arc::new(move |history: &History<String, String>| {
            let mut verdict =
                judge(&history.map(|one| from_json(&one.op), |one| one.outcome.map(|json| from_json(json))));
            match &mut verdict {
                Verdict::Violated(violation) => violation.check = name.to_owned(),
                Verdict::Unknown(undecided) => undecided.check = name.to_owned(),
                Verdict::Ok => {}
            }
            verdict
        });
        self.checks.judges.push((name, judge));
    }

    /// Draws only the faults of this profile.
    pub const fn faults(&mut self, profile: Profile) {
        self.profile = profile;
    }

    /// Sets how long the hosts may take to serve again after the last fault. A round or an operation may then take 40 % of this. The default is 10 seconds.
    pub fn recovers_within(&mut self, span: Duration) {
        self.scenario(move |mut it| {
            // The default of a scenario would be replaced.
            it.phases.settle = virtual_time(span + Duration::from_millis(1));
            it.phases.finish = it.phases.settle / 2;
            it
        });
    }

    /// Makes the test pass only if a run violates this check: the name of a monitor or a judge, `linearizable`, `recovers`, `stays-served`, `script`, `keeps-running` or
    /// `no-panics`.
    pub fn expect_violation(&mut self, check: &str) {
        let expect = Expect::ViolatedBy(vec![check.to_owned()]);
        self.scenario(|it| it.expect(expect));
    }

    /// Accepts a bug that you cannot fix yet, so that the test still fails for any other one. `entry` has the keys of a table `[[known]]` of a scenario, in
    /// TOML. The report of a failure prints this call.
    ///
    /// # Panics
    /// If `entry` is no such table.
    #[track_caller]
    pub fn known(&mut self, entry: &str) {
        let entry: KnownFailure = match toml::from_str(entry) {
            Ok(entry) => entry,
            Err(error) => panic!("the known failure cannot be read: {error}"),
        };
        self.scenario(|mut scenario| {
            scenario.known.push(entry);
            scenario
        });
    }

    /// Changes anything else, such as the seeds, the network, or faults at fixed times: `sim.scenario(|it| it.seeds(1000))`.
    pub fn scenario(&mut self, edit: impl FnOnce(Scenario) -> Scenario + 'static) {
        self.edits.push(Box::new(edit));
    }

    /// Runs the seeds, as [`testing::check`](stormglass_sim::testing::check) does. Call it on the thread of a plain `#[test]`, and not in a runtime.
    ///
    /// # Panics
    /// If a run fails. The message is its story, minimized, with the commands to repeat, trace and keep it. It also panics if this computer cannot run the
    /// simulation, which needs Linux on x86-64.
    #[track_caller]
    pub fn run(self) {
        let earlier_runs = RUNS.replace(RUNS.get() + 1);
        let scenario = self.default_scenario(earlier_runs);
        let Hosts { closures, checks, has_rounds, edits, time_limit, must_run, .. } = self;
        std::mem::forget(must_run);
        if is_inside() {
            if env::var(EARLIER_RUNS) == Ok(earlier_runs.to_string()) {
                guest::run(closures);
            }
            return;
        }
        assert!(
            tokio::runtime::Handle::try_current().is_err(),
            "each host has a runtime of its own, so use `#[test]` instead of `#[tokio::test]`"
        );
        assert!(!closures.nodes.is_empty(), "the test has no host: add one with `Hosts::host`");
        assert!(
            closures.script.is_some() || time_limit.is_none(),
            "only a script has a time limit: add one with `Hosts::script`"
        );
        assert!(
            checks.judges.is_empty() || !closures.clients.is_empty(),
            "the test judges a history, but has no clients"
        );
        let mut scenario = edits.into_iter().fold(scenario, |scenario, edit| edit(scenario)).keeping_rate();
        if closures.script.is_some() {
            let usual = script::Script::default();
            scenario.script =
                Some(script::Script { limit: time_limit.map_or(usual.limit, virtual_time), ..usual });
        }
        if !has_rounds && checks.monitors.is_empty() && checks.judges.is_empty() {
            advise(
                &scenario,
                &["nothing judges the results of the workload: add `Hosts::linearizable` or `Hosts::judge`"
                    .to_owned()],
            );
        }
        platform::supervise(&closures, checks, scenario, earlier_runs, platform::workload_for::<O>);
    }

    #[track_caller]
    fn add(&mut self, name: &str, node: Node) {
        assert!(
            self.closures.nodes.iter().all(|(other, _)| other != name),
            "two hosts have the name `{name}`"
        );
        self.closures.nodes.push((name.to_owned(), node));
    }

    fn default_scenario(&self, earlier_runs: u32) -> Scenario {
        let name = match earlier_runs {
            _ if is_inside() => String::new(),
            0 => scenario_name(),
            earlier => format!("{}/{}", scenario_name(), earlier + 1),
        };
        let mut nemesis = Nemesis { profile: self.profile, ..Nemesis::default() };
        let spared = [Kind::ClientDeath, Kind::StaleClient].into_iter().filter(|_| self.has_rounds);
        nemesis.except = spared.filter(|&kind| self.profile.kinds().any(|drawn| drawn == kind)).collect();
        let mut scenario = Scenario::named(name)
            .system("programs")
            .seeds(SEEDS)
            .nodes(self.closures.nodes.iter().map(|(_, node)| node.count() as u32).sum::<u32>())
            .clients(self.closures.client_count() as u32)
            .nemesis(nemesis);
        if self.closures.clients.is_empty() {
            return scenario;
        }
        scenario.phases.finish = virtual_time(LAST_PHASE);
        scenario.workload(self.workload.clone())
    }
}

fn from_json<T: DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json)
        .unwrap_or_else(|error| panic!("`{}` cannot be read from its own JSON: {error}", type_name::<T>()))
}

/// Fails a test that would pass because it has forgotten to run.
struct MustRun;

impl Drop for MustRun {
    fn drop(&mut self) {
        assert!(std::thread::panicking(), "the `Hosts` were never run: end the test with `sim.run()`");
    }
}
