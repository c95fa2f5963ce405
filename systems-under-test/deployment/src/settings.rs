//! The sizes, protocols and policies of a deployment, as in `[params]`. Its regions are those of `[topology]`.

mod data;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_backup::BackupSettings;
use stormglass_balancing::balancer::{self, Balancing, Policy, RetryBudget};
use stormglass_consensus::raft;
use stormglass_core::random::Ratio;
use stormglass_core::settings::{SettingsError, all_of, nonzero_counts, nonzero_spans, require};
use stormglass_core::time::Duration;
use stormglass_core::tolerance::Tolerance;
use stormglass_cross_region::{ConflictRule, Mode, StoreSettings};
use stormglass_dns::Lifetimes;

pub(crate) use data::Keys;
use data::{Data, Rate};

/// The settings. Timeouts are much shorter than in production, so that a run of half a minute has several failovers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub(crate) struct Settings {
    /// The replicas of the store in each region, if it has that many nodes.
    pub(crate) replicas: u32,
    /// The balancers in each region, if it has that many nodes.
    pub(crate) balancers: u32,
    /// How many requests a server serves at once. The capacity of a region is one client for each worker.
    pub(crate) workers: u32,
    /// How many of the last regions with nodes serve no clients, and only have a controller.
    pub(crate) witnesses: u32,
    /// How writes reach other regions. The synchronous and the asynchronous mode are active–passive.
    pub(crate) replication: Mode,
    /// Which of two concurrent writes wins in active–active mode.
    pub(crate) conflict_rule: ConflictRule,
    /// Whether an asynchronous primary serves without a majority of regions. `rpo` does not hold for what it acknowledges then.
    pub(crate) serve_alone: bool,
    /// How balancers choose a server.
    pub(crate) policy: Policy,
    /// The recovery point objective. An asynchronous primary stops serving when it is further ahead. Active regions do not.
    pub(crate) rpo: Duration,
    /// The most writes that an asynchronous primary acknowledges before a majority of regions has them.
    pub(crate) rpo_writes: u32,
    /// The recovery time objective. Only checks read it.
    pub(crate) rto: Duration,
    /// The longest time for which acknowledged writes may have no replica or backup in another region, also after a failover. Only checks read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) copy_age: Option<Duration>,
    /// The heartbeat interval of the store. Its timeouts and those of the directory are multiples of it.
    pub(crate) heartbeat: Duration,
    /// How many entries a replica of the store applies between two snapshots, which replace its log; a controller applies a sixteenth as many. With 0, their memory grows without end.
    pub(crate) snapshot_after: u32,

    /// Whether the Raft of the directory uses pre-votes, and ignores candidates while it has a leader.
    pub(crate) pre_vote: bool,
    /// The period of the monitoring loop, and of the health checks of balancers.
    pub(crate) probe_interval: Duration,
    /// How long all probes of a region must fail until an observer suspects it.
    pub(crate) detection: Duration,
    /// How long a new primary has to pass its probes, before the next region is appointed.
    pub(crate) takeover: Duration,
    /// How long a region must pass its probes until traffic returns to it.
    pub(crate) failback_after: Duration,
    /// After this many appointments within `flap-window`, failbacks wait, and detection takes twice as long.
    pub(crate) flap_limit: u32,
    /// The time in which appointments count towards `flap-limit`.
    pub(crate) flap_window: Duration,
    /// How long answers of DNS are cached.
    pub(crate) ttl: Duration,
    /// How long a client uses a working connection, whatever DNS says.
    pub(crate) connection_age: Duration,
    /// How long a client waits for one balancer. Balancers and servers wait twice as long, and late replies count.
    pub(crate) attempt_timeout: Duration,
    /// How long a client waits in total.
    pub(crate) client_deadline: Duration,
    /// The time between two backups of a region. Restore drills are half as frequent.
    pub(crate) backup_interval: Duration,
    /// How many full backups are kept, with the changes after them. Every fourth backup is full, and so is the first of each new leader.
    pub(crate) backups_kept: u32,
    /// What runs in the other regions of an active–passive deployment until the first failover.
    pub(crate) standby: Standby,
    /// How long a machine of a standby region takes to start. Every `standby` except `hot` needs it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) start_time: Option<Duration>,
    /// Whether controllers replace a failed primary by themselves. Otherwise they wait for the command `fail-over`.
    pub(crate) automatic_failover: bool,
    /// The data that the keys stand for, in at most eight classes. Each has a `priority` (lowest first) and a `size` such as `500GB`, and
    /// all but one have `keys` such as `0..4`. A class can have its own `rto`. Without `data`, a restore takes no time.
    #[serde(skip_serializing_if = "Data::is_empty")]
    #[schemars(with = "Vec<data::Class>")]
    pub(crate) data: Data,
    /// How fast `data` is restored from a backup: `200MB/s`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub(crate) restore_rate: Option<Rate>,
}

/// What runs in a standby region besides its controller and its object store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Standby {
    /// Everything runs.
    Hot,
    /// The store, the balancers and one server.
    Warm,
    /// Only the store.
    PilotLight,
    /// Nothing. Its store begins with the latest backup of the primary.
    Backup,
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
            rpo_writes: 1_000,
            rto: Duration::from_secs(6),
            copy_age: None,
            heartbeat: Duration::from_millis(75),
            snapshot_after: 2_048,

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
            backups_kept: 2,
            standby: Standby::Hot,
            start_time: None,
            automatic_failover: true,
            data: Data::default(),
            restore_rate: None,
        }
    }
}

impl Settings {
    pub(crate) fn check(&self) -> Result<(), SettingsError> {
        let lasts_four = |name, span: Duration, unit, period: Duration| {
            require(
                span >= period * 4,
                format_args!("`{name}` is {span}, and must be at least four times `{unit}` of {period}"),
            )
        };
        all_of(&[
            nonzero_counts(&[
                ("replicas", self.replicas),
                ("balancers", self.balancers),
                ("workers", self.workers),
                ("flap-limit", self.flap_limit),
                ("backups-kept", self.backups_kept),
            ]),
            nonzero_spans(&[
                ("rto", self.rto),
                ("heartbeat", self.heartbeat),
                ("probe-interval", self.probe_interval),
                ("attempt-timeout", self.attempt_timeout),
                ("client-deadline", self.client_deadline),
                ("backup-interval", self.backup_interval),
            ]),
            lasts_four("detection", self.detection, "probe-interval", self.probe_interval),
            lasts_four("takeover", self.takeover, "probe-interval", self.probe_interval),
            lasts_four("rpo", self.rpo, "heartbeat", self.heartbeat),
            require(
                !self.serve_alone || self.replication == Mode::Asynchronous,
                "`serve-alone` needs `replication = \"asynchronous\"`",
            ),
            require(
                self.conflict_rule == ConflictRule::default() || self.is_active_active(),
                "`conflict-rule` needs `replication = \"active-active\"`",
            ),
            all_of(&self.recovery_rules().map(|(is_broken, why)| require(!is_broken, why))),
        ])?;
        // The parts would repeat these conflicts under their own names.
        self.store().check()?;
        Balancing::new(self.balancing()).map(drop)
    }

    fn recovery_rules(&self) -> [(bool, &'static str); 8] {
        let (is_hot, year) = (self.standby == Standby::Hot, Duration::from_secs(365 * 86_400));
        [
            (
                !is_hot && self.is_active_active(),
                "`standby` must be \"hot\" in active-active mode, where all regions serve",
            ),
            (
                !is_hot && self.start_time.is_none(),
                "`standby` needs `start-time`, the time that its machines take to start",
            ),
            (
                is_hot && self.start_time.is_some(),
                "`start-time` needs a `standby` other than \"hot\", because no machine is off",
            ),
            (
                self.standby == Standby::Backup && !self.serve_alone,
                "`standby` is \"backup\", which needs `serve-alone = true`, because no other region confirms writes",
            ),
            (
                !self.automatic_failover && self.is_active_active(),
                "`automatic-failover` cannot be turned off in active-active mode, which has no primary",
            ),
            (!self.data.is_empty() && self.restore_rate.is_none(), "`data` needs `restore-rate`"),
            (
                self.data.is_empty() && self.restore_rate.is_some(),
                "`restore-rate` needs `data`, which has the sizes",
            ),
            (
                self.restore_time(self.data.classes()) > year,
                "`restore-rate` is so low that a restore of `data` takes more than a year",
            ),
        ]
    }

    /// Checks that nodes can have the settings of `version` beside nodes that have these.
    pub(crate) fn check_version(&self, version: &Settings) -> Result<(), String> {
        let (shared, of_clients) = ("all nodes must agree on it", "only clients and checks read it");
        let fixed = [
            ("replicas", self.replicas == version.replicas, shared),
            ("balancers", self.balancers == version.balancers, shared),
            ("witnesses", self.witnesses == version.witnesses, shared),
            ("replication", self.replication == version.replication, shared),
            ("conflict-rule", self.conflict_rule == version.conflict_rule, shared),
            ("serve-alone", self.serve_alone == version.serve_alone, shared),
            ("standby", self.standby == version.standby, shared),
            ("rto", self.rto == version.rto, of_clients),
            ("copy-age", self.copy_age == version.copy_age, of_clients),
            ("client-deadline", self.client_deadline == version.client_deadline, of_clients),
            ("connection-age", self.connection_age == version.connection_age, of_clients),
        ];
        let changed = fixed.iter().find(|(_, is_equal, _)| !is_equal);
        changed.map_or(Ok(()), |(name, _, why)| {
            Err(format!("`{name}` cannot change during a run, because {why}"))
        })
    }

    /// How long it takes to restore this many of the first classes of data.
    pub(crate) fn restore_time(&self, classes: usize) -> Duration {
        self.restore_time_of(Keys::ALL, classes)
    }

    /// The same, without the classes that have none of these keys.
    pub(crate) fn restore_time_of(&self, keys: Keys, classes: usize) -> Duration {
        self.restore_rate.map_or(Duration::ZERO, |rate| rate.time_for(self.data.size_of(keys, classes)))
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
            rpo_writes: self.rpo_writes,
            force_failover: self.serve_alone,
            heartbeat: self.heartbeat * 2,
            link_timeout: self.heartbeat * 6,
            raft: raft::Settings { snapshot_after: self.snapshot_after, ..raft_with(self.heartbeat) },
            ..StoreSettings::default()
        }
    }

    /// The directory spans regions, so it is slower than the store.
    pub(crate) fn directory(&self) -> raft::Settings {
        raft::Settings {
            pre_vote: self.pre_vote,
            check_quorum: self.pre_vote,
            snapshot_after: self.snapshot_after.div_ceil(16),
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
        let defaults = balancer::Settings::default();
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
            // Most servers of a warm standby are off, which is no reason to ignore their health.
            panic_threshold: if self.standby == Standby::Warm {
                Ratio::from_ppm(1)
            } else {
                defaults.panic_threshold
            },
            ..defaults
        }
    }

    pub(crate) fn dns(&self) -> Lifetimes {
        let Settings { ttl, connection_age, .. } = *self;
        Lifetimes { ttl, connection_age, query_timeout: self.resend_interval(), ..Lifetimes::default() }
    }

    pub(crate) fn backups(&self) -> BackupSettings {
        BackupSettings {
            bases_kept: self.backups_kept,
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
