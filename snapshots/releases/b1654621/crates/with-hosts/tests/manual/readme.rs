// From README.md.

#[test]
fn example() {
    use stormglass::hosts::{Role, emit, set_role};

    #[derive(Debug, serde::Serialize, serde::Deserialize)]
    struct Term(usize);

    let mut sim = stormglass::Hosts::new();
    sim.host("a", async || {
        let mut terms = std::fs::read_to_string("terms").unwrap_or_default();
        terms.push('x');
        std::fs::write("terms", &terms)?;
        set_role(Role::LEADER);
        emit(Term(terms.len()));
        std::future::pending().await
    });
    let mut last = 0;
    sim.monitor("terms-grow", move |_host, &Term(term)| assert!(std::mem::replace(&mut last, term) < term));
    sim.script(async |t| {
        let leader = t.role(Role::LEADER).await;
        t.kill(&leader).end(); // `power_off` would lose the file, which is never synced
        let (_, Term(term)) = t.event().await;
        assert_eq!(term, 2);
        Ok(())
    });
    sim.scenario(|it| it.seeds(2));
    sim.run();
}
