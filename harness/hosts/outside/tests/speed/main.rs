//! The same echo servers as hosts and on turmoil. `SEEDS` and `PERIOD`, in milliseconds, choose the work.

use std::time::Duration;

stormglass::hosts::fast_calls!();

mod real {
    use tokio::net;
    include!("echo.rs");
}

mod simulated {
    use turmoil::net;
    include!("echo.rs");
}

fn variable(name: &str) -> u64 {
    std::env::var(name).unwrap().parse().unwrap()
}

#[test]
#[ignore = "`just bench-hosts` times it"]
fn hosts() {
    let mut sim = stormglass::Hosts::new();
    for name in ["a", "b", "c"] {
        sim.host(name, async || Ok(real::serve().await?));
    }
    sim.script(async |_| Ok(real::ask(variable("PERIOD")).await?));
    sim.scenario(|it| it.seeds(variable("SEEDS")));
    sim.run();
}

#[test]
#[ignore = "`just bench-hosts` times it"]
fn turmoil() {
    for seed in 0..variable("SEEDS") {
        let mut builder = turmoil::Builder::new();
        let mut sim = builder
            .rng_seed(seed)
            .simulation_duration(Duration::from_secs(31))
            .max_message_latency(Duration::from_millis(2))
            .build();
        for name in ["a", "b", "c"] {
            sim.host(name, || async { Ok(simulated::serve().await?) });
        }
        sim.client("user", async { Ok(simulated::ask(variable("PERIOD")).await?) });
        sim.run().unwrap();
    }
}
