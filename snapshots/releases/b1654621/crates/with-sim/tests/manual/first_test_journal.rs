// From docs/guides/first-test.md.

#[test]
fn grow() {
    #[derive(Debug)]
    struct Issued(u64);

    let mut sim = stormglass::Sim::<u64>::new();
    let server = sim.node(async |cx| {
        let (mut journal, tickets) = stormglass::Journal::<u64>::open(&cx, "tickets").await.unwrap();
        for ticket in tickets.last().map_or(1, |last| last + 1).. {
            let (from, _) = cx.recv().await;
            journal.append(&ticket).await;
            cx.emit(Issued(ticket));
            cx.reply(from, ticket);
        }
    });
    sim.client(async move |cx, _round| _ = cx.call(server, 0).await);
    let mut issued = std::collections::BTreeSet::new();
    sim.monitor("issued-once", move |node, &Issued(ticket)| assert!(issued.insert(ticket), "{node} issued {ticket} again"));
    sim.run();
}
