//! The table `[params.roles]`.

use stormglass_core::system::Role;
use stormglass_files::programs::{RoleBounds, Settings};
use stormglass_plan::problem::Problem;

use super::group::Group;

/// The bounds of a scenario, checked.
pub(crate) fn bounds(settings: &Settings, groups: &[Group]) -> Result<Vec<(Role, RoleBounds)>, Problem> {
    let known: Vec<&str> = groups.iter().flat_map(|group| &group.roles).map(|(role, _)| role.0).collect();
    let checked = |(name, bounds): (&String, &RoleBounds)| {
        let path = format!("params.roles.\"{name}\"");
        let role = known
            .iter()
            .find(|&role| role == name)
            .ok_or_else(|| Problem::unknown(&path, "role with a pattern", name, &known))?;
        match (bounds.least, bounds.most) {
            (None, None) => Err(Problem::new(path, "the role has no bound").expected("`most` or `least`")),
            (Some(least), Some(most)) if least > most => {
                Err(Problem::new(path, "`least` is more than `most`"))
            }
            (_, None) if bounds.only_without_faults || !bounds.overlap.is_zero() => {
                Err(Problem::new(path, "`overlap` and `only-without-faults` need `most`"))
            }
            _ => Ok((Role(role), *bounds)),
        }
    };
    settings.roles.iter().map(checked).collect()
}
