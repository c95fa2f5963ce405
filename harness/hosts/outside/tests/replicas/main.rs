mod service;

#[test]
fn the_backup_has_every_acknowledged_write() {
    let mut sim = stormglass::Hosts::new();
    sim.host("primary", async || Ok(service::serve(Some("backup")).await?));
    sim.host("backup", async || Ok(service::serve(None).await?));
    let http = service::client();
    sim.client(async move |round| {
        http.put(format!("http://primary/{round}")).send().await?.error_for_status()?;
        let largest: u64 = http.get("http://backup").send().await?.text().await?.parse()?;
        assert!(largest >= round, "the backup has {largest}, so the write of {round} is lost");
        Ok(())
    });
    // The service keeps its numbers in memory, and does not promise to survive a crash.
    sim.faults(stormglass::plan::nemesis::Profile::Network);
    sim.run();
}
