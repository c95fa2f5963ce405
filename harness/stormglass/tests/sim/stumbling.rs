//! What new users try first works, or fails with a message that says what to change.

use serde::{Deserialize, Serialize};
use stormglass::Journal;
use stormglass::prelude::*;

use crate::{Sim, add_one, assert_contains, failure};

#[test]
fn a_journal_keeps_records_of_any_type_in_a_storm() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Ticket {
        number: u64,
        note: String,
    }
    let ticket = |number: u64| Ticket { number, note: "é".repeat(number as usize % 70) };
    let mut sim = Sim::new();
    let server = sim.node(async move |cx| {
        let (mut journal, records) = Journal::<Ticket>::open(&cx, "tickets").await.unwrap();
        assert_eq!(records, Vec::from_iter((1..=records.len() as u64).map(ticket)));
        for number in records.len() as u64 + 1..u64::MAX {
            let (from, _) = cx.recv().await;
            journal.append(&ticket(number)).await;
            cx.reply(from, number);
        }
    });
    let mut last = 0;
    sim.client(async move |cx, _| {
        let number = cx.call(server, 0).await;
        assert!(number > std::mem::replace(&mut last, number));
    });
    sim.scenario(|it| it.seeds(20));
    sim.run();
}

#[test]
fn times_can_be_subtracted() {
    let (second, at) = (Duration::from_secs(1), |seconds| Time::ZERO + Duration::from_secs(seconds));
    assert_eq!((at(3) - at(2), at(2) - at(3)), (second, Duration::ZERO));
    assert_eq!((at(3) - second, at(0) - second), (at(2), Time::ZERO));
}

#[test]
fn a_client_that_loops_is_told_that_its_function_is_one_round() {
    let mut sim = Sim::new();
    let server = sim.node(add_one);
    sim.client(async move |cx, round| {
        loop {
            cx.call(server, round).await;
            cx.sleep(Duration::from_millis(100)).await;
        }
    });
    assert_contains(&failure(sim), &["the function of c0 never returns", "remove its loop"]);
}

#[test]
fn a_client_that_sleeps_is_told_a_recovery_time_with_which_it_passes() {
    let sleeping = || {
        let mut sim = Sim::new();
        let server = sim.node(add_one);
        sim.client(async move |cx, round| {
            cx.call(server, round).await;
            cx.sleep(Duration::from_secs(3)).await;
        });
        sim.scenario(|it| it.seeds(20));
        sim
    };
    assert_contains(&failure(sleeping()), &["a round of c0 takes 3", "Duration::from_secs(16)"]);
    let mut sim = sleeping();
    sim.recovers_within(Duration::from_secs(16));
    sim.run();
}

#[test]
fn a_journal_is_refused_in_a_client_and_while_it_is_open() {
    let mut sim = Sim::new();
    sim.node(add_one);
    sim.client(async |cx, _| Journal::open(&cx, "log").await.unwrap().0.append(&1).await);
    assert_contains(&failure(sim), &["a client cannot sync a file"]);

    let mut sim = Sim::new();
    sim.node(async |cx| {
        drop(Journal::<u64>::open(&cx, "closed").await);
        let _open = (Journal::<u64>::open(&cx, "closed").await, Journal::<u64>::open(&cx, "log").await);
        drop(Journal::<u64>::open(&cx, "log").await);
    });
    assert_contains(&failure(sim), &["the journal `log` is open already"]);
}
