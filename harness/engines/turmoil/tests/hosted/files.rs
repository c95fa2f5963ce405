//! What crashes and disk faults do to `fs`.

use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use stormglass_core::random::Ratio;
use stormglass_plan::fault::{FailSync, Fault, FullDisk, ReadError, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::{Intensity, Nemesis};
use stormglass_plan::scenario::TimedFault;
use stormglass_turmoil::fs::{self, File};
use tokio::time::sleep;

use crate::ms;
use crate::script::{Output, lines, run, scenario};

/// Publishes a directory of two files. `synced` is what it syncs.
async fn save(number: u64, synced: &[&str]) -> io::Result<()> {
    fs::create_dir_all("saved").await?;
    fs::create_dir_all("new").await?;
    for name in ["new/a", "new/b"] {
        fs::write(name, number.to_string()).await?;
        if synced.contains(&"files") {
            File::open(name).await?.sync_all().await?;
        }
    }
    fs::rename("new", format!("saved/{number}")).await?;
    if synced.contains(&"directory") {
        File::open("saved").await?.sync_all().await?;
    }
    Ok(())
}

/// Fails if a directory is incomplete, or an acknowledged one is missing.
async fn saver(acknowledged: Arc<AtomicU64>, synced: &[&str]) -> Output {
    let mut number = acknowledged.load(Relaxed).max(1);
    loop {
        if number <= acknowledged.load(Relaxed) || fs::try_exists(format!("saved/{number}")).await? {
            for name in ["a", "b"] {
                if fs::read_to_string(format!("saved/{number}/{name}")).await? != number.to_string() {
                    return Err("wrong content".into());
                }
            }
            number += 1;
        } else if save(number, synced).await.is_ok() {
            acknowledged.store(number, Relaxed);
            sleep(Duration::from_millis(20)).await;
        }
    }
}

#[test]
fn only_a_saver_that_syncs_files_and_directory_passes_a_storm() {
    let faults = Some(vec![Kind::Crash, Kind::CrashInRecovery, Kind::FailSync, Kind::FullDisk]);
    let storm = scenario().nemesis(Nemesis { faults, intensity: Intensity::Heavy, ..Nemesis::default() });
    let failures = [&["files", "directory"][..], &["files"], &["directory"], &[]].map(|synced| {
        let fails = |&seed: &u64| {
            let acknowledged = Arc::<AtomicU64>::default();
            !run(&storm, seed, move |_| saver(acknowledged.clone(), synced)).1.verdicts.is_empty()
        };
        (0..20).filter(fails).count()
    });
    assert!(failures[0] == 0 && !failures[1..].contains(&0), "{failures:?}");
}

#[test]
fn disk_faults_are_errors_while_they_last() {
    let rate = Ratio::from_percent(100);
    for (fault, error) in [
        (Fault::FullDisk(FullDisk { target: Target::All }), "`a`: no space left on the disk"),
        (Fault::FailSync(FailSync { target: Target::All, rate }), "input/output error"),
        (Fault::ReadError(ReadError { target: Target::All, rate }), "`a`: input/output error"),
    ] {
        let scenario = scenario().fault(TimedFault::at(ms(500)).lasts(ms(1_000)).inject(fault));
        let results = lines(&scenario, async |_| {
            let mut results = Vec::new();
            for _ in 0..3 {
                let result = async {
                    fs::write("a", "ok").await?;
                    File::open("a").await?.sync_data().await?;
                    fs::read_to_string("a").await
                };
                results.push(result.await.unwrap_or_else(|error| error.to_string()));
                sleep(Duration::from_secs(1)).await;
            }
            Ok(results)
        });
        assert_eq!(results, ["ok", error, "ok"]);
    }
}

#[test]
fn each_server_and_client_has_its_own_disk() {
    let mut names = lines(&scenario().nodes(2).clients(1), async |host| {
        fs::write("name", host.to_string()).await?;
        File::open("name").await?.sync_all().await?;
        sleep(Duration::from_secs(1)).await;
        Ok(vec![fs::read_to_string("/name").await?])
    });
    names.sort();
    assert_eq!(names, ["c0", "n1", "n2"]);
}

#[test]
fn a_huge_file_is_refused() {
    let errors = lines(&scenario(), async |_| {
        Ok(vec![File::create("a").await?.set_len(1 << 40).await.unwrap_err().to_string()])
    });
    assert_eq!(errors, ["a simulated file has at most 268435456 bytes, not 1099511627776"]);
}

#[tokio::test]
async fn outside_a_simulation_files_and_sockets_are_errors() {
    assert_eq!(fs::read("a").await.unwrap_err().kind(), ErrorKind::Unsupported);
    let bound = stormglass_turmoil::net::TcpListener::bind("127.0.0.1:0").await;
    assert_eq!(bound.unwrap_err().kind(), ErrorKind::Unsupported);
}

#[test]
fn blocking_work_needs_no_thread() {
    let work = async |_| Ok(stormglass_turmoil::task::spawn_blocking(|| vec!["done".to_owned()]).await?);
    assert_eq!(lines(&scenario(), work), ["done"]);
}
