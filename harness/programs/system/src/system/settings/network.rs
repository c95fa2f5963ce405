//! The networks of a group, its further names there, and its settings of TCP and of lookups.

use stormglass_files::programs::Program;
use stormglass_linux::net::Sysctls;
use stormglass_plan::problem::Problem;

use super::template::Scope;

/// All names are in lower case.
pub(crate) struct NetworkSettings {
    pub(crate) container_name: Option<String>,
    /// Each with the aliases there. Without any, the group is on all networks.
    pub(crate) networks: Vec<(String, Vec<String>)>,
    /// Each name with the index of its group.
    pub(crate) links: Vec<(String, usize)>,
    pub(crate) sysctls: Sysctls,
    pub(crate) resolver_options: Vec<String>,
}

impl NetworkSettings {
    /// Checks the settings in the table at `path`.
    pub(super) fn new(group: &Program, scope: &Scope<'_>, path: &str) -> Result<NetworkSettings, Problem> {
        let (mut sysctls, known) = (Sysctls::default(), Vec::from_iter(Sysctls::names()));
        for (name, value) in &group.sysctls {
            let at = format!("{path}.sysctls.\"{name}\"");
            if !known.contains(&&name[..]) {
                return Err(Problem::unknown(at, "setting", name, &known));
            }
            let refusal =
                |valid| Problem::new(at, format!("Linux refuses `{value}` for {name}")).expected(valid);
            sysctls.set_named(name, value).map_err(refusal)?;
        }
        let lower = |name: &String| name.to_ascii_lowercase();
        let networks =
            group.networks.iter().map(|it| (lower(&it.name), it.aliases.iter().map(lower).collect()));
        Ok(NetworkSettings {
            container_name: group.container_name.as_ref().map(lower),
            networks: networks.collect(),
            links: group
                .links
                .iter()
                .filter_map(|(alias, name)| Some((lower(alias), scope.group(name)?)))
                .collect(),
            sysctls,
            resolver_options: group.dns_options.clone(),
        })
    }

    /// The name of its container, and its aliases on any network.
    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        self.container_name.iter().chain(self.networks.iter().flat_map(|(_, aliases)| aliases))
    }
}
