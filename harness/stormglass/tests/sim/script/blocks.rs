//! Blocks in which the search tries each fault at each point.

use stormglass::Journal;

use super::{ms, scripted};
use crate::{Context, Sim};

/// Stores each number but 0, and answers with their count.
fn sim(syncs_first: bool, has_block: bool) -> Sim {
    let node = async move |cx: Context| {
        let Ok((mut journal, numbers)) = Journal::<u64>::open(&cx, "numbers").await else { return };
        let mut count = numbers.len() as u64;
        loop {
            let (from, number) = cx.recv().await;
            count += u64::from(number > 0);
            if number > 0 && syncs_first {
                journal.append(&number).await;
            }
            cx.reply(from, count);
            if number > 0 && !syncs_first {
                journal.append(&number).await;
            }
        }
    };
    let mut sim = scripted(1, node, async move |t| {
        let (node, block) = (t.nodes()[0], has_block.then(|| t.each_fault()));
        t.call(node, 7).await;
        t.sleep(ms(100)).await;
        block.into_iter().for_each(|block| block.end());
        assert!(t.call(node, 0).await > 0, "the number is lost");
    });
    sim.faults(stormglass::plan::nemesis::Profile::Process);
    sim
}

#[test]
fn a_block_finds_an_answer_before_its_sync() {
    sim(true, true).run();
    sim(false, false).run();
    let failure = crate::failure(sim(false, true));
    assert!(failure.contains("the number is lost") && failure.contains("fault crash"), "{failure}");
}

#[test]
fn a_block_that_begins_as_another_one_ends_gets_its_own_faults() {
    let node = async |cx: Context| {
        let mut count = 0;
        loop {
            let (from, number) = cx.recv().await;
            count += number;
            cx.reply(from, count);
        }
    };
    let mut sim = scripted(1, node, async |t| {
        let (node, first) = (t.nodes()[0], t.each_fault());
        t.call(node, 0).await;
        first.end();
        let second = t.each_fault();
        t.call(node, 1).await;
        second.end();
        assert!(t.call(node, 0).await <= 1, "it has counted twice");
    });
    sim.faults(stormglass::plan::nemesis::Profile::Network);
    let failure = crate::failure(sim);
    assert!(failure.contains("it has counted twice"), "{failure}");
}
