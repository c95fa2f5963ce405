//! A sweep says what it has reached, and `buggify` points are part of plans.

use std::collections::BTreeMap;
use std::fs;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stormglass::async_nodes::{AsyncContext, AsyncProcess};
use stormglass::core::figure::Figure;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::core::reach::Reach;
use stormglass::core::settings::DrawnSetting;
use stormglass::prelude::*;
use stormglass::{App, Library, Registry, linearizable_kv};
use stormglass_cli::exit::ExitStatus;
use tempfile::TempDir;

const SCENARIO: &str = r#"
name = "cache/storm"
about = "The store is <b>linearizable</b>."
system = "cache"
seeds = 60
cluster = { nodes = { min = 1, max = 2 }, clients = 1 }
workload.kv = { rate = 20, keys = 1 }
network = {}
phases = { chaos = "2s", idle = "0s", settle = "1s" }
nemesis.faults = ["clock-jump"]
"#;

/// A store on the first node, which can evict its cache.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct Cache {
    /// Whether the cache has the only copy.
    loses: bool,
    /// Whether the code has no conditions and no points.
    plain: bool,
    /// Whether an eviction panics.
    panics: bool,
    /// Whether a node that panics is replaced. Only the check of the cluster reads it.
    replaced: bool,
    /// Whether seeds draw `plain`.
    draws: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Request(KvOp),
    Response(KvRet),
}

#[derive(Clone, Debug)]
struct Store {
    system: Cache,
    is_second: bool,
    values: BTreeMap<u64, u64>,
}

impl Node<Cache> for Store {
    fn on_start(&mut self, cx: &mut Context<'_, Cache>) {
        if !self.system.plain {
            cx.sometimes("a second node starts", self.is_second);
            cx.sometimes("<i>pigs</i> fly", false);
            assert!(!cx.buggify("evict"), "a point fires in the warm-up phase");
        }
    }

    fn on_timer(&mut self, (): (), _cx: &mut Context<'_, Cache>) {}

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Cache>) {
        let Message::Request(op) = message else { return };
        if !self.system.plain {
            assert!(!cx.buggify("forgotten"), "a point fires that the system does not list");
            let evicts = cx.buggify("evict");
            assert!(!(evicts && self.system.panics), "the cache is gone");
            if evicts && self.system.loses {
                self.values.clear();
            }
        }
        let work = Duration::from_micros(cx.rng().below(1_000));
        cx.work(work);
        cx.send(from, Message::Response(op.apply(&mut self.values)));
    }
}

async fn client(cx: AsyncContext<Cache>, is_plain: bool) {
    loop {
        let op = cx.next_operation().await;
        if !is_plain {
            cx.sometimes("the client hesitates", cx.buggify("hesitate"));
        }
        cx.send(NodeId(1), Message::Request(op));
        if let (_, Message::Response(ret)) = cx.recv().await {
            cx.complete(Outcome::Ok(ret));
        }
    }
}

/// Has a condition of its own, and one that the nodes have too.
#[derive(Clone, Default)]
struct Watcher(Reach);

impl Monitor<Cache> for Watcher {
    fn name(&self) -> &'static str {
        "watcher"
    }

    fn on_event(&mut self, _: Time, _: NodeId, (): &(), _: &dyn View<Cache>) -> Verdict {
        Verdict::Ok
    }

    fn on_end(&mut self, _: Time, world: &dyn View<Cache>) -> Verdict {
        self.0.sometimes("the run ends", true);
        self.0.sometimes("a second node starts", world.cluster().nodes().len() > 1);
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        self.0.figures()
    }
}

impl System for Cache {
    const NAME: &'static str = "cache";
    const COPIES: bool = false;
    type Node = Store;
    type Client = AsyncProcess<Cache>;
    type Message = Message;
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, _cluster: &Cluster) -> Store {
        Store { system: self.clone(), is_second: id == NodeId(2), values: BTreeMap::new() }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> AsyncProcess<Cache> {
        AsyncProcess::new((), |cx| client(cx, self.plain))
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        let needs_spares = self.panics && !self.replaced && cluster.nodes().len() < 3;
        if needs_spares { Err("a cache that panics needs three nodes".to_owned()) } else { Ok(()) }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Cache>>> {
        vec![Box::new(Watcher::default())]
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::from_iter(self.draws.then(|| DrawnSetting::switch("plain")))
    }

    fn conditions(&self) -> Vec<&'static str> {
        if self.plain { Vec::new() } else { vec!["dead code runs"] }
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        if self.plain { Vec::new() } else { vec!["evict", "hesitate"] }
    }
}

/// A folder with the scenario.
struct Project(TempDir);

impl Project {
    fn new(lines: &str) -> Project {
        let project = Project(tempfile::tempdir().unwrap());
        fs::create_dir(project.path("cache")).unwrap();
        fs::write(project.path("cache/storm.toml"), format!("{SCENARIO}{lines}")).unwrap();
        project
    }

    fn path(&self, name: &str) -> String {
        self.0.path().join(name).to_str().unwrap().to_owned()
    }

    fn call(&self, arguments: &[&str]) -> Result<(String, ExitStatus), String> {
        let app =
            App::new(Registry::new().with(linearizable_kv::<Cache>()), Library::in_folder(self.0.path()));
        let mut out = Vec::new();
        let status =
            app.call(["cache"].iter().chain(arguments), &mut out).map_err(|error| error.to_string())?;
        Ok((String::from_utf8(out).unwrap(), status))
    }

    fn text(&self, arguments: &[&str]) -> String {
        self.call(arguments).unwrap().0
    }

    fn json(&self, jobs: &str) -> Value {
        serde_json::from_str(&self.text(&["run", "cache/storm", "--format", "json", "-j", jobs])).unwrap()
    }

    /// The output of a command for each seed of the scenario.
    fn for_each_seed(&self, command: &str) -> Vec<String> {
        (0..60).map(|seed| self.text(&[command, "cache/storm", "--seed", &seed.to_string()])).collect()
    }
}

#[test]
fn a_sweep_counts_the_runs_that_reach_each_condition_and_names_the_others() {
    let project = Project::new("");
    let plans = project.for_each_seed("explain");
    let with = |text: &str| plans.iter().filter(|plan| plan.contains(text)).count() as u64;
    let result = project.json("1");
    let (conditions, points) = (&result["reached"]["conditions"], &result["reached"]["points"]);
    assert_eq!(conditions["a second node starts"], with("2 nodes"));
    assert_eq!(conditions["the run ends"], 60);
    assert!((1..=with("evict at")).contains(&points["evict"].as_u64().unwrap()), "{points}");
    assert!((1..=with("hesitate at")).contains(&points["hesitate"].as_u64().unwrap()), "{points}");
    assert_eq!(conditions["the client hesitates"], points["hesitate"]);
    assert_eq!(
        result["never-reached"],
        json!(["<i>pigs</i> fly", "dead code runs", "the point forgotten fires"])
    );
    assert_eq!((&result["outcome"], &result["figures"]), (&json!("ok"), &Value::Null));
    assert_eq!(result, project.json("2"));
    let text = project.text(&["run", "cache/storm", "--details"]);
    assert!(
        text.lines().any(|line| line.contains("dead code runs") && line.ends_with("NEVER reached")),
        "{text}"
    );
    assert!(text.contains("the point `forgotten` never fires"), "{text}");
}

/// The store draws a random number after its points, and the number changes when its answer is sent.
#[test]
fn conditions_and_the_answers_of_points_do_not_change_a_run() {
    let digests = |lines| -> Vec<String> {
        let pages = Project::new(lines).for_each_seed("replay");
        pages
            .iter()
            .map(|page| page.lines().find(|line| line.contains("digest")).unwrap().to_owned())
            .collect()
    };
    assert_eq!(digests(""), digests("params.plain = true"));
}

#[test]
fn without_a_nemesis_no_point_fires() {
    let project = Project::new("params.loses = true");
    let text = fs::read_to_string(project.path("cache/storm.toml")).unwrap();
    fs::write(project.path("cache/storm.toml"), text.replace("nemesis.faults", "# ")).unwrap();
    let result = project.json("1");
    assert_eq!((&result["outcome"], &result["reached"]["points"]), (&json!("ok"), &json!({})));
}

#[test]
fn a_plan_has_no_point_that_its_drawn_settings_remove() {
    let (drawn, fixed) = (Project::new("params.draws = true"), Project::new(""));
    let plans = drawn.for_each_seed("explain").into_iter().zip(fixed.for_each_seed("explain"));
    let (plain, _): (Vec<String>, Vec<String>) =
        plans.filter(|(drawn, fixed)| drawn.contains("plain = true") && fixed.contains("buggify")).unzip();
    assert!(!plain.is_empty() && plain.iter().all(|plan| !plan.contains("buggify")), "{plain:?}");
}

#[test]
fn a_minimized_plan_keeps_only_the_point_that_it_needs() {
    let project = Project::new("params.loses = true");
    let (plans, pages) = (project.for_each_seed("explain"), project.for_each_seed("replay"));
    let seed = (0..60).find(|&seed| plans[seed].contains("hesitate at") && pages[seed].contains("VIOLATED"));
    let (seed, file) = (seed.unwrap().to_string(), project.path("plan.toml"));
    let page = project.text(&["replay", "cache/storm", "--seed", &seed, "--shrink", "--save", &file]);
    assert!(page.contains("n1  buggify: evict"), "{page}");
    let plan = fs::read_to_string(&file).unwrap();
    let line = plan.lines().find(|line| line.starts_with("buggify = ")).unwrap();
    assert!(line.contains("evict") && !line.contains("hesitate"), "{plan}");
    let replay_with = |other: &str| {
        fs::write(&file, plan.replace(line, other)).unwrap();
        project.call(&["replay", &file]).map(|(_, status)| status)
    };
    assert_eq!(replay_with(line), Ok(ExitStatus::Violated));
    assert_eq!(replay_with(""), Ok(ExitStatus::Ok));
    for (wrong, expected) in
        [("buggify = { evikt = 0.5 }", "did you mean `evict`"), ("buggify = { evict = 2 }", "plan.toml:")]
    {
        let error = replay_with(wrong).unwrap_err();
        assert!(error.contains(expected) && error.contains(wrong), "{error}");
    }
}

#[test]
fn the_story_of_a_panic_has_its_point_and_the_sweep_says_that_the_run_is_not_counted() {
    let project = Project::new("params = { panics = true, replaced = true }");
    let panics = &project.json("1")["violated"];
    let text = project.text(&["run", "cache/storm", "--no-shrink"]);
    assert!(
        text.contains(&format!("not counted in the runs that panicked or aborted: {panics}\n")),
        "{text}"
    );
    let seed = text.split("--seed ").nth(1).unwrap().split_whitespace().next().unwrap();
    let file = project.path("plan.toml");
    let text = project.text(&["replay", "cache/storm", "--seed", seed, "--shrink", "--save", &file]);
    assert!(text.contains("the cache is gone") && text.contains("n1  buggify: evict"), "{text}");
    // The panic does not need `replaced`, but the plan is invalid without it.
    assert_eq!(project.call(&["replay", &file]).map(|(_, status)| status), Ok(ExitStatus::Violated));
}

#[test]
fn the_overview_has_reach_checks_faults_and_a_link_to_each_failure() {
    for (lines, has_failures) in [("", false), ("params.loses = true", true)] {
        let project = Project::new(lines);
        let text = project.text(&["run", "cache/storm", "--no-shrink", "--html", &project.path("pages")]);
        assert!(text.contains("overview.html"), "{text}");
        let page = fs::read_to_string(project.path("pages/overview.html")).unwrap();
        for expected in ["dead code runs", "NEVER reached", "<td>linearizable</td>", "<td>clock-jump</td>"] {
            assert!(page.contains(expected), "{expected}");
        }
        assert!(!page.contains("<i>pigs") && !page.contains("<b>linear"), "text became markup");
        let links: std::collections::BTreeSet<&str> =
            page.split("href=\"./").skip(1).map(|rest| rest.split('"').next().unwrap()).collect();
        assert_eq!(links.len() + 1, fs::read_dir(project.path("pages")).unwrap().count());
        assert!(links.iter().all(|link| fs::exists(project.path(&format!("pages/{link}"))).unwrap()));
        assert_eq!(
            (links.is_empty(), page.contains("everything as expected")),
            (!has_failures, !has_failures)
        );
    }
}
