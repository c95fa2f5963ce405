//! The shipped storms that also run in real time.

use stormglass_core::time::Duration;
use stormglass_explore::Case;
use stormglass_plan::scenario::{Phases, Scenario};

use crate::engines::{EngineId, case_of, registry, scenario};

/// The storm of one system.
#[derive(Clone, Copy, Debug)]
pub struct Storm {
    /// The name in tables.
    pub name: &'static str,
    /// The text of the scenario.
    pub text: &'static str,
    /// Shorter phases, if the scenario's own are too long.
    pub phases: Option<Phases>,
}

macro_rules! shipped {
    ($($name:literal),+) => {
        [$(Storm { name: $name, text: include_str!(concat!("../../../../scenarios/", $name, ".toml")), phases: None }),+]
    };
}

/// The storms of the table and of the soak. [`scenarios`](crate::shipped::scenarios) has those of all systems.
pub const SHIPPED: [Storm; 6] = shipped![
    "raft/storm",
    "failover/storm",
    "lock/storm",
    "two-phase-commit/storm",
    "balancing/storm",
    "replication/storm"
];

/// The approximate duration of a shipped storm.
pub const DEFAULT_SECONDS: u64 = 30;
/// The minimum duration of a storm.
pub const MIN_SECONDS: u64 = 5;

/// The shipped storms, shortened to this number of seconds.
#[must_use]
pub fn storms_lasting(seconds: u64) -> [Storm; 6] {
    if seconds >= DEFAULT_SECONDS {
        return SHIPPED;
    }
    let ms = Duration::from_millis;
    // The other phases take 3.8 seconds. Warm-up is long, because the lock server grants nothing in its first second.
    let chaos = Duration::from_secs(seconds.max(MIN_SECONDS)) - ms(3_800);
    let phases = Phases { warm_up: ms(1_500), chaos, idle: ms(100), settle: ms(1_400), finish: ms(800) };
    SHIPPED.map(|storm| Storm { phases: Some(phases), ..storm })
}

impl Storm {
    /// Prepares the storm for an engine.
    #[must_use]
    pub fn case_on(&self, engine: EngineId) -> Case {
        case_of(&self.scenario(), engine)
    }

    /// The scenario of the storm.
    ///
    /// # Panics
    /// If it is invalid. It is part of this project.
    #[must_use]
    pub fn scenario(&self) -> Scenario {
        let mut scenario = scenario(self.name, self.text);
        if let Some(phases) = self.phases {
            scenario.phases = phases;
            // In a short run there may be no successful operation of some kind, which `vacuity` would report. The soak counts successes instead.
            let registry = registry();
            let subject = registry.get(&scenario.system).expect("the scenario names a registered system");
            let checks = subject.checks().into_iter().map(|check| check.name.to_owned());
            scenario.checks = Some(checks.filter(|check| check != "vacuity").collect());
        }
        scenario
    }
}
