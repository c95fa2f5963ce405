//! The real machine is simulated or refused. Only files and listeners of the test itself are used.
#![cfg(all(target_os = "linux", target_env = "gnu", not(target_feature = "crt-static")))]
#![allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "they are under test")]

use std::collections::HashSet;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::time::{Duration, Instant, UNIX_EPOCH};

use stormglass_core::clock::EPOCH;
use stormglass_core::time::Skew;
use stormglass_plan::engine::Run;
use stormglass_plan::fault::{ClockJump, Fault, Target};
use stormglass_plan::scenario::TimedFault;
use stormglass_turmoil::prelude::*;
use tokio::time::sleep;

use crate::script::{lines, run, run_allowing, scenario};
use crate::{crash_at, ms, summaries};

#[track_caller]
fn assert_refused(run: &Run<KvOp, KvRet>, action: &str) {
    let (summaries, expected) = (summaries(run), format!("n1 tried to leave the simulation: it {action}"));
    assert!(matches!(&summaries[..], [only] if only.contains(&expected)), "{summaries:?}");
}

#[test]
fn a_key_that_expires_too_early_by_std_is_noticed_unless_clocks_are_real() {
    let mut scenario = scenario();
    scenario.phases.chaos = ms(100_000);
    let cache = async |_| {
        let stored = Instant::now();
        sleep(Duration::from_secs(100)).await;
        assert!(stored.elapsed() < Duration::from_secs(99), "the key has expired");
        Ok(vec!["found".to_owned()])
    };
    assert_eq!(summaries(&run(&scenario, 1, cache).1), ["n1 panicked: the key has expired"]);
    assert_eq!(run_allowing(Some(Real::Clocks), &scenario, 1, cache).0, ["found"]);
}

#[test]
fn std_and_tokio_show_the_same_instant_also_after_a_restart() {
    let boots = lines(&scenario().fault(crash_at(500, Target::All)), async |_| {
        for micros in [0, 1, 1_000, 2_500, 70_000] {
            assert_eq!(Instant::now(), tokio::time::Instant::now().into_std());
            let task = tokio::spawn(async move {
                tokio::time::sleep_until((Instant::now() + Duration::from_micros(micros)).into()).await;
                assert_eq!(Instant::now(), tokio::time::Instant::now().into_std());
            });
            task.await?;
        }
        Ok(vec![String::new()])
    });
    assert_eq!(boots.len(), 2);
}

#[test]
fn system_time_jumps_with_the_clock_of_its_host() {
    let jump = Fault::ClockJump(ClockJump { target: Target::One, by: Skew::ahead(ms(2_000)) });
    let mut times = lines(&scenario().nodes(2).fault(TimedFault::at(ms(500)).inject(jump)), async |_| {
        sleep(Duration::from_secs(1)).await;
        Ok(vec![format!("{:?}", UNIX_EPOCH.elapsed()? - Duration::from_nanos(EPOCH.as_nanos()))])
    });
    times.sort();
    assert_eq!(times, ["1s", "3s"]);
}

#[test]
fn the_order_of_a_hash_set_follows_the_seed_unless_randomness_is_real() {
    let list = async |_| Ok(vec![format!("{:?}", (0..64).collect::<HashSet<u8>>())]);
    let order = |real, seed| run_allowing(real, &scenario(), seed, list).0;
    assert_eq!(order(None, 1), order(None, 1));
    assert_ne!(order(None, 1), order(None, 2));
    assert_ne!(order(Some(Real::Randomness), 1), order(Some(Real::Randomness), 1));
}

/// Writes a real file when it is dropped, and ignores an error.
struct Saver(PathBuf);

impl Drop for Saver {
    fn drop(&mut self) {
        drop(std::fs::write(&self.0, "state"));
    }
}

#[test]
fn a_real_file_is_refused_unless_allowed_also_when_the_host_stops() {
    for wait in [1, 1_000].map(Duration::from_secs) {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("state");
        let path = file.clone();
        let save = move |_| {
            let saver = Saver(path.clone());
            async move {
                sleep(wait).await;
                drop(saver);
                Ok(Vec::new())
            }
        };
        assert_refused(&run(&scenario(), 1, save.clone()).1, "writes");
        assert!(!file.exists());
        assert_eq!(run_allowing(Some(Real::Files), &scenario(), 1, save).1.verdicts, []);
        assert!(file.exists());
    }
}

#[test]
fn a_real_connection_is_refused_before_it_is_made_unless_allowed() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let with_std = move |_| async move { Ok(std::net::TcpStream::connect(address).map(|_| Vec::new())?) };
    let with_tokio = move |_| async move {
        Ok(tokio::net::TcpStream::connect(address).await.map(|_| Vec::new()).unwrap())
    };
    for (_, run) in [run(&scenario(), 1, with_std), run(&scenario(), 1, with_tokio)] {
        assert_refused(&run, &format!("connects to the real address {address}"));
    }
    listener.set_nonblocking(true).unwrap();
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    assert_eq!(run_allowing(Some(Real::Network), &scenario(), 1, with_std).1.verdicts, []);
    listener.set_nonblocking(false).unwrap();
    listener.accept().unwrap();
}

#[test]
fn a_refused_thread_points_to_the_replacements_and_can_be_allowed() {
    let compute = async |_| Ok(std::thread::spawn(|| vec!["done".to_owned()]).join().unwrap());
    let refused = run(&scenario(), 1, compute).1;
    assert!(refused.verdicts[0].violation().unwrap().evidence.concat().contains("stormglass_turmoil::fs"));
    assert_eq!(run_allowing(Some(Real::Threads), &scenario(), 1, compute).0, ["done"]);
}
