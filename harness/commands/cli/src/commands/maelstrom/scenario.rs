//! The text of the scenario for some options.

use std::fs::File;
use std::io::Read;
use std::ops::Range;
use std::path::Path;

use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use toml::Value;

use super::faults;
use super::options::{Distribution, Nemesis, Options, Workload};
use crate::exit::UsageError;

/// The latency of a message that Maelstrom does not delay.
const NEARBY: Duration = Duration::from_micros(100);
const SECOND: Duration = Duration::from_secs(1);
/// The time that Maelstrom leaves a system to recover.
const RECOVERY: Duration = Duration::from_secs(10);

/// The scenario with this name, which checks one consistency model.
pub(super) fn text(
    options: &Options,
    name: &str,
    seeds: &Range<u64>,
    model: Option<&str>,
) -> Result<String, UsageError> {
    let mut lines = vec![
        format!("name = {}", Value::from(name)),
        format!("about = \"The nodes pass Maelstrom's workload {}.\"", options.workload),
        "system = \"programs\"".to_owned(),
        format!("seeds = {}", seeds.end - seeds.start),
    ];
    lines.extend((seeds.start > 0).then(|| format!("first-seed = {}", seeds.start)));
    lines.push(format!("\n[cluster]\nclients = {}", options.clients()?));
    let mut sections = vec![lines.join("\n"), program(options)?, client(options)?];
    if options.rate > 0 {
        sections.push(workload(options, model));
        // Maelstrom rejects an echo that gets no answer. A node that is killed or paused cannot give one.
        let is_always_up = options.nemesis.iter().all(|&fault| fault == Nemesis::Partition);
        let all = (options.workload == Workload::Echo && is_always_up).then_some(Ratio::from_percent(100));
        let share =
            |share: Ratio| format!("[availability]\nsuccess = {}", Value::from(f64::from(share.ppm()) / 1e6));
        sections.extend(options.availability.or(all).map(share));
    }
    sections.extend([phases(options), network(options)?]);
    sections.extend(faults::tables(options, warm_up(options))?);
    Ok(sections.join("\n\n") + "\n")
}

fn program(options: &Options) -> Result<String, UsageError> {
    let missing =
        |error| UsageError::new(format!("the program `{}` cannot be read: {error}", options.bin.display()));
    let real = options.bin.canonicalize().map_err(missing)?;
    let inside = std::env::current_dir()
        .ok()
        .and_then(|folder| Some(Path::new(".").join(real.strip_prefix(folder).ok()?)));
    let command: Vec<String> =
        [inside.unwrap_or(real).display().to_string()].into_iter().chain(options.arguments.clone()).collect();
    let mut text = format!(
        "[program.node]\nnodes = {}\ncommand = {}\nlimits.output = 256",
        options.node_count(),
        Value::from(command)
    );
    // A script finds its interpreter as it does in Maelstrom. A compiled program needs no path, so its runs do not depend on one.
    if let Some(path) = std::env::var("PATH").ok().filter(|_| is_script(&options.bin)) {
        text = format!("{text}\nenv.PATH = {}", Value::from(path));
    }
    Ok(text)
}

fn is_script(file: &Path) -> bool {
    let mut start = [0; 2];
    File::open(file).and_then(|mut file| file.read_exact(&mut start)).is_ok() && start == *b"#!"
}

fn client(options: &Options) -> Result<String, UsageError> {
    let timeout = match options.workload {
        Workload::LinKv => SECOND.max(latency(options) * 10),
        _ => SECOND * 5,
    };
    let mut text = format!(
        "[client]\nprotocol = \"maelstrom\"\nfirst-id = {}\ntimeout = \"{timeout}\"\nwait = \"{RECOVERY}\"",
        options.first_id()?
    );
    if options.workload == Workload::Broadcast {
        let shape =
            options.topology.as_deref().map_or("grid", |shape| if shape == "tree" { "tree2" } else { shape });
        text = format!("{text}\ntopology = \"{shape}\"");
    }
    Ok(text)
}

fn workload(options: &Options, model: Option<&str>) -> String {
    let key =
        |key: &str, value: Option<u32>| value.map(|value| format!("\n{key} = {value}")).unwrap_or_default();
    let eventual = "\nreads = \"50%\"\n\n[params]\neventual = true";
    let (table, rest) = match options.workload {
        Workload::Echo => ("echo", String::new()),
        Workload::UniqueIds => ("unique-ids", String::new()),
        Workload::Broadcast | Workload::GSet => ("set", eventual.to_owned()),
        Workload::GCounter => ("counter", eventual.to_owned()),
        Workload::PnCounter => ("counter", format!("\nnegative = \"50%\"{eventual}")),
        Workload::LinKv if options.key_count.is_none() => ("kv", "\nkeys = { min = 1, max = 4 }".to_owned()),
        Workload::LinKv => ("kv", key("keys", options.key_count)),
        Workload::Kafka => ("log", format!("\nkeys = {}\ncommits = true", options.key_count.unwrap_or(4))),
        Workload::TxnListAppend | Workload::TxnRwRegister => {
            let (table, writes) = if options.workload == Workload::TxnListAppend {
                ("list-append", "appends-per-key")
            } else {
                ("rw-register", "writes-per-key")
            };
            let keys = [
                ("keys", options.key_count),
                ("steps", options.max_txn_length),
                (writes, options.max_writes_per_key),
            ];
            let level = model.map(|model| format!("\n\n[params]\nisolation = {}", Value::from(model)));
            (table, keys.into_iter().map(|(name, value)| key(name, value)).chain(level).collect())
        }
    };
    format!("[workload.{table}]\nrate = {}{rest}", options.rate)
}

fn latency(options: &Options) -> Duration {
    Duration::from_millis(options.latency.into())
}

fn warm_up(options: &Options) -> Duration {
    SECOND.min(options.time_limit / 4)
}

fn phases(options: &Options) -> String {
    let (warm_up, finish) = (warm_up(options), SECOND * 4 + latency(options) * 40);
    let chaos = options.time_limit - warm_up;
    // A node that polls costs time also while nothing happens.
    let is_eventual = matches!(
        options.workload,
        Workload::Broadcast | Workload::GSet | Workload::GCounter | Workload::PnCounter | Workload::Kafka
    );
    let settle = if is_eventual || !options.nemesis.is_empty() { RECOVERY } else { SECOND * 2 };
    format!(
        "[phases]\nwarm-up = \"{warm_up}\"\nchaos = \"{chaos}\"\nidle = \"0s\"\nsettle = \"{settle}\"\nfinish = \"{finish}\""
    )
}

/// Maelstrom does not delay the messages of clients, because that would hide anomalies.
fn network(options: &Options) -> Result<String, UsageError> {
    let (mean, nearby) = (latency(options), format!("constant = \"{NEARBY}\""));
    let between = match options.latency_dist {
        _ if mean.is_zero() => return Ok(format!("[network]\nlink.latency.{nearby}")),
        None | Some(Distribution::Constant) => format!("constant = \"{mean}\""),
        Some(Distribution::Uniform) => format!("uniform = {{ min = \"{NEARBY}\", max = \"{}\" }}", mean * 2),
        Some(Distribution::Exponential) => {
            format!("exponential = {{ min = \"{NEARBY}\", mean = \"{mean}\", max = \"{}\" }}", mean * 20)
        }
    };
    let mut lines = vec![format!("[network]\nlink.latency.{between}\nlinks = [")];
    for index in 0..options.clients()? {
        let (client, node) = (format!("c{index}"), format!("n{}", index % options.node_count() + 1));
        let link = |(from, to)| format!("  {{ from = \"{from}\", to = \"{to}\", link.latency.{nearby} }},");
        lines.extend([(&client, &node), (&node, &client)].map(link));
    }
    Ok(lines.join("\n") + "\n]")
}
