//! The resolver against RFC 8767, and the ages of caches and connections against their closed forms.
#![allow(clippy::unwrap_used, reason = "tests")]

use stormglass_core::prelude::*;
use stormglass_core::random::{CausalId, Purpose};
use stormglass_dns::{
    Answer, Endpoint, Lifetimes, Name, Packet, Pool, Query, Record, Records, Reply, Resolver, Route, Version,
};

const NAME: Name = Name(1);

const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// The values that RFC 8767 recommends, with a shorter time for stale records.
const REAL: Lifetimes = Lifetimes {
    ttl: secs(300),
    negative_ttl: secs(5),
    failure_ttl: secs(30),
    serve_stale: secs(600),
    query_timeout: secs(1),
    connection_age: secs(60),
};

fn records(endpoint: u8) -> Answer {
    Answer::Records(Version(1), Records::NONE.with(Endpoint(endpoint), Record::primary(1)))
}

fn resolver(lifetimes: Lifetimes) -> Resolver {
    Resolver::new(lifetimes, vec![NodeId(1)])
}

/// The reply to a client at this second. If the resolver asks the name server, it answers at once with `answer` and `ttl`.
fn ask(resolver: &mut Resolver, second: u64, answer: Answer, ttl: Duration) -> Reply {
    let now = Time::ZERO + secs(second);
    let mut packets = resolver.on_query(ClientId(0).into(), Query { name: NAME, sent: now }, now);
    if let [(_, Packet::Forwarded(query))] = packets[..] {
        packets = resolver.on_reply(Reply { query, answer, ttl }, now);
    }
    let [(_, Packet::Reply(reply))] = packets[..] else { panic!("{packets:?}") };
    reply
}

fn ask_in_outage(resolver: &mut Resolver, second: u64) -> (Answer, Duration) {
    let reply = ask(resolver, second, Answer::ServerFailure, Duration::ZERO);
    (reply.answer, reply.ttl)
}

#[test]
fn stale_records_have_a_ttl_that_ends_with_serve_stale() {
    let mut resolver = resolver(REAL);
    ask(&mut resolver, 0, records(0), REAL.ttl);
    assert_eq!(ask_in_outage(&mut resolver, 400), (records(0), secs(30)));
    assert_eq!(ask_in_outage(&mut resolver, 890), (records(0), secs(10)));
    assert_eq!(ask_in_outage(&mut resolver, 900).0, Answer::ServerFailure);
}

#[test]
fn stale_records_have_a_ttl_even_if_failures_are_not_cached() {
    let mut resolver = resolver(Lifetimes { failure_ttl: Duration::ZERO, ..REAL });
    ask(&mut resolver, 0, records(0), REAL.ttl);
    assert_eq!(ask_in_outage(&mut resolver, 400), (records(0), REAL.query_timeout));
}

#[test]
fn records_with_a_ttl_of_zero_are_never_served_stale() {
    let mut resolver = resolver(REAL);
    assert_eq!(ask(&mut resolver, 0, records(0), Duration::ZERO).answer, records(0));
    assert_eq!(ask_in_outage(&mut resolver, 2).0, Answer::ServerFailure);
}

#[test]
fn a_late_denial_ends_the_use_of_stale_records() {
    let mut resolver = resolver(REAL);
    ask(&mut resolver, 0, records(0), REAL.ttl);
    let query = Query { name: NAME, sent: Time::ZERO + secs(400) };
    let _ = resolver.on_query(ClientId(0).into(), query, query.sent);
    let denial = Reply { query, answer: Answer::NoSuchName, ttl: REAL.negative_ttl };
    assert_eq!(resolver.on_reply(denial, query.sent + secs(10)), []);
    assert_eq!(ask_in_outage(&mut resolver, 420).0, Answer::ServerFailure);
}

/// A client sends a request each second, and the name moves at the second `moved`. Returns how long it keeps using the old endpoint.
fn seconds_to_follow(lifetimes: Lifetimes, age: Duration, moved: u64, old_one_fails: bool) -> u64 {
    let (mut resolver, mut pool) = (resolver(lifetimes), Pool::new(lifetimes, NAME, vec![NodeId(2)]));
    resolver.set_age(age);
    pool.set_age(age);
    let mut draws = Draws::new(CausalId::root(Seed(1), Purpose::Node), Purpose::Node);
    let follows = |&second: &u64| {
        let (now, has_moved) = (Time::ZERO + secs(second), second >= moved);
        if has_moved && old_one_fails {
            pool.failed();
        }
        if let Route::Ask(..) = pool.route(now, &mut draws) {
            pool.on_reply(ask(&mut resolver, second, records(has_moved.into()), lifetimes.ttl));
        }
        pool.route(now, &mut draws) == Route::Use(Endpoint(1))
    };
    (0..).find(follows).unwrap() - moved
}

/// The wait is uniform in the cycle of queries, which is the TTL rounded up to whole connections. If the old endpoint fails, only the
/// rest of the TTL counts.
#[test]
fn over_all_ages_the_time_to_follow_a_name_does_not_depend_on_when_it_moves() {
    for (ttl, connection_age, cycle) in [(300, 60, 300), (100, 60, 120), (20, 90, 90), (60, 0, 60)] {
        let lifetimes = Lifetimes { ttl: secs(ttl), connection_age: secs(connection_age), ..REAL };
        assert_eq!(lifetimes.refresh_cycle(), secs(cycle));
        for moved in [1, 45, 240, 270, 1_000] {
            for (fails, expected) in [(false, cycle / 2), (true, ttl * ttl / cycle / 2)] {
                let waits = (0..cycle).map(|age| seconds_to_follow(lifetimes, secs(age), moved, fails));
                let mean = waits.sum::<u64>() / cycle;
                assert!(mean.abs_diff(expected) <= 1, "{lifetimes:?}, at {moved}s, {fails}: {mean}s");
            }
        }
    }
}
