// From docs/guides/scripts.md.

#[test]
fn example() {
    use stormglass::prelude::*;

    async fn replica(cx: stormglass::sim::Context<u64>) {
        let (mut journal, numbers) = stormglass::Journal::<u64>::open(&cx, "log").await.unwrap();
        let numbers = cx.shown("numbers", numbers);
        let is_primary = cx.me() == cx.nodes()[0].into();
        cx.set_role(if is_primary { Role::LEADER } else { Role::FOLLOWER });
        loop {
            let (from, number) = cx.recv().await;
            if !numbers.borrow().contains(&number) {
                if is_primary {
                    cx.call(cx.nodes()[1], number).await;
                }
                journal.append(&number).await;
                numbers.borrow_mut().push(number);
            }
            cx.reply(from, number);
        }
    }

    let mut sim = stormglass::Sim::<u64>::new();
    sim.nodes(2, replica);
    sim.script(async |t| {
        let (primary, backup) = (t.role(Role::LEADER).await, t.role(Role::FOLLOWER).await);
        let numbers = |node| t.state::<Vec<u64>>(node, "numbers");

        // Without its backup, the primary must not answer.
        let cut = t.isolate(primary);
        assert!(t.timeout(Duration::from_secs(1), t.call(primary, 1)).await.is_err());
        cut.end();
        t.until(|| numbers(primary) == Some(vec![1])).await;

        // It survives the loss of an acknowledgement.
        let hold = t.hold(backup, primary);
        t.send(primary, 2);
        hold.next().await.discard();
        hold.end();
        t.recv().await;

        // The backup gets the number, whichever single fault hits this call.
        let block = t.each_fault();
        t.call(primary, 3).await;
        block.end();
        t.until(|| numbers(backup) == Some(vec![1, 2, 3])).await;

        // Random faults lose nothing.
        let storm = t.storm(Duration::from_secs(3));
        for number in 4..20 {
            t.call(primary, number).await;
            t.sleep(Duration::from_millis(100)).await;
        }
        storm.await;
        t.until(|| numbers(backup) == Some(Vec::from_iter(1..20))).await;
    });
    sim.run();
}
