//! What becomes of each key of a Compose file. It is used, named in a note because it has no effect in the simulation, or refused.

use std::collections::BTreeSet;

use stormglass_plan::problem::Problem;

use crate::node::{Node, Result};

/// The keys of one kind of mapping, with spaces between them.
pub(crate) struct Keys {
    used: &'static str,
    idle: &'static str,
    refused: &'static str,
}

const fn keys(used: &'static str, idle: &'static str, refused: &'static str) -> Keys {
    Keys { used, idle, refused }
}

pub(crate) const TOP: Keys =
    keys("version name include services networks volumes secrets configs", "models", "");
pub(crate) const INCLUDE: Keys = keys("path project_directory env_file", "", "");
pub(crate) const SERVICE: Keys = keys(
    "image build command entrypoint environment env_file working_dir user hostname container_name networks links extra_hosts volumes \
     volumes_from tmpfs read_only secrets configs healthcheck depends_on restart deploy scale profiles stdin_open network_mode pid ipc \
     init tty stop_signal stop_grace_period mem_limit memswap_limit shm_size pids_limit ulimits pull_policy sysctls dns_opt \
     ports cap_add cap_drop privileged security_opt group_add logging",
    "expose mac_address external_links domainname dns dns_search cpu_count cpu_percent cpu_shares cpu_quota cpu_period \
     cpu_rt_period cpu_rt_runtime cpus cpuset mem_reservation mem_swappiness oom_kill_disable oom_score_adj \
     blkio_config storage_opt cgroup cgroup_parent userns_mode uts \
     device_cgroup_rules credential_spec isolation runtime platform pre_stop labels label_file \
     annotations attach develop pull_refresh_after",
    "devices gpus post_start pre_start provider models use_api_socket",
);
pub(crate) const BUILD: Keys = keys(
    "context dockerfile dockerfile_inline args target network",
    "labels cache_from cache_to no_cache no_cache_filter pull shm_size extra_hosts isolation privileged tags ulimits platforms provenance sbom entitlements",
    "additional_contexts ssh secrets",
);
pub(crate) const HEALTH: Keys =
    keys("test disable interval timeout retries start_period start_interval", "", "");
pub(crate) const DEPLOY: Keys = keys(
    "replicas restart_policy resources",
    "mode endpoint_mode labels rollback_config update_config placement",
    "",
);
pub(crate) const RESOURCES: Keys = keys("limits", "reservations", "");
pub(crate) const LIMITS: Keys = keys("memory pids", "cpus", "");
pub(crate) const RESTART: Keys = keys("condition max_attempts", "delay window", "");
pub(crate) const DEPENDENCY: Keys = keys("condition required restart", "", "");
pub(crate) const ATTACHMENT: Keys = keys(
    "aliases ipv4_address gw_priority",
    "ipv6_address link_local_ips mac_address driver_opts priority interface_name",
    "",
);
pub(crate) const NETWORK: Keys =
    keys("name external internal", "driver driver_opts ipam enable_ipv4 enable_ipv6 attachable labels", "");
pub(crate) const ENV_FILE: Keys = keys("path required format", "", "");
pub(crate) const MOUNT: Keys = keys("type source target read_only volume bind tmpfs", "consistency", "image");
pub(crate) const OF_TMPFS: Keys = keys("size mode", "", "");
pub(crate) const PORT: Keys = keys("target published host_ip protocol", "name mode app_protocol", "");
pub(crate) const OF_VOLUME: Keys = keys("nocopy", "labels", "subpath");
pub(crate) const OF_BIND: Keys = keys("create_host_path", "propagation selinux recursive", "");
pub(crate) const VOLUME: Keys = keys("name driver_opts", "driver external labels", "");
pub(crate) const GRANT: Keys = keys("source target mode", "uid gid", "");
pub(crate) const GRANTED: Keys =
    keys("name file content environment external", "labels", "driver driver_opts template_driver");

/// Each kind of mapping, with its place in a file. The reference is generated from this list.
const ALL: [(&str, &Keys); 21] = [
    ("the top of a file", &TOP),
    ("a service", &SERVICE),
    ("its `build`", &BUILD),
    ("its `healthcheck`", &HEALTH),
    ("its `depends_on`", &DEPENDENCY),
    ("its `deploy`", &DEPLOY),
    ("its `deploy.resources`", &RESOURCES),
    ("its `deploy.resources.limits`", &LIMITS),
    ("its `deploy.restart_policy`", &RESTART),
    ("its `env_file`", &ENV_FILE),
    ("its `ports`", &PORT),
    ("its `networks`", &ATTACHMENT),
    ("its `volumes`", &MOUNT),
    ("its `volumes.volume`", &OF_VOLUME),
    ("its `volumes.bind`", &OF_BIND),
    ("its `volumes.tmpfs`", &OF_TMPFS),
    ("its `secrets` and `configs`", &GRANT),
    ("`include`", &INCLUDE),
    ("`networks` at the top", &NETWORK),
    ("`volumes` at the top", &VOLUME),
    ("`secrets` and `configs` at the top", &GRANTED),
];

/// For each place in a file, the keys that are used, that have no effect, and that are refused, with spaces between them.
pub fn keys_by_place() -> impl Iterator<Item = (&'static str, [&'static str; 3])> {
    ALL.into_iter().map(|(place, keys)| (place, [keys.used, keys.idle, keys.refused]))
}

/// What the user should know.
#[derive(Default)]
pub(crate) struct Notes {
    idle: BTreeSet<String>,
    pub(crate) unset: BTreeSet<String>,
    others: Vec<String>,
}

impl Notes {
    pub(crate) fn add(&mut self, note: String) {
        if !self.others.contains(&note) {
            self.others.push(note);
        }
    }

    /// The simulation starts the service all the same, so that the rest of the project can be tested.
    pub(crate) fn add_refusal(&mut self, service: &str, why: &str) {
        self.add(format!("Docker would not start `{service}`, because {why}; here it starts"));
    }

    pub(crate) fn add_idle(&mut self, key: String) {
        self.idle.insert(key);
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        let list = |what: &str, names: BTreeSet<String>| {
            (!names.is_empty()).then(|| format!("{what}: {}", Vec::from_iter(names).join(", ")))
        };
        let lists = [
            list("these keys have no effect in the simulation", self.idle),
            list("these variables are not set, and count as empty", self.unset),
        ];
        lists
            .into_iter()
            .flatten()
            .chain(self.others)
            .map(|line| line.replace(char::is_control, "?"))
            .collect()
    }
}

/// Checks the keys of a mapping. A note names them after `prefix`.
pub(crate) fn check(map: &Node, keys: &Keys, prefix: &str, notes: &mut Notes) -> Result<()> {
    for (key, _) in map.entries()? {
        let (name, is_in) = (key.name(), |all: &str| all.split_whitespace().any(|known| known == key.name()));
        if is_in(keys.idle) {
            notes.add_idle(format!("{prefix}{name}"));
        } else if is_in(keys.refused) {
            return Err(refusal(key, &format!("`{prefix}{name}`")));
        } else if name.starts_with("x-storm") && (name != "x-stormglass" || keys.used != TOP.used) {
            notes.add(format!("`{name}` has no effect; the settings of Stormglass belong under `x-stormglass` at the top level"));
        } else if !is_in(keys.used) && !name.starts_with("x-") {
            let known = Vec::from_iter([keys.used, keys.idle].into_iter().flat_map(str::split_whitespace));
            let similar = stormglass_plan::problem::nearest(name, &known)
                .map(|other| format!("did you mean `{other}`?"))
                .or_else(|| {
                    known.contains(&"services").then(|| "services belong below `services:`".to_owned())
                });
            return Err(key.problem(&Problem {
                help: similar,
                ..Problem::new("", format!("Compose has no key `{prefix}{name}` here"))
            }));
        }
    }
    Ok(())
}

pub(crate) fn refusal(node: &Node, what: &str) -> stormglass_files::Diagnostics {
    let help =
        "to run without it, remove it or its service, or write `!reset null` for it in compose.override.yaml";
    node.problem(&Problem::new("", format!("the simulation does not support {what}")).help(help))
}
