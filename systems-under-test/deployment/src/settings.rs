//! The sizes, protocols and policies of a deployment, as in `[params]`. Its regions are those of `[topology]`.

use serde::{Deserialize, Serialize};
use stormglass_backup::BackupSettings;
use stormglass_balancing::balancer::{self, Balancing, Policy, RetryBudget};
use stormglass_consensus::raft;
use stormglass_core::random::Ratio;
use stormglass_core::settings::{SettingsError, nonzero_counts, nonzero_spans};
use stormglass_core::time::Duration;
use stormglass_core::tolerance::Tolerance;
use stormglass_cross_region::{ConflictRule, Mode, StoreSettings};
use stormglass_dns::Lifetimes;

/// The settings. Timeouts are much shorter than in production, so that a run of half a minute has several failovers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// The replicas of the store in each region, if it has that many nodes.
    pub replicas: u32,
    /// The balancers in each region, if it has that many nodes.
    pub balancers: u32,
    /// How many requests a server serves at once. The capacity of a region is one client for each worker.
    pub workers: u32,
    /// How many of the last regions with nodes serve no clients, and only have a controller.
    pub witnesses: u32,
    /// How writes reach other regions. The synchronous and the asynchronous mode are active–passive.
    pub replication: Mode,
    /// Which of two concurrent writes wins in active–active mode.
    pub conflict_rule: ConflictRule,
    /// Whether an asynchronous primary serves without a majority of regions. `rpo` does not hold for what it acknowledges then.
    pub serve_alone: bool,
    /// How balancers choose a server.
    pub policy: Policy,
    /// The recovery point objective of asynchronous replication. A primary stops serving when it is further ahead.
    pub rpo: Duration,
    /// The recovery time objective. Only checks read it.
    pub rto: Duration,
    /// The heartbeat interval of the store. Its timeouts and those of the directory are multiples of it.
    pub heartbeat: Duration,
    /// Whether the Raft of the directory uses pre-votes, and ignores candidates while it has a leader.
    pub pre_vote: bool,
    /// The period of the monitoring loop, and of the health checks of balancers.
    pub probe_interval: Duration,
    /// How long all probes of a region must fail until an observer suspects it.
    pub detection: Duration,
    /// How long a new primary has to pass its probes, before the next region is appointed.
    pub takeover: Duration,
    /// How long a region must pass its probes until traffic returns to it.
    pub failback_after: Duration,
    /// After this many appointments within `flap-window`, failbacks wait, and detection takes twice as long.
    pub flap_limit: u32,
    /// See `flap-limit`.
    pub flap_window: Duration,
    /// How long answers of DNS are cached.
    pub ttl: Duration,
    /// How long a client uses a working connection, whatever DNS says.
    pub connection_age: Duration,
    /// How long a client waits for one balancer. Balancers and servers wait twice as long, and late replies count.
    pub attempt_timeout: Duration,
    /// How long a client waits in total.
    pub client_deadline: Duration,
    /// The time between two backups of a region. Restore drills are half as frequent.
    pub backup_interval: Duration,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            replicas: 3,
            balancers: 2,
            workers: 16,
            witnesses: 0,
            replication: Mode::Asynchronous,
            conflict_rule: ConflictRule::default(),
            serve_alone: false,
            policy: Policy::LeastOutstanding,
            rpo: Duration::from_secs(1),
            rto: Duration::from_secs(6),
            heartbeat: Duration::from_millis(75),
            pre_vote: true,
            probe_interval: Duration::from_millis(250),
            detection: Duration::from_millis(1_500),
            takeover: Duration::from_secs(2),
            failback_after: Duration::from_secs(4),
            flap_limit: 3,
            flap_window: Duration::from_secs(20),
            ttl: Duration::from_secs(1),
            connection_age: Duration::from_secs(3),
            attempt_timeout: Duration::from_millis(500),
            client_deadline: Duration::from_secs(2),
            backup_interval: Duration::from_secs(2),
        }
    }
}

impl Settings {
    pub(crate) fn check(&self) -> Result<(), SettingsError> {
        nonzero_counts(&[
            ("replicas", self.replicas),
            ("balancers", self.balancers),
            ("flap-limit", self.flap_limit),
        ])?;
        nonzero_spans(&[
            ("rto", self.rto),
            ("heartbeat", self.heartbeat),
            ("probe-interval", self.probe_interval),
            ("attempt-timeout", self.attempt_timeout),
            ("client-deadline", self.client_deadline),
            ("backup-interval", self.backup_interval),
        ])?;
        for (name, span, unit, period) in [
            ("detection", self.detection, "probe-interval", self.probe_interval),
            ("takeover", self.takeover, "probe-interval", self.probe_interval),
            ("rpo", self.rpo, "heartbeat", self.heartbeat),
        ] {
            if span < period * 4 {
                let why = format!("`{name}` is {span}, and must be at least four times `{unit}` of {period}");
                return Err(SettingsError::new(why));
            }
        }
        if self.serve_alone && self.replication != Mode::Asynchronous {
            return Err(SettingsError::new("`serve-alone` needs `replication = \"asynchronous\"`"));
        }
        if self.conflict_rule != ConflictRule::default() && !self.is_active_active() {
            return Err(SettingsError::new("`conflict-rule` needs `replication = \"active-active\"`"));
        }
        self.store().check()?;
        Balancing::new(self.balancing()).map(drop)
    }

    pub(crate) fn is_active_active(&self) -> bool {
        self.replication == Mode::ActiveActive
    }

    /// The degradation of the nodes that work under which the deployment keeps its promises about time.
    pub(crate) const fn tolerance(&self) -> Tolerance {
        Tolerance::new(Ratio::from_percent(5), self.heartbeat)
    }

    /// How long after a poll the reports that answer it count.
    pub(crate) fn report_valid(&self) -> Duration {
        self.detection * 2 / 3
    }

    /// How often each node tells the controllers that it is up.
    pub(crate) fn alive_interval(&self) -> Duration {
        self.detection / 3
    }

    /// How long a server waits for the store before it asks again.
    pub(crate) fn resend_interval(&self) -> Duration {
        self.attempt_timeout / 2
    }

    pub(crate) fn store(&self) -> StoreSettings {
        StoreSettings {
            mode: self.replication,
            conflict_rule: self.conflict_rule,
            rpo: self.rpo,
            force_failover: self.serve_alone,
            heartbeat: self.heartbeat * 2,
            link_timeout: self.heartbeat * 6,
            raft: raft_with(self.heartbeat),
            ..StoreSettings::default()
        }
    }

    /// The directory spans regions, so it is slower than the store.
    pub(crate) fn directory(&self) -> raft::Settings {
        raft::Settings {
            pre_vote: self.pre_vote,
            check_quorum: self.pre_vote,
            ..raft_with(self.heartbeat * 2)
        }
    }

    /// The same for one of `count` controllers. Each has a part of the range of election timeouts to itself. Votes take a round trip between
    /// regions, so controllers with similar timeouts would split them again and again.
    pub(crate) fn directory_of(&self, number: u64, count: u64) -> raft::Settings {
        let all = self.directory();
        let slot = (all.election_timeout_max - all.election_timeout_min) / count;
        let election_timeout_min = all.election_timeout_min + slot * number;
        raft::Settings { election_timeout_min, election_timeout_max: election_timeout_min + slot / 4, ..all }
    }

    pub(crate) fn balancing(&self) -> balancer::Settings {
        let reads_load = matches!(self.policy, Policy::TwoChoices | Policy::Each);
        balancer::Settings {
            policy: self.policy,
            workers: self.workers,
            probe_interval: self.probe_interval,
            probe_timeout: self.probe_interval * 3 / 4,
            fall: 2,
            rise: 1,
            heartbeat_interval: if reads_load { self.probe_interval } else { Duration::from_secs(3_600) },
            attempt_timeout: self.attempt_timeout * 2,
            retry_budget: Some(RetryBudget::default()),
            shed_after: Some(self.attempt_timeout),
            ..balancer::Settings::default()
        }
    }

    pub(crate) fn dns(&self) -> Lifetimes {
        let Settings { ttl, connection_age, .. } = *self;
        Lifetimes { ttl, connection_age, query_timeout: self.resend_interval(), ..Lifetimes::default() }
    }

    pub(crate) fn backups(&self) -> BackupSettings {
        BackupSettings {
            interval: self.backup_interval,
            drill_interval: self.backup_interval * 2,
            request_timeout: self.attempt_timeout,
            ..BackupSettings::default()
        }
    }
}

fn raft_with(heartbeat: Duration) -> raft::Settings {
    raft::Settings {
        heartbeat_interval: heartbeat,
        election_timeout_min: heartbeat * 3,
        election_timeout_max: heartbeat * 6,
        max_entries_per_append: 128,
        max_entries_in_flight: 512,
        ..raft::Settings::default()
    }
}
