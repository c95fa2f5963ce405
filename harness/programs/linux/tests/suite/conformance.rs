//! Each probe prints the same on Linux and in the simulation, both on the disk and in memory. Visits of the supervisor do not change its run.
//!
//! `PROBE_CASE=NAME` runs only one case of a probe, and `PROBE_SEEDS=COUNT` sets the number of random sequences.

use crate::support::{Probe, SERVER, World, on_visitor};

/// The number of differing lines that a failure shows for each case.
const SHOWN: usize = 8;

macro_rules! probes {
    ($($name:ident),*) => {$(
        #[test]
        fn $name() {
            on_visitor(|| check_cases(&Probe::compile(stringify!($name), &[])));
        }
    )*};
}

probes!(attributes, descriptors, files, names, mappings, pipes, polling);
probes!(tcp_connections, tcp_streams, udp, unix_sockets);
probes!(processes, signals, clocks, threads, machine, facilities, copies);

#[test]
fn a_static_program() {
    on_visitor(|| check_cases(&Probe::compile("machine", &["-static"])));
}

/// The parts of `attributes.c` that need root, and what they print on Linux.
const AS_ROOT: [&str; 3] = ["as_root_names", "as_root_lists", "as_root_programs"];
const PRINTED_AS_ROOT: &str = include_str!("../probes/attributes.as_root.txt");

#[test]
fn attributes_as_root() {
    let probe = Probe::compile("attributes", &[]);
    for folder in ["/data", "/tmp"] {
        let run = |part| {
            let mut world =
                World::new(&probe, 0, 1, &|config| (config.host.user.id, config.host.user.group) = (0, 0));
            world.start(SERVER, folder, &[part]);
            world.finish(SERVER)
        };
        assert_eq!(differences(PRINTED_AS_ROOT, &AS_ROOT.map(run).concat(), SHOWN), "", "in {folder}");
    }
}

#[test]
#[ignore = "needs root with all capabilities: sudo cargo test -p stormglass-linux -- --ignored as_root"]
fn linux_prints_what_is_recorded_as_root() {
    let probe = Probe::compile("attributes", &[]);
    assert_eq!(AS_ROOT.map(|part| probe.run_on_linux(&[part])).concat(), PRINTED_AS_ROOT);
}

#[test]
fn random_files() {
    on_visitor(|| check_sequences(&Probe::compile("random_files", &[])));
}

#[test]
fn random_sockets() {
    on_visitor(|| check_sequences(&Probe::compile("random_sockets", &[])));
}

fn check_cases(probe: &Probe) {
    let mut cases = probe.cases();
    if let Ok(wanted) = std::env::var("PROBE_CASE") {
        cases.retain(|case| *case == wanted);
    }
    assert!(!cases.is_empty(), "{} has no such case", probe.name);
    let failures: String = cases.iter().filter_map(|case| compare(probe, &[case], 1, SHOWN)).collect();
    assert!(failures.is_empty(), "\n{failures}");
}

fn check_sequences(probe: &Probe) {
    let seeds = crate::support::seeds(30);
    let differences =
        (1..=seeds).filter_map(|seed| compare(probe, &["sequence", &seed.to_string()], seed, 1));
    let failures: String = differences.take(SHOWN).collect();
    assert!(failures.is_empty(), "\n{failures}");
}

/// Describes the first lines in which the simulation differs from Linux.
fn compare(probe: &Probe, arguments: &[&str], seed: u64, shown: usize) -> Option<String> {
    let real = probe.run_on_linux(arguments);
    assert!(!real.is_empty(), "{} {arguments:?} prints nothing", probe.name);
    [("/data", 2 * seed), ("/tmp", 2 * seed + 1)].into_iter().find_map(|(folder, seed)| {
        let run = |visits_after| {
            let mut world = World::visited(probe, seed, visits_after);
            world.start(SERVER, folder, arguments);
            (world.finish(SERVER), world.digest(SERVER), world.now)
        };
        let (traced, title) = (run(None), format!("{} {} in {folder}", probe.name, arguments.join(" ")));
        if traced.0 != real {
            return Some(format!("{title}\n{}", differences(&real, &traced.0, shown)));
        }
        let visited = (folder == "/data").then(|| run(Some(0))).filter(|it| *it != traced)?;
        Some(format!("{title} has another run with visits\n{}", differences(&real, &visited.0, shown)))
    })
}

fn differences(real: &str, simulated: &str, shown: usize) -> String {
    let (real, simulated): (Vec<&str>, Vec<&str>) = (real.lines().collect(), simulated.lines().collect());
    let line = |lines: &[&str], index: usize| lines.get(index).unwrap_or(&"(nothing)").to_string();
    let describe = |index| {
        format!(
            "  {:4} Linux:     {}\n       simulated: {}\n",
            index + 1,
            line(&real, index),
            line(&simulated, index)
        )
    };
    let compared = 0..=real.len().min(simulated.len());
    compared.filter(|&index| real.get(index) != simulated.get(index)).take(shown).map(describe).collect()
}
