//! Code that goes around its context. All real sockets are listeners of these tests on loopback.

#![allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "that is what these tests are about")]

use std::collections::{BTreeSet, HashSet};
use std::future::pending;
use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream, ToSocketAddrs, UdpSocket};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use std::{fs, thread};

use stormglass::outside::{Real, allow};
use stormglass::plan::nemesis::Profile;
use stormglass::prelude as simulated;

use crate::{Sim, add_one, assert_contains, failure};

/// The second node does this once, after a second.
fn doing(action: impl Fn() + Clone + Send + Sync + 'static) -> Sim {
    let mut sim = Sim::new();
    sim.node(async |_| pending().await);
    sim.node(async move |cx| {
        cx.sleep(simulated::Duration::from_secs(1)).await;
        action();
        pending::<()>().await;
    });
    sim.client(async |_, _| {});
    sim.faults(Profile::Calm);
    sim.scenario(|it| it.seeds(5));
    sim
}

#[track_caller]
fn assert_refused(what: &str, real: Real, action: impl Fn() + Clone + Send + Sync + 'static) {
    let message = failure(doing(action));
    assert_contains(
        &message,
        &[
            "outside · n2",
            &format!("1.000s: n2 tried to leave the simulation: it {what}"),
            &format!("Real::{real:?}"),
        ],
    );
    assert!(!message.contains("shrunk"), "{message}");
}

#[test]
fn std_clocks_show_the_clocks_of_their_node_under_all_faults() {
    let mut sim = Sim::new();
    sim.nodes(3, async |cx| {
        let (start, booted) = (Instant::now(), cx.elapsed());
        loop {
            cx.sleep(simulated::Duration::from_millis(300)).await;
            assert_eq!(start.elapsed().as_nanos(), cx.elapsed().since(booted).as_nanos().into());
            assert_eq!(UNIX_EPOCH.elapsed().unwrap().as_nanos(), cx.wall_clock().as_nanos().into());
            cx.emit(());
        }
    });
    sim.monitor("compared", |_, ()| {});
    sim.run();
}

#[test]
fn a_key_that_expires_too_early_by_a_std_clock_is_noticed() {
    let cache = |lifetime: u64| {
        let mut sim = Sim::new();
        let server = sim.node(async move |cx| {
            let written = Instant::now();
            loop {
                let (from, _) = cx.recv().await;
                cx.reply(from, (written.elapsed().as_secs() < lifetime).into());
            }
        });
        sim.client(async move |cx, _| assert!(cx.call(server, 0).await == 1, "the key has expired"));
        sim.faults(Profile::Calm);
        sim.scenario(|it| it.seeds(1));
        sim
    };
    cache(3_600).run();
    assert_contains(&failure(cache(4)), &["the key has expired"]);
    let mut real = cache(4);
    real.allow(Real::Clocks);
    let before = SystemTime::now();
    real.node(async move |_| {
        assert!(SystemTime::now() >= before);
        pending::<()>().await;
    });
    real.run();
}

fn drawn(draw: fn() -> Vec<u64>, allowed: Option<Real>) -> BTreeSet<Vec<u64>> {
    let all = Arc::new(Mutex::new(BTreeSet::new()));
    let shared = all.clone();
    let mut sim = doing(move || _ = shared.lock().unwrap().insert(draw()));
    allowed.into_iter().for_each(|real| sim.allow(real));
    sim.run();
    all.lock().unwrap().clone()
}

#[test]
fn system_randomness_follows_the_seed() {
    let sources: [fn() -> Vec<u64>; 4] = [
        || (0..30).collect::<HashSet<_>>().into_iter().collect(),
        || vec![rand::random()],
        || vec![getrandom::u64().unwrap() ^ getrandom::u64().unwrap()],
        || {
            let mut bytes = [0; 8];
            fs::File::open("/dev/urandom").unwrap().read_exact(&mut bytes).unwrap();
            vec![u64::from_le_bytes(bytes)]
        },
    ];
    for draw in sources {
        let first = drawn(draw, None);
        assert_eq!(first.len(), 5, "each seed has its own numbers, also when it is repeated");
        assert_eq!(first, drawn(draw, None));
        assert!(drawn(draw, Some(Real::Randomness)).is_disjoint(&drawn(draw, Some(Real::Randomness))));
    }
}

#[test]
fn a_failure_that_depends_on_system_randomness_has_one_story_and_one_page() {
    let explained = || {
        let mut sim = Sim::new();
        let server = sim.node(add_one);
        sim.client(async move |cx, _| {
            let number = u64::from(rand::random::<u32>());
            cx.emit((0..9).collect::<HashSet<_>>());
            assert!(cx.call(server, number).await % 20 != 0, "drew {number} today");
        });
        sim.scenario(|it| stormglass::Scenario { name: "unlucky".into(), ..it });
        let story = failure(sim);
        let page =
            fs::read_to_string(story.lines().find_map(|line| line.strip_prefix(" page     ")).unwrap())
                .unwrap();
        (story, page)
    };
    let (story, page) = explained();
    let number: u64 = story.split("drew ").nth(1).unwrap().split(' ').next().unwrap().parse().unwrap();
    assert_contains(&story, &["shrunk", &(number + 1).to_string(), "outside.rs"]);
    assert!((story, page) == explained());
}

#[test]
fn a_connection_is_refused_before_it_is_made() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let address = listener.local_addr().unwrap();
    let what = format!("connects to the real address {address}");
    assert_refused(&what, Real::Network, move || drop(TcpStream::connect(address)));
    assert_refused(&what, Real::Network, move || drop(TcpStream::connect(address).unwrap()));
    assert_refused("listens on the real address 127.0.0.1:0", Real::Network, || {
        drop(UdpSocket::bind("127.0.0.1:0"));
    });
    assert_refused("looks up the real host \"localhost\"", Real::Network, || {
        drop("localhost:1".to_socket_addrs());
    });
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);

    doing(move || drop(allow(Real::Network, || TcpStream::connect(address)).unwrap())).run();
    listener.accept().unwrap();
    let open = Arc::new(TcpStream::connect(address).unwrap());
    assert_refused("sends on a real socket", Real::Network, move || drop((&*open).write(b"x")));
}

#[test]
fn real_files_can_be_read_but_not_changed() {
    let folder = tempfile::tempdir().unwrap();
    let file: &'static _ = folder.path().join("saved").leak();
    fs::write(file, "old").unwrap();
    assert_refused(&format!("writes the real file {file:?}"), Real::Files, move || {
        drop(fs::write(file, "new"));
    });
    assert_refused("removes", Real::Files, move || drop(fs::remove_file(file)));
    assert_refused("renames", Real::Files, move || drop(fs::rename(file, file.with_extension("2"))));
    assert_refused("creates the real folder", Real::Files, move || {
        drop(fs::create_dir_all(file.with_extension("2")));
    });
    let open = Arc::new(fs::File::options().append(true).open(file).unwrap());
    assert_refused("writes the real file", Real::Files, move || drop((&*open).write(b"x")));
    assert_refused("writes", Real::Files, move || drop(allow(Real::Network, || fs::write(file, "new"))));
    doing(move || assert_eq!(fs::read(file).unwrap(), b"old")).run();
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);

    let mut allowed = doing(move || fs::write(file, "new").unwrap());
    allowed.allow(Real::Files);
    allowed.run();
    assert_eq!(fs::read(file).unwrap(), b"new");
}

#[test]
fn a_destructor_cannot_save_a_real_file() {
    struct Saver(std::path::PathBuf);
    impl Drop for Saver {
        fn drop(&mut self) {
            drop(fs::write(&self.0, "state"));
        }
    }
    let folder = tempfile::tempdir().unwrap();
    let (mut sim, file) = (doing(|| {}), folder.path().join("saved"));
    sim.node(async move |cx| {
        let _saver = Saver(file);
        add_one(cx).await;
    });
    assert_contains(&failure(sim), &["n3 tried to leave the simulation"]);
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
}

#[test]
fn waiting_in_real_time_fails_instead_of_hanging() {
    let hour = Duration::from_secs(3_600);
    assert_refused("sleeps", Real::Clocks, move || thread::sleep(hour));
    assert_refused("blocks its thread", Real::Clocks, move || {
        _ = std::sync::mpsc::channel::<()>().1.recv_timeout(hour);
    });
    assert_refused("reads the clock in a loop", Real::Clocks, move || {
        let start = Instant::now();
        while start.elapsed() < hour {}
    });
}

#[test]
fn threads_and_processes_are_refused_unless_allowed() {
    let process = || assert!(std::process::Command::new("true").status().unwrap().success());
    let thread = || thread::spawn(|| ()).join().unwrap();
    assert_refused("starts the program \"true\"", Real::Processes, process);
    let message = failure(doing(thread));
    assert!(
        message.contains("n2")
            && message.contains(stormglass_threads::REFUSED)
            && !message.contains("shrunk"),
        "{message}"
    );
    for (real, action) in [(Real::Processes, process as fn()), (Real::Threads, thread)] {
        let mut sim = doing(action);
        sim.allow(real);
        sim.run();
    }
}
