// From docs/guides/first-test.md.

fn grow() {
    let mut sim = stormglass::Sim::<u64>::new();
    let server = sim.node(async |cx| {
        for ticket in 1.. {
            let (from, _) = cx.recv().await;
            cx.reply(from, ticket);
        }
    });
    let mut last = 0;
    sim.client(async move |cx, _round| {
        let ticket = cx.call(server, 0).await;
        assert!(ticket > last, "ticket {ticket} came after {last}");
        last = ticket;
    });
    sim.run();
}
