//! A fault can be limited to one variant of the user's own messages.

use stormglass::plan::fault::{Fault, Only};
use stormglass::plan::scenario::TimedFault;
use stormglass::prelude::*;

use crate::assert_contains;

#[derive(Clone, Debug)]
enum Message {
    Read,
    Write,
    Done,
}

#[test]
fn only_the_named_variant_is_lost() {
    let mut sim = stormglass::Sim::<Message>::new();
    let server = sim.node(async |cx| {
        loop {
            let (from, _) = cx.recv().await;
            cx.reply(from, Message::Done);
        }
    });
    sim.client(async move |cx, _| {
        let patience = Duration::from_millis(100);
        assert!(cx.timeout(patience, cx.call(server, Message::Read)).await.is_ok(), "a read is lost");
        assert!(cx.timeout(patience, cx.call(server, Message::Write)).await.is_ok(), "a write is lost");
    });
    sim.scenario(|mut it| {
        it.nemesis = None;
        let writes = Only::message("Write", Fault::loss(Ratio::from_percent(100)));
        it.seeds(1).fault(TimedFault::at(Duration::from_secs(2)).inject(writes))
    });
    let panic = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| sim.run())).unwrap_err();
    assert_contains(stormglass_threads::panics::message(&*panic), &["VIOLATED", "a write is lost"]);
}
