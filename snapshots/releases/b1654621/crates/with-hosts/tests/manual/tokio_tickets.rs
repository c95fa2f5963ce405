// From docs/guides/tokio.md.

#[test]
fn example() {
    use std::time::Duration;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};

    let mut sim = stormglass::Hosts::new();
    sim.host("server", async || {
        let listener = TcpListener::bind("0.0.0.0:7000").await?;
        for ticket in 1.. {
            _ = listener.accept().await?.0.write_u64(ticket).await;
        }
        Ok(())
    });
    let mut last = 0;
    sim.client(async move |_round| {
        let ask = async { TcpStream::connect("server:7000").await?.read_u64().await };
        let ticket = tokio::time::timeout(Duration::from_secs(1), ask).await??;
        assert!(ticket > last, "ticket {ticket} came after {last}");
        last = ticket;
        Ok(())
    });
    // This server has a bug: a crash resets its counter. Leave this line out of your own tests.
    sim.expect_violation("no-panics");
    sim.run();
}
