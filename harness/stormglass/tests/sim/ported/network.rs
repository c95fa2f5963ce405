//! Tests of messages and restarts.

use stormglass::prelude::{NodeId, Time};

use super::Message::{Ping, Pong};
use super::{Context, SECOND, Script, ms, random_span, with_seeds};

/// Answers the next ping, and returns its number.
async fn answer(cx: &Context) -> u64 {
    let (from, Ping(number)) = cx.recv().await else { panic!("expected a ping") };
    cx.reply(from, Pong(number));
    number
}

async fn serve(cx: Context) {
    loop {
        answer(&cx).await;
    }
}

fn any_node(cx: &Context) -> NodeId {
    cx.rng(|rng| *rng.pick(cx.nodes()).unwrap())
}

/// After turmoil's `ping_pong`.
#[test]
fn a_ping_is_answered() {
    let mut sim = with_seeds(3);
    let server = sim.node(serve);
    sim.script(async move |t| {
        t.send(server, Ping(1));
        assert_eq!(t.recv().await.1, Pong(1));
    });
    sim.run();
}

/// After turmoil's `hold_and_release`.
#[test]
fn a_held_ping_is_answered_after_its_release() {
    let mut sim = with_seeds(3);
    let server = sim.node(serve);
    sim.script(async move |t| {
        let hold = t.hold(t.me(), server);
        t.send(server, Ping(1));
        assert!(t.timeout(SECOND, t.recv()).await.is_err());
        hold.end();
        assert_eq!(t.recv().await.1, Pong(1));
    });
    sim.run();
}

/// After turmoil's `network_partition`.
#[test]
fn no_ping_crosses_a_cut() {
    let mut sim = with_seeds(3);
    let server = sim.node(serve);
    sim.script(async move |t| {
        t.cut(t.me(), server);
        t.send(server, Ping(1));
        assert!(t.timeout(SECOND, t.recv()).await.is_err());
    });
    sim.run();
}

/// After turmoil's `bounce`.
#[test]
fn a_restart_resets_a_count() {
    let mut sim = with_seeds(3);
    let server = sim.node(async |cx| {
        let count = cx.shown("count", 0_u64);
        loop {
            answer(&cx).await;
            *count.borrow_mut() += 1;
        }
    });
    sim.script(async move |t| {
        for number in 0..3 {
            assert_eq!(t.call(server, Ping(number)).await, Pong(number));
            assert_eq!(t.state(server, "count"), Some(1_u64));
            t.kill(server).end();
        }
    });
    sim.run();
}

/// After turmoil's `manual_message_delivery`.
#[test]
fn a_message_arrives_when_the_script_delivers_it() {
    let mut sim = with_seeds(3);
    let server = sim.node(async |cx| {
        let _received = cx.shown("received", answer(&cx).await);
        std::future::pending::<()>().await;
    });
    sim.script(async move |t| {
        let hold = t.hold(t.me(), server);
        t.send(server, Ping(7));
        t.sleep(SECOND).await;
        assert_eq!(t.state::<u64>(server, "received"), None);
        hold.held().await.into_iter().for_each(|message| message.release());
        t.sleep(ms(1)).await;
        assert_eq!(t.state(server, "received"), Some(7_u64));
    });
    sim.run();
}

/// After turmoil's example `cluster`.
#[test]
fn clients_retry_while_most_servers_die() {
    let mut sim = with_seeds(1);
    sim.nodes(50, serve);
    (0..50).for_each(|_| sim.client(client_with_retries()));
    sim.script(async |t| kill_servers(&t, 40, Time::ZERO + ms(10_000)).await);
    sim.run();
}

/// Stays with one server until it fails to answer, and then tries others with growing pauses.
fn client_with_retries() -> impl AsyncFnMut(Context, u64) + Clone + Send + Sync {
    let mut server = None;
    async move |cx: Context, round| {
        for failures in 1.. {
            let node = *server.get_or_insert_with(|| any_node(&cx));
            if let Ok(reply) = cx.timeout(SECOND, cx.call(node, Ping(round))).await {
                return assert_eq!(reply, Pong(round));
            }
            server = None;
            cx.sleep(random_span(&cx, ms(50 << failures.min(6)))).await;
        }
    }
}

async fn kill_servers(t: &Script, count: u64, end: Time) {
    for _ in 0..count {
        t.sleep(random_span(t, ms(end.since(Time::ZERO).as_millis() / count))).await;
        t.kill(any_node(t));
    }
    t.sleep_until(end).await;
}

/// After madsim's `client_crash`. The client is a node, because a script kills only nodes. Numbered messages take the place of a stream.
#[test]
fn a_server_outlasts_the_restarts_of_its_client() {
    let mut sim = with_seeds(3);
    let server = sim.node(serve);
    let client = sim.node(async move |cx| {
        loop {
            let (first, own) = (cx.rng(|rng| rng.below(1 << 60)), cx.clone());
            let stream = first..first + 3;
            cx.spawn(async move {
                for number in first..first + 3 {
                    own.send(server, Ping(number));
                    own.sleep(SECOND).await;
                }
            });
            cx.sleep(SECOND).await;
            assert_eq!(cx.timeout(SECOND, cx.call(server, Ping(0))).await, Ok(Pong(0)));
            // Replies to a former life of this node can still arrive.
            let is_ours = |reply: &_| matches!(reply, Pong(number) if stream.contains(number));
            for number in stream.clone() {
                let mut reply = cx.recv().await.1;
                while !is_ours(&reply) {
                    reply = cx.recv().await.1;
                }
                assert_eq!(reply, Pong(number));
            }
        }
    });
    sim.script(async move |t| {
        for _ in 0..10 {
            t.sleep(random_span(&t, ms(5000))).await;
            t.kill(client).end();
        }
    });
    sim.run();
}
