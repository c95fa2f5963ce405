//! Tasks race as they do on the runtime of production. Each of these bugs passes on a runtime with one thread.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};

use stormglass::hosts::{Result, Runtime, emit};
use stormglass::{Hosts, Profile};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::time::{sleep, timeout};

use crate::support::{SECOND, fails, short, stormglass};

/// Gives each connection a task, which answers each request.
async fn serve<S: Default + Send + Sync + 'static, F: Future<Output = ()> + Send + 'static>(
    handle: fn(Arc<S>) -> F,
) -> Result {
    let (listener, state) = (TcpListener::bind("0.0.0.0:7000").await?, Arc::new(S::default()));
    loop {
        let (mut stream, state) = (listener.accept().await?.0, state.clone());
        tokio::spawn(async move {
            while stream.read_u8().await.is_ok() {
                handle(state.clone()).await;
                _ = stream.write_u8(1).await;
            }
        });
    }
}

/// Its clients keep their connections, and no fault happens.
fn with_clients<S: Default + Send + Sync + 'static, F: Future<Output = ()> + Send + 'static>(
    count: usize,
    handle: fn(Arc<S>) -> F,
) -> Hosts {
    let mut sim = Hosts::new();
    sim.host("server", async move || serve(handle).await);
    for _ in 0..count {
        let mut kept = None;
        sim.client(async move |_| {
            let mut stream = match kept.take() {
                Some(stream) => stream,
                None => TcpStream::connect("server:7000").await?,
            };
            stream.write_u8(1).await?;
            timeout(SECOND, stream.read_u8()).await??;
            kept = Some(stream);
            Ok(())
        });
    }
    sim.faults(Profile::Calm);
    sim.recovers_within(SECOND * 2);
    sim.scenario(short(32));
    sim
}

async fn order_of_tasks(_: Arc<()>) {
    let (sender, mut receiver) = mpsc::unbounded_channel();
    tokio::spawn(async move {
        for number in 0..2 {
            let sender = sender.clone();
            tokio::spawn(async move { _ = sender.send(number) });
        }
    });
    assert_eq!(receiver.recv().await, Some(0));
}

/// A notification between the test of the flag and the wait is lost.
async fn lost_wake_up(_: Arc<()>) {
    let shared = Arc::new((AtomicBool::new(false), Notify::new()));
    let other = shared.clone();
    tokio::spawn(async move {
        other.0.store(true, SeqCst);
        other.1.notify_waiters();
    });
    if !shared.0.load(SeqCst) {
        timeout(SECOND / 2, shared.1.notified()).await.expect("the notification is lost");
    }
}

/// The answer can come before its request is registered.
async fn late_registration(_: Arc<()>) {
    let pending = Arc::new(Mutex::new(BTreeMap::<u64, oneshot::Sender<()>>::new()));
    let ((request, asked), (sender, answer), known) =
        (oneshot::channel(), oneshot::channel(), pending.clone());
    tokio::spawn(async move {
        let id = asked.await.unwrap();
        _ = known.lock().unwrap().remove(&id).expect("an answer has no request").send(());
    });
    _ = request.send(7);
    _ = pending.lock().map(|mut pending| pending.insert(7, sender));
    _ = timeout(SECOND / 2, answer).await;
}

async fn lost_update(counts: Arc<(Mutex<u64>, AtomicU64)>) {
    let old = *counts.0.lock().unwrap();
    let mut count = counts.0.lock().unwrap();
    *count = old + 1;
    assert_eq!(counts.1.fetch_add(1, SeqCst), old, "an update is lost");
}

async fn locked_update(counts: Arc<(Mutex<u64>, AtomicU64)>) {
    let mut count = counts.0.lock().unwrap();
    assert_eq!(counts.1.fetch_add(1, SeqCst), *count);
    *count += 1;
}

#[test]
fn tasks_do_not_start_in_the_order_of_their_spawns() {
    fails(with_clients(1, order_of_tasks), &["VIOLATED", "of `order_of_tasks` runs", "Some(1)"]);
}

#[test]
fn a_test_can_fix_its_runtime() {
    let mut sim = with_clients(1, order_of_tasks);
    sim.runtime(Runtime::CurrentThread);
    sim.scenario(|it| it.seeds(1));
    sim.run();
}

#[test]
fn a_story_names_the_two_tasks_that_raced() {
    let story = [
        "task 1 of `serve`",
        "is preempted for",
        "in `late_registration`",
        "task 2 of `late_registration`",
        "overtakes it",
    ];
    fails(with_clients(1, late_registration), &story);
}

#[test]
fn a_notification_is_lost_without_an_await() {
    let mut sim = with_clients(1, lost_wake_up);
    sim.expect_violation("no-panics");
    sim.run();
}

#[test]
fn the_requests_of_two_clients_race() {
    let mut sim = with_clients(2, lost_update);
    sim.expect_violation("no-panics");
    sim.run();
}

#[test]
fn code_that_holds_its_lock_passes() {
    let mut sim = with_clients(2, locked_update);
    sim.scenario(|it| it.seeds(2));
    sim.run();
}

#[test]
fn tasks_also_race_at_a_start_under_a_script() {
    let mut sim = Hosts::new();
    sim.host("server", async || {
        let (count, mut tasks) = (Arc::new(AtomicU64::new(0)), tokio::task::JoinSet::new());
        for count in [count.clone(), count.clone()] {
            tasks.spawn(async move { count.store(count.load(SeqCst) + 1, SeqCst) });
        }
        tasks.join_all().await;
        assert_eq!(count.load(SeqCst), 2);
        std::future::pending().await
    });
    sim.script(async |_| Ok(()));
    sim.expect_violation("no-panics");
    sim.run();
}

#[test]
fn seeds_draw_the_workers_and_all_can_block() {
    let (mut sim, seen) = (Hosts::new(), Arc::new(Mutex::new(BTreeMap::new())));
    sim.host("server", async || {
        let blocked = tokio::spawn(async { tokio::task::block_in_place(|| 1) }).await?;
        let local = tokio::task::spawn_local(async { 1 }).await?;
        assert_eq!(
            tokio::task::block_in_place(|| blocked) + tokio::task::spawn_blocking(move || local).await?,
            2
        );
        emit(Handle::current().metrics().num_workers());
        std::future::pending().await
    });
    let counts = seen.clone();
    sim.monitor("workers", move |_, &count: &usize| _ = counts.lock().unwrap().insert(count, ()));
    sim.script(async |_| {
        sleep(SECOND).await;
        Ok(())
    });
    sim.scenario(|it| it.seeds(8));
    sim.run();
    assert!(seen.lock().unwrap().len() > 2, "{seen:?}");
}
