//! A random drill: a region is lost, perhaps after its replication has been broken for a while. All times are multiples of one unit.

use std::ops::Range;

use stormglass::core::random::{CausalId, Draws, Purpose, Seed};
use stormglass::core::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Design {
    /// `deployment` with three regions, and this mode of replication.
    Deployment(&'static str),
    /// `deployment` with two regions and a witness, and this kind of standby.
    Strategy(&'static str),
    /// The same with two active regions.
    ActiveActive,
    CrossRegion(&'static str),
    Backup,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    Outage,
    Wipe,
    /// A wipe after which the machines return before any failover.
    ShortWipe,
}

/// Times are numbers of units.
#[derive(Clone, Debug)]
pub(super) struct Drill {
    pub(super) design: Design,
    pub(super) loss: Loss,
    pub(super) unit: Duration,
    /// For how long before the loss the region cannot reach the others. Only designs that keep serving have such a time.
    pub(super) lag: u64,
    pub(super) detection: u64,
    /// The time to start a standby, and to restore its first class of data.
    pub(super) restore: u64,
    pub(super) latency: Duration,
    pub(super) rto: u64,
    pub(super) rpo: Option<u64>,
    pub(super) is_patient: bool,
    pub(super) clients: u64,
    /// A fault that changes nothing.
    pub(super) harmless: Option<&'static str>,
}

pub(super) const BACKUP_INTERVAL: u64 = 10;
pub(super) const ATTEMPT: u64 = 2;
/// The region is lost during this time.
pub(super) const LOST: Range<u64> = 60..300;

const MODES: [&str; 3] = ["asynchronous", "synchronous", "active-active"];
const HARMLESS: [&str; 4] = [
    "bandwidth = { bytes-per-second = 1000000000, queue-bytes = 4000000000 }",
    "duplicate = { rate = 0.01 }",
    "clock-offset = { target = \"all\", by = \"+1ms\" }",
    "delay = { rate = 1.0, add = { constant = \"100us\" } }",
];

pub(super) fn draws(seed: u64, what: u64) -> Draws {
    Draws::new(CausalId::root(Seed(seed), Purpose::Nemesis).child(what), Purpose::Nemesis)
}

pub(super) fn pick<T: Copy>(draws: &mut Draws, among: &[T]) -> T {
    among[draws.below(among.len() as u64) as usize]
}

impl Drill {
    pub(super) fn draw(seed: u64) -> Drill {
        let draws = &mut draws(seed, 0);
        let design = match seed % 7 {
            0 => Design::Deployment(pick(draws, &MODES)),
            1 => Design::CrossRegion(pick(draws, &MODES)),
            2 => Design::Backup,
            3 => Design::ActiveActive,
            4 => Design::Strategy("backup"),
            5 => Design::Strategy("pilot-light"),
            _ => Design::Strategy("warm"),
        };
        let keeps_serving = matches!(
            design,
            Design::ActiveActive | Design::Deployment("active-active") | Design::CrossRegion("active-active")
        );
        // The region is away for one minute to four hours.
        let units = [
            250, 250, 250, 250, 500, 500, 1_000, 1_000, 1_000, 2_000, 2_000, 5_000, 5_000, 10_000, 20_000,
            60_000,
        ];
        Drill {
            design,
            loss: pick(draws, &[Loss::Outage, Loss::Outage, Loss::Wipe, Loss::Wipe, Loss::ShortWipe]),
            unit: Duration::from_millis(pick(draws, &units)),
            lag: if keeps_serving { pick(draws, &[0, 15, 30]) } else { 0 },
            detection: draws.between(8, 14),
            restore: draws.between(2, 12),
            latency: Duration::from_millis(draws.between(2, 12)),
            rto: pick(draws, &[6, 20, 90, 90]),
            rpo: pick(draws, &[None, Some(2), Some(40)]),
            is_patient: draws.below(2) == 0,
            clients: 2,
            harmless: None,
        }
    }

    pub(super) fn with_harmless_fault(&self, draws: &mut Draws) -> Drill {
        Drill { harmless: Some(pick(draws, &HARMLESS)), ..self.clone() }
    }

    /// The same with a much slower detection, restore or link.
    pub(super) fn slower(&self, draws: &mut Draws) -> Drill {
        match draws.below(if matches!(self.design, Design::Strategy(_)) { 3 } else { 2 }) {
            0 => Drill { detection: self.detection * 4, ..self.clone() },
            1 => Drill { latency: self.latency * 4, ..self.clone() },
            _ => Drill { restore: self.restore * 4, ..self.clone() },
        }
    }

    /// The requests of all clients per second.
    pub(super) fn rate(&self) -> u64 {
        (4_000 / self.unit.as_millis()).max(1)
    }

    pub(super) fn system(&self) -> &'static str {
        match self.design {
            Design::CrossRegion(_) => "cross-region",
            Design::Backup => "backup",
            _ => "deployment",
        }
    }

    pub(super) fn scenario(&self) -> String {
        let time = |units: u64| self.unit * units;
        let (system, rate, latency) = (self.system(), self.rate(), self.latency);
        let mut text = format!(
            "name = 'drill'\nabout = 'A region is lost.'\nsystem = '{system}'\nseeds = 1\nbudget = 'unlimited'\n"
        );
        text += &format!("[params]\nrto = '{}'\n{}\n", time(self.rto), self.params());
        let sizes: &[(&str, u64, u64)] = match self.design {
            Design::Deployment(_) => &[("east", 6, 1), ("west", 6, 1), ("north", 6, 0)],
            Design::CrossRegion(_) => &[("east", 3, 1), ("west", 3, 1), ("north", 3, 0)],
            Design::Backup => &[("east", 2, 1), ("west", 2, 1)],
            _ => &[("east", 9, 1), ("west", 9, 1), ("north", 1, 0)],
        };
        let region = |&(name, nodes, clients): &(&str, u64, u64)| {
            format!(
                "{{ name = '{name}', zones = {}, nodes = {nodes}, clients = {} }}",
                nodes.min(3),
                clients * self.clients
            )
        };
        text +=
            &format!("[topology]\nregions = [{}]\n", sizes.iter().map(region).collect::<Vec<_>>().join(", "));
        for pair in &["east.west", "east.north", "west.north"][..sizes.len() * 2 - 3] {
            text += &format!("latency.{pair} = '{latency}'\n");
        }
        text += &format!("[workload.kv]\nkeys = 16\nrate = {rate}\n");
        text += &format!("[phases]\nwarm-up = '{}'\nchaos = '{}'\nidle = '0s'\n", time(20), time(LOST.end));
        text += &format!("settle = '{}'\nfinish = '{}'\n", time(self.detection * 2 + 60), time(12));
        let fault = |span: Range<u64>, inject: &str| {
            format!(
                "[[fault]]\nat = '{}'\nlasts = '{}'\ninject = {{ {inject} }}\n",
                time(span.start),
                time(span.end - span.start)
            )
        };
        text.extend(self.harmless.map(|inject| fault(25..LOST.end, inject)));
        if self.lag > 0 {
            let (own, others) = match self.design {
                Design::CrossRegion(_) => ("['n1', 'n2', 'n3']", "['n4', 'n5', 'n6', 'n7', 'n8', 'n9']"),
                Design::Deployment(_) => ("['n2', 'n3', 'n4']", "['n8', 'n9', 'n10', 'n14', 'n15', 'n16']"),
                _ => ("['n2', 'n3', 'n4']", "['n11', 'n12', 'n13']"),
            };
            text += &fault(
                LOST.start - self.lag..LOST.start,
                &format!("sever = {{ from = {own}, to = {others} }}"),
            );
        }
        text += &match self.loss {
            Loss::Outage => fault(LOST, "region-outage = { region = 'east' }"),
            Loss::Wipe => fault(LOST, "wipe = { target = { region = 'east' } }"),
            Loss::ShortWipe => fault(LOST.start..LOST.start + 1, "wipe = { target = { region = 'east' } }"),
        };
        text.extend(self.rpo.map(|rpo| format!("[availability]\nrpo = '{}'\n", time(rpo))));
        text
    }

    fn params(&self) -> String {
        let time = |units: u64| self.unit * units;
        let (detection, attempt, backups) = (time(self.detection), time(ATTEMPT), time(BACKUP_INTERVAL));
        let deadline = time(if self.is_patient { 1_000 } else { 8 });
        let (beat, rpo) = (self.unit / 2, time(40));
        let deployment = format!(
            "rpo = '{rpo}'\nheartbeat = '{beat}'\nprobe-interval = '{}'\ndetection = '{detection}'\ntakeover = '{}'\n\
             failback-after = '{}'\nflap-window = '{}'\nttl = '{}'\nconnection-age = '{}'\nattempt-timeout = '{attempt}'\n\
             client-deadline = '{deadline}'\nbackup-interval = '{backups}'\nworkers = 1000\n",
            self.unit,
            time(16),
            time(16),
            time(80),
            self.unit,
            time(12)
        );
        match self.design {
            Design::Deployment(mode) => format!("{deployment}replication = '{mode}'"),
            Design::ActiveActive => format!("{deployment}replication = 'active-active'\nwitnesses = 1"),
            Design::Strategy(standby) => format!(
                "{deployment}witnesses = 1\nserve-alone = true\nstandby = '{standby}'\nstart-time = '{}'\n\
                 restore-rate = '1MB/s'\ndata = [{{ priority = 1, size = '{}kB' }}]",
                time(self.restore),
                time(self.restore).as_millis()
            ),
            Design::CrossRegion(mode) => format!(
                "detection = '{detection}'\nfailback-after = '{}'\nattempt-timeout = '{attempt}'\ndeadline = '{deadline}'\n\
                 [params.store]\nmode = '{mode}'\nrpo = '{rpo}'\nheartbeat = '{beat}'\nlink-timeout = '{}'\n\
                 raft = {{ heartbeat-interval = '{beat}', election-timeout-min = '{}', election-timeout-max = '{}' }}",
                time(16),
                time(2),
                beat * 3,
                beat * 6
            ),
            Design::Backup => format!(
                "rpo = '{rpo}'\nrpo-writes = 1000000\ninterval = '{backups}'\ndetection = '{detection}'\nwatch-interval = '{}'\n\
                 request-timeout = '{}'\ndrill-interval = '{}'\nredo = false",
                self.unit,
                self.unit,
                time(20)
            ),
        }
    }
}
