//! An executable whose simulations visit their hosts.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, reason = "this is a test")]

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use stormglass_hosts::Hosts;
use stormglass_hosts::hosts::{fast_calls, visits};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

fast_calls!();

/// The script expects the numbers up to 2,000 from a server.
fn counting(mut next: impl FnMut() -> u64 + 'static) -> Hosts {
    let mut sim = Hosts::new();
    sim.host("server", async move || {
        let (mut stream, _) = TcpListener::bind("0.0.0.0:7000").await?.accept().await?;
        while stream.read_u8().await.is_ok() {
            stream.write_u64(next()).await?;
        }
        std::future::pending().await
    });
    sim.script(async |_| {
        let mut stream = TcpStream::connect("server:7000").await?;
        for number in 0..2_000 {
            stream.write_u8(0).await?;
            assert_eq!(stream.read_u64().await?, number);
        }
        Ok(())
    });
    sim.scenario(|it| it.seeds(1));
    sim
}

fn has_simulation_mapped(process: &std::path::Path) -> bool {
    let own = format!("PPid:\t{}\n", std::process::id());
    let has =
        |file, text: &str| std::fs::read_to_string(process.join(file)).is_ok_and(|it| it.contains(text));
    has("status", &own) && has("maps", "stormglass-supervisor")
}

#[test]
fn busy_hosts_get_visits() {
    static VISITED: AtomicU64 = AtomicU64::new(0);
    let mut numbers = 0..;
    let mut sim = counting(move || {
        let number = numbers.next().unwrap();
        (number == 1_999).then(|| stormglass_hosts::hosts::emit(number));
        number
    });
    sim.monitor("visited", |_: &str, _: &u64| {
        let processes = std::fs::read_dir("/proc").unwrap().flatten();
        VISITED.fetch_add(processes.filter(|it| has_simulation_mapped(&it.path())).count() as u64, SeqCst);
    });
    sim.run();
    assert_eq!(VISITED.load(SeqCst) > 0, visits::obstacle().is_none());
}

#[test]
fn a_leaked_box_is_still_found_after_an_earlier_simulation() {
    let mut numbers = 0..;
    counting(move || numbers.next().unwrap()).run();
    let count: &AtomicU64 = Box::leak(Box::default());
    let sim = counting(move || count.fetch_add(1, SeqCst));
    let panic = catch_unwind(AssertUnwindSafe(|| sim.run())).expect_err("the test has passed");
    assert!(panic.downcast_ref::<String>().unwrap().contains("has leaked"));
}
