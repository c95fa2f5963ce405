// From docs/guides/first-test.md.

#[test]
fn ping() {
    let mut sim = stormglass::Sim::<u64>::new();
    let server = sim.node(async |cx| {
        loop {
            let (from, number) = cx.recv().await;
            cx.reply(from, number + 1);
        }
    });
    sim.client(async move |cx, round| assert_eq!(cx.call(server, round).await, round + 1));
    sim.run();
}
