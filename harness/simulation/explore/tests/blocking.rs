//! Blocking code ends cleanly at a crash, and its mistakes are reported with the node and the virtual time.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::cell::{Cell, RefCell};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::mpsc::channel;
use std::thread;

use serde::{Deserialize, Serialize};
use stormglass_async::{AsyncContext, AsyncProcess, File, Io, blocking};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Case, Registry, SystemUnderTest, audited, traced, watchdog};
use stormglass_plan::engine::Tracing;
use stormglass_threads::{REFUSED, allow};

#[derive(Clone, Default, Serialize, Deserialize)]
struct Scripted {
    script: String,
}

impl System for Scripted {
    const NAME: &'static str = "scripted";
    const COPIES: bool = false;
    type Node = AsyncProcess<Scripted>;
    type Client = AsyncProcess<Scripted>;
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, id: NodeId, _cluster: &Cluster) -> Self::Node {
        let script = if id == NodeId(2) { &self.script } else { "sync" };
        if script == "spawn-early" {
            thread::spawn(|| ());
        }
        AsyncProcess::new((), |cx| node(cx, script.to_owned()))
    }
    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Self::Client {
        AsyncProcess::new((), async |cx| {
            loop {
                cx.next_operation().await;
                cx.complete(Outcome::Ok(KvRet::Written));
            }
        })
    }
}

thread_local! {
    static KEPT: RefCell<Option<File>> = const { RefCell::new(None) };
    static OPEN_ENGINES: Cell<u32> = const { Cell::new(0) };
}

/// Marks its file when it is closed, which a crash must prevent.
struct Engine(File);

impl Engine {
    fn open(io: &Io) -> Engine {
        let file = io.file("data").unwrap();
        assert!(file.is_empty().unwrap(), "a destructor reached the disk");
        OPEN_ENGINES.set(OPEN_ENGINES.get() + 1);
        Engine(file)
    }
}

impl Drop for Engine {
    fn drop(&mut self) {
        OPEN_ENGINES.set(OPEN_ENGINES.get() - 1);
        drop((self.0.write(0, b"closed"), self.0.sync()));
    }
}

async fn node(cx: AsyncContext<Scripted>, script: String) {
    let engine = blocking(&cx, |io| Engine::open(&io)).await;
    let first_boot = cx.elapsed() < Time::ZERO + Duration::from_secs(1);
    cx.sleep(Duration::from_secs(1)).await;
    match &*script {
        "outside" => drop(engine.0.len()),
        "spawn-async" => drop(thread::spawn(|| ())),
        "idle" => std::future::pending().await,
        "cancel" => {
            let code = blocking(&cx, move |io| run("sync", &io, &engine, first_boot));
            assert!(cx.timeout(Duration::from_millis(500), code).await.is_err());
        }
        _ => blocking(&cx, move |io| run(&script, &io, &engine, first_boot)).await.unwrap(),
    }
}

fn run(script: &str, io: &Io, Engine(file): &Engine, first_boot: bool) -> io::Result<()> {
    loop {
        match script {
            "unwrap" => file.sync().unwrap(),
            "retry" => while file.sync().is_err() {},
            "poll" => while !io.exists("ready")? {},
            "deadlock" => loop {
                thread::park();
            },
            "thread" => allow(|| thread::scope(|scope| scope.spawn(|| file.sync()).join().unwrap()))?,
            "allowed" => allow(|| thread::spawn(|| ()).join().unwrap()),
            "spawn" => drop(thread::spawn(|| ())),
            "try-spawn" => drop(thread::Builder::new().spawn(|| ())),
            "keep" if first_boot => KEPT.set(Some(file.clone())),
            "keep" => KEPT.take().unwrap().sync()?,
            "flush" => loop {
                file.cursor().sync_on_flush().flush()?;
            },
            "files" => use_files(io)?,
            _ => {}
        }
        file.sync()?;
    }
}

fn use_files(io: &Io) -> io::Result<()> {
    let (file, mut bytes) = (io.file("old")?, [9; 3]);
    file.write(1, &[1, 2, 3])?;
    file.set_len(3)?;
    io.rename("old", "new")?;
    io.file("new")?.read(0, &mut bytes)?;
    assert_eq!(bytes, [0, 1, 2]);
    assert_eq!(file.read(1, &mut bytes).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
    assert_eq!(io.remove("old").unwrap_err().kind(), io::ErrorKind::NotFound);
    assert_eq!(use_cursor(file.cursor())?, use_cursor(io::Cursor::new(bytes.to_vec()))?);
    io.remove("new")
}

fn use_cursor(mut cursor: impl Read + Write + Seek) -> io::Result<Vec<u8>> {
    let mut read = Vec::new();
    for to in [SeekFrom::End(2), SeekFrom::Current(-3), SeekFrom::Start(0)] {
        cursor.seek(to)?;
        cursor.read_to_end(&mut read)?;
        cursor.write_all(&[7, 8])?;
    }
    assert_eq!(cursor.seek(SeekFrom::End(-99)).unwrap_err().kind(), io::ErrorKind::InvalidInput);
    Ok(read)
}

const SCENARIO: &str = r#"
name = "scripted/SCRIPT"
about = "n2 begins its script a second after each start, while the others sync."
system = "scripted"
cluster = { nodes = 3, clients = 1, ids = "dense" }
workload.kv = { rate = 5 }
disk.sync = { constant = "70ms" }
fault = [{ at = "3s", lasts = "1s", inject.crash = { target = ["n2"], unsynced = "nothing" } }]
"#;

fn case(script: &str) -> Case {
    let scenario = stormglass_files::Source::new("a.toml", SCENARIO.replace("SCRIPT", script))
        .scenario(&["scripted"])
        .unwrap()
        .param("script", script);
    let registry = Registry::new().with(SystemUnderTest::<Scripted>::unjudged());
    registry.get("scripted").unwrap().case(&scenario).unwrap()
}

fn verdict(script: &str) -> Verdict {
    let report = audited(&case(script), Seed(1)).unwrap();
    assert_eq!(OPEN_ENGINES.get(), 0, "{script}: every engine is dropped");
    report.verdict
}

#[test]
fn abandoned_code_ends_without_reaching_the_disk() {
    for script in ["sync", "flush", "files", "unwrap", "retry", "idle", "cancel"] {
        assert_eq!(verdict(script), Verdict::Ok, "{script}");
    }
}

#[test]
fn mistakes_are_reported_with_node_and_time() {
    for (script, words, second) in [
        ("poll", "blocking code never returns", 1),
        ("thread", "a thread that was started inside the node", 1),
        ("outside", "a file was used outside `blocking`", 1),
        ("keep", "a file was used after the crash", 5),
    ] {
        let Verdict::Violated(violation) = verdict(script) else { panic!("{script} is not reported") };
        assert!(format!("{violation:?}").contains(words), "{violation:?}");
        assert_eq!(violation.subject.as_deref(), Some("n2"), "{script}");
        assert_eq!(violation.at, Some(Time::ZERO + Duration::from_secs(second)), "{script}");
    }
}

#[test]
fn an_allowed_thread_is_not_reported() {
    assert_eq!(verdict("allowed"), Verdict::Ok);
}

#[test]
#[cfg_attr(
    not(all(target_os = "linux", target_env = "gnu", not(target_feature = "crt-static"))),
    ignore = "needs Linux with a dynamically linked glibc"
)]
fn a_thread_is_reported_even_if_it_does_nothing() {
    for script in ["spawn", "try-spawn", "spawn-async"] {
        let Verdict::Violated(violation) = verdict(script) else { panic!("{script} is not reported") };
        assert!(violation.summary.contains(REFUSED), "{violation:?}");
        assert_eq!(violation.subject.as_deref(), Some("n2"), "{script}");
        assert_eq!(violation.at, Some(Time::ZERO + Duration::from_secs(1)), "{script}");
    }
    let early = verdict("spawn-early").to_string();
    assert!(early.contains(&format!("n2 at {}, in its constructor: {REFUSED}", Time::ZERO)), "{early}");
}

#[test]
fn the_trace_of_a_panic_ends_with_its_step() {
    let report = traced(&case("outside"), Seed(1), Tracing::On).unwrap();
    let last = report.trace.unwrap().records.pop().unwrap();
    assert_eq!((last.address, last.at), (Some(NodeId(2).into()), Time::ZERO + Duration::from_secs(1)));
}

#[test]
fn the_log_of_the_disk_shows_every_change() {
    let case = case("files").logging(&"disk".parse().unwrap());
    let records = traced(&case, Seed(1), Tracing::On).unwrap().trace.unwrap().records;
    let lines: Vec<_> =
        records.iter().filter_map(|record| record.text.strip_prefix("TRACE disk: ")).collect();
    let expected = [
        "create old",
        "write bytes 1..4 of a removed file",
        "set the length of a removed file to 3",
        "rename old to new",
    ];
    let (syncs, changes): (Vec<&str>, Vec<&str>) = lines.iter().partition(|line| line.contains("sync"));
    assert_eq!(changes[3..7], expected);
    assert!(syncs.contains(&"begin to sync data") && syncs.contains(&"the sync of data ends"), "{syncs:?}");
}

#[test]
fn the_watchdog_finds_the_node_and_time_of_a_deadlock() {
    let (sender, reports) = channel();
    watchdog::start(std::time::Duration::from_millis(200), move |late| drop(sender.send(late.to_string())));
    thread::spawn(|| verdict("deadlock"));
    let expected = format!("blocking code of n2 has not returned at {}", Time::ZERO + Duration::from_secs(1));
    // On a busy machine, the first reports can come before the deadlock.
    let mut reports = reports.iter().filter(|report| report.starts_with("scripted/deadlock")).take(12);
    assert!(reports.any(|report| report.contains(&expected)));
}
