//! Tests of stores that recover from their disks.

use stormglass::Journal;
use stormglass::prelude::{Draws, NodeId};

use super::Message::{Ping, Pong, Store};
use super::{Context, SECOND, Script, Sim, ms, random_span, with_seeds};

/// The stream has this many events, and ten of them arrive in a second.
const EVENTS: u64 = 200;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Message {
    CreateView,
    DropView,
    Select,
    Insert(u64),
    Done,
    Sum(Option<u64>),
    Fetch { log: u64, from: usize },
    Changes { log: u64, from: usize, changes: Vec<u64> },
}

/// After RisingWave's `nexmark_recovery`.
#[test]
fn a_view_has_the_same_result_with_and_without_kills() {
    let (mut sim, view) = stream_cluster();
    sim.script(async move |t| {
        t.call(view, Store(Message::CreateView)).await;
        t.sleep(ms(30_000)).await;
        let expected = t.call(view, Store(Message::Select)).await;
        t.call(view, Store(Message::DropView)).await;
        t.sleep(ms(5000)).await;
        t.call(view, Store(Message::CreateView)).await;
        for _ in 0..5 {
            t.sleep(ms(2000)).await;
            restart_all(&t).await;
        }
        t.sleep(ms(60_000)).await;
        assert_eq!(t.call(view, Store(Message::Select)).await, expected);
    });
    sim.run();
}

/// After libSQL's `primary_regenerate_log_no_replica_restart`.
#[test]
fn a_replica_follows_a_primary_that_has_lost_its_log() {
    let mut sim = with_seeds(3);
    let primary = sim.node(primary);
    let replica = sim.node(async move |cx| replica(cx, primary).await);
    sim.script(async move |t| {
        let log = |node| t.state::<Vec<u64>>(node, "log");
        for _ in 0..50 {
            assert_eq!(t.call(primary, Store(Message::Insert(7))).await, Store(Message::Done));
        }
        let before = log(primary).unwrap();
        t.until(|| log(replica) == log(primary)).await;
        let down = t.kill(primary);
        t.change_disk(primary, |disk| disk.remove("log")).await;
        down.end();
        t.until(|| log(primary).is_some()).await;
        assert_ne!(log(primary).unwrap().len(), before.len());
        t.until(|| log(replica) == log(primary)).await;
    });
    sim.run();
}

/// A source, and the node that has a view of it.
fn stream_cluster() -> (Sim, NodeId) {
    let mut sim = with_seeds(2);
    let source = sim.node(stream);
    let view = sim.node(async move |cx| sum_of_stream(cx, source).await);
    (sim, view)
}

async fn restart_all(t: &Script) {
    let down = t.kill(t.nodes());
    t.sleep(random_span(t, SECOND)).await;
    down.end();
}

/// Answers with the event that has the given number.
async fn stream(cx: Context) {
    while let (from, Ping(number)) = cx.recv().await {
        cx.reply(from, Pong(number * number));
    }
}

/// Adds up the events of a stream. Its checkpoints have the number of events and their sum, or nothing after the view was dropped.
async fn sum_of_stream(cx: Context, source: NodeId) {
    let (mut checkpoints, saved) = Journal::<Option<(u64, u64)>>::open(&cx, "view").await.unwrap();
    let mut view = saved.last().copied().flatten();
    loop {
        cx.sleep(ms(100)).await;
        if let Some((count, sum)) = view.filter(|&(count, _)| count < EVENTS) {
            let Pong(event) = cx.call(source, Ping(count)).await else { panic!("expected an event") };
            view = Some((count + 1, sum + event));
            if count % 10 == 9 {
                checkpoints.append(&view).await;
            }
        }
        while let Some((from, Store(request))) = cx.try_recv() {
            if request != Message::Select {
                view = (request == Message::CreateView).then(|| view.unwrap_or_default());
                checkpoints.append(&view).await;
            }
            cx.reply(from, Store(Message::Sum(view.map(|(_, sum)| sum))));
        }
    }
}

/// Stores numbers, and logs the changes of their sum. The first record of a log is its id. A new log begins with the whole sum.
async fn primary(cx: Context) {
    let (mut table, rows) = Journal::<u64>::open(&cx, "table").await.unwrap();
    let (mut file, mut records) = Journal::<u64>::open(&cx, "log").await.unwrap();
    if records.is_empty() {
        records = vec![cx.rng(Draws::next), rows.iter().sum()];
        file.append(&records[0]).await;
        file.append(&records[1]).await;
    }
    let (id, changes) = (records.remove(0), cx.shown("log", records));
    while let (sender, Store(request)) = cx.recv().await {
        if let Message::Insert(row) = request {
            table.append(&row).await;
            file.append(&row).await;
            changes.borrow_mut().push(row);
            cx.reply(sender, Store(Message::Done));
        } else if let Message::Fetch { log, from } = request {
            let from = if log == id { from } else { 0 };
            cx.reply(
                sender,
                Store(Message::Changes { log: id, from, changes: changes.borrow()[from..].to_vec() }),
            );
        }
    }
}

async fn replica(cx: Context, primary: NodeId) {
    let (mut id, copy) = (0, cx.shown("log", Vec::<u64>::new()));
    loop {
        let fetch = Message::Fetch { log: id, from: copy.borrow().len() };
        if let Store(Message::Changes { log, from, changes }) = cx.call(primary, Store(fetch)).await {
            id = log;
            copy.borrow_mut().splice(from.., changes);
        }
        cx.sleep(ms(50)).await;
    }
}
