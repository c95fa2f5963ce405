//! Engines other than the kernel are chosen by name, and report what they cannot do.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use stormglass_core::prelude::*;
use stormglass_explore::shrink::{Effort, Options};
use stormglass_explore::{Case, Registry, Subject, audited, linearizable_kv};
use stormglass_files::Source;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::fault::{Fault, Only, Pause, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Expect, Scenario, TimedFault};
use stormglass_plan::workload::Kv;

use crate::sweeps::Single;

/// The kernel under another name. It cannot inject pauses, and may be missing in this build.
#[derive(Clone)]
struct Mirror<const BUILT: bool>;

impl<const BUILT: bool> Engine for Mirror<BUILT> {
    const NAME: &'static str = if BUILT { "mirror" } else { "unbuilt" };
    fn lacks(&self, kind: Kind) -> Option<&'static str> {
        matches!(kind, Kind::Pause | Kind::Only).then_some("the test engine has no pauses")
    }
    fn unavailable(&self) -> Option<&'static str> {
        if BUILT { None } else { Some("its flag was left out") }
    }
    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        let mut run = Kernel.run(system, plan, tracing);
        run.digest.0 ^= 1;
        run
    }
}

static RUNS: AtomicU64 = AtomicU64::new(0);

/// The kernel, but every second run hangs and is stopped.
#[derive(Clone)]
struct Hanging;

impl Engine for Hanging {
    const NAME: &'static str = "hanging";
    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }
    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        let mut run = Kernel.run(system, plan, tracing);
        if RUNS.fetch_add(1, Ordering::Relaxed) % 2 == 1 {
            run.verdicts = vec![Verdict::unknown("hang", "stopped after too much real time")];
            run.digest.0 = 0;
        }
        run
    }
}

fn scenario(fault: Option<Fault>) -> Scenario {
    let scenario = Scenario::named("single")
        .about("A single store is linearizable.")
        .system("single")
        .nodes(1)
        .clients(3)
        .workload(Kv::default())
        .chaos(Duration::from_secs(2));
    match fault {
        Some(fault) => scenario.fault(TimedFault::at(Duration::from_millis(1500)).inject(fault)),
        None => scenario,
    }
}

fn case(fault: Option<Fault>) -> Case {
    let subject = linearizable_kv::<Single>().engine(Mirror::<true>).engine(Mirror::<false>);
    let registry = Registry::new().with(subject);
    registry.get("single").unwrap().case(&scenario(fault)).unwrap()
}

fn refused(case: Result<Case, stormglass_plan::problem::Problem>) -> String {
    case.err().expect("the engine is rejected").to_string()
}

/// A case runs on the chosen engine, is judged as usual, and can return to the kernel.
#[test]
fn a_case_runs_on_the_engine_of_that_name() {
    assert_eq!(case(None).engines(), ["kernel", "mirror", "unbuilt"]);
    let kernel = audited(&case(None), Seed(1)).unwrap();
    let mirrored = case(None).on("mirror").unwrap();
    let mirror = audited(&mirrored, Seed(1)).unwrap();
    assert!(mirror.verdict.is_ok(), "{}", mirror.verdict);
    assert_eq!(mirror.digest.0, kernel.digest.0 ^ 1);
    let back = audited(&mirrored.on("kernel").unwrap(), Seed(1)).unwrap();
    assert_eq!(back.digest, kernel.digest);
}

/// A fault that the engine cannot inject is rejected before the run. The error names the fault and the engine.
#[test]
fn a_fault_that_the_engine_cannot_inject_is_rejected() {
    let pause = || Some(Fault::Pause(Pause { target: Target::All }));
    assert!(case(pause()).run(Seed(1), Tracing::Off).is_ok());
    let on = case(pause()).on("mirror").unwrap();
    let problem = on.run(Seed(1), Tracing::Off).map(|report| report.digest).unwrap_err().to_string();
    assert!(
        problem.contains("pause cannot be injected on mirror: the test engine has no pauses"),
        "{problem}"
    );
}

/// The kind of a fault that limits another one is its own.
#[test]
fn an_engine_can_lack_faults_that_hit_only_some_messages() {
    let only = Only::message("Ask", Fault::loss(Ratio::from_percent(10)));
    let problem = case(Some(only.into())).on("mirror").unwrap().run(Seed(1), Tracing::Off).err().unwrap();
    assert!(problem.to_string().contains("only cannot be injected on mirror"), "{problem}");
}

/// The error names an engine that is unknown or not built, and an operation that only the kernel supports.
#[test]
fn errors_say_what_an_engine_cannot_do() {
    let unbuilt = refused(case(None).on("unbuilt"));
    assert!(unbuilt.contains("unbuilt cannot run: its flag was left out"), "{unbuilt}");
    let missing = refused(case(None).on("madsim"));
    assert!(missing.contains("unknown engine `madsim`") && missing.contains("just engines"), "{missing}");
    let walked = case(None)
        .on("mirror")
        .unwrap()
        .walk(Seed(1))
        .err()
        .expect("only the kernel can step through a run")
        .to_string();
    assert!(walked.contains("a run on mirror cannot be stepped through"), "{walked}");
}

/// A run that was stopped after too much real time is not compared with the other run of its seed.
#[test]
fn a_run_that_was_stopped_does_not_prove_nondeterminism() {
    let subject: Subject = linearizable_kv::<Single>().engine(Hanging).into();
    let case = subject.case(&scenario(None).engine("hanging")).unwrap();
    let report = audited(&case, Seed(0)).unwrap();
    assert!(report.verdict.is_ok() && RUNS.load(Ordering::Relaxed) == 2, "{}", report.verdict);
    assert!(case.run(Seed(0), Tracing::Off).unwrap().verdict.is_ok());
    let report = audited(&case, Seed(0)).unwrap();
    assert_eq!(report.verdict.check(), "hang", "{}", report.verdict);
}

/// The engine of a scenario runs it and is saved in its plans. An unknown engine is rejected.
#[test]
fn a_scenario_and_its_plans_run_on_the_engine_that_they_name() {
    let subject: Subject = linearizable_kv::<Single>().engine(Mirror::<true>).into();
    let case = subject.case(&scenario(None).engine("mirror")).unwrap();
    assert_eq!(case.engine(), "mirror");
    let digest = audited(&case, Seed(1)).unwrap().digest;
    let saved = Source::new("saved.toml", case.file(Seed(1)).unwrap());
    let saved = subject.saved(&saved).unwrap().case;
    assert_eq!((saved.engine(), audited(&saved, Seed(1)).unwrap().digest), ("mirror", digest));
    let nowhere = refused(subject.case(&scenario(None).engine("nowhere")));
    assert!(nowhere.contains("unknown engine `nowhere`"), "{nowhere}");
}

/// A system that the kernel cannot run uses its first engine by default. The error for the kernel gives the reason.
#[test]
fn a_system_without_the_kernel_runs_on_its_first_engine() {
    let subject: Subject = linearizable_kv::<Single>().engine(Mirror::<true>).without_kernel().into();
    let case = subject.case(&scenario(None)).unwrap();
    assert_eq!((case.engine(), case.engines()), ("mirror", vec!["mirror"]));
    let kernel = refused(case.on("kernel"));
    assert!(kernel.contains("the kernel cannot run it"), "{kernel}");
}

/// A failure on another engine is minimized there if the engine is deterministic. Only the kernel can find the decisive
/// event.
#[test]
fn a_failure_on_another_engine_is_minimized_there() {
    let subject: Subject = linearizable_kv::<Single>().engine(Mirror::<true>).into();
    let params = toml::Table::from_iter([("behavior".to_owned(), "panics".into())]);
    let panics = Expect::ViolatedBy(vec!["panic".to_owned()]);
    let scenario = Scenario { params, expect: panics, ..scenario(None).engine("mirror") };
    let case = subject.case(&scenario).unwrap();
    let stop = AtomicBool::new(false);
    let options = Options { effort: Effort::DEFAULT, jobs: 1, stop: &stop, watch: &|_| {} };
    let minimized = case.shrink(Seed(1), "panic", &options, None).unwrap().unwrap();
    assert!(minimized.change.after.operations <= 10 && minimized.moment.is_none());
    let kept = subject.saved(&Source::new("kept.toml", minimized.file)).unwrap().case;
    assert_eq!(kept.engine(), "mirror");
}
