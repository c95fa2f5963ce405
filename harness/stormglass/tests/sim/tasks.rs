//! Futures work as in any executor.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;

use futures_channel::{mpsc, oneshot};
use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt, future};
use stormglass::Journal;
use stormglass::async_nodes::{blocking, race};
use stormglass::prelude::Duration;

use crate::script::{Script, ms, scripted};
use crate::{Context, Sim, add_one, assert_contains, failure};

/// Two ways on the good network.
const ROUND_TRIP: Duration = ms(20);

async fn is_answered_at_once(t: Script) {
    for number in 0..5 {
        assert_eq!(t.timeout(ROUND_TRIP + ms(20), t.call(t.nodes()[0], number)).await, Ok(number + 1));
    }
}

#[test]
fn a_quorum_of_unordered_calls_survives_a_storm() {
    let mut sim = Sim::new();
    sim.nodes(3, add_one);
    sim.client(async |cx, round| {
        let calls: FuturesUnordered<_> = cx.nodes().iter().map(|&node| cx.call(node, round)).collect();
        assert_eq!(calls.take(2).collect::<Vec<_>>().await, [round + 1; 2]);
    });
    sim.scenario(|it| it.seeds(10));
    sim.run();
}

#[test]
fn any_number_of_joined_calls_takes_one_round_trip() {
    let script = async |t: Script| {
        for count in [30, 31, 1000] {
            let calls = future::join_all((0..count).map(|number| t.call(t.nodes()[0], number)));
            assert_eq!(t.timeout(ROUND_TRIP, calls).await, Ok(Vec::from_iter(1..=count)));
        }
    };
    scripted(1, add_one, script).run();
}

#[test]
fn a_channel_wakes_its_receiver_in_the_same_step() {
    let node = async |cx: Context| {
        let (queue, mut jobs) = mpsc::unbounded::<(_, u64)>();
        let worker = async {
            while let Some((from, number)) = jobs.next().await {
                cx.reply(from, number + 1);
            }
        };
        race(worker, async {
            loop {
                queue.unbounded_send(cx.recv().await).unwrap();
            }
        })
        .await;
    };
    scripted(1, node, is_answered_at_once).run();
}

#[test]
fn loops_that_only_yield_starve_nothing() {
    let sleeps = async |cx: Context| {
        _ = race(
            async {
                loop {
                    cx.sleep(Duration::ZERO).await;
                }
            },
            add_one(cx.clone()),
        )
        .await;
    };
    scripted(1, sleeps, is_answered_at_once).run();
    let spins = async |cx: Context| {
        cx.spawn(poll_fn(|cx| {
            cx.waker().wake_by_ref();
            Poll::<()>::Pending
        }));
        add_one(cx).await;
    };
    scripted(1, spins, is_answered_at_once).run();
}

#[test]
fn tasks_receive_sync_and_block() {
    let node = async |cx: Context| {
        let own = cx.clone();
        let server = cx.spawn(async move {
            let (mut journal, _) = Journal::<u64>::open(&own, "log").await.unwrap();
            loop {
                let (from, number) = own.recv().await;
                journal.append(&number).await;
                let (sender, receiver) = oneshot::channel();
                own.spawn(async move { sender.send(number + 1) });
                own.reply(from, blocking(&own, |io| io.wait(receiver)).await.unwrap().unwrap());
            }
        });
        server.await;
    };
    scripted(1, node, is_answered_at_once).run();
}

#[test]
fn tasks_take_turns_in_order_and_can_be_aborted() {
    let script = async |t: Script| {
        let (order, began) = (Rc::new(RefCell::new(String::new())), t.elapsed());
        let [first, aborted, last] = ['a', 'b', 'c'].map(|name| {
            let (own, order) = (t.clone(), order.clone());
            t.spawn(async move {
                order.borrow_mut().push(name);
                own.sleep(Duration::ZERO).await;
                order.borrow_mut().push(name);
                name
            })
        });
        aborted.abort();
        assert_eq!((last.await, first.await, t.elapsed()), ('c', 'a', began));
        assert_eq!((&order.borrow()[..], Rc::strong_count(&order)), ("acac", 1));
    };
    scripted(1, add_one, script).run();
}

#[test]
fn a_sleep_that_is_no_longer_polled_stops_no_clock() {
    let script = async |t: Script| {
        let unfinished = future::select(t.sleep(ms(1)), t.sleep(ms(2))).await;
        t.sleep(ms(9)).await;
        assert_eq!(t.elapsed().as_nanos(), 10_000_000);
        drop(unfinished);
    };
    scripted(1, add_one, script).run();
}

#[test]
fn tasks_end_with_a_crash_and_their_panics_count() {
    let node = async |cx: Context| {
        let (own, asked) = (cx.clone(), Rc::new(Cell::new(false)));
        let seen = asked.clone();
        cx.spawn(async move {
            own.sleep(ms(100)).await;
            assert!(!seen.get(), "the task has run");
        });
        cx.recv().await;
        asked.set(true);
        add_one(cx).await;
    };
    let script = |kills: bool| {
        async move |t: Script| {
            t.send(t.nodes()[0], 0);
            t.sleep(ms(50)).await;
            if kills {
                t.kill(t.nodes()).end();
            }
            t.sleep(ms(200)).await;
        }
    };
    scripted(1, node, script(true)).run();
    assert_contains(&failure(scripted(1, node, script(false))), &["VIOLATED", "the task has run"]);
}
