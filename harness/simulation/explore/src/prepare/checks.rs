//! The lists of checks in scenarios and plans.

use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_subject::judge::WITHIN_BOUNDS;
use stormglass_subject::{CheckInfo, Migrations};

use crate::names::{OUTSIDE, PANIC};
use crate::report::ALERTS;

/// Replaces a list such as `["-recovers"]` with all other checks.
pub(super) fn expand_exceptions(
    checks: &[CheckInfo],
    counted: &mut Option<Vec<String>>,
) -> Result<(), Problem> {
    let Some(names) = counted else { return Ok(()) };
    // A list of the checks that count does not turn off the bounds of figures, unless it says so.
    let accepts = |name: &String| name.strip_prefix('-') == Some(WITHIN_BOUNDS.name);
    if names.iter().any(|name| !name.starts_with('-'))
        && names.iter().all(|name| !name.starts_with('-') || accepts(name))
    {
        if names.iter().any(accepts) {
            names.retain(|name| !accepts(name));
        } else if checks.contains(&WITHIN_BOUNDS) && !names.iter().any(|name| name == WITHIN_BOUNDS.name) {
            names.push(WITHIN_BOUNDS.name.to_owned());
        }
        return Ok(());
    }
    if names.is_empty() {
        return Ok(());
    }
    let all: Vec<&str> = checks.iter().map(|check| check.name).collect();
    for (index, name) in names.iter().enumerate() {
        let path = format!("checks[{index}]");
        match name.strip_prefix('-') {
            Some(check @ (ALERTS | "availability")) => {
                let problem = Problem::new(
                    path,
                    format!("`{check}` is always on, because it judges what the scenario itself asserts"),
                );
                return Err(problem.help(format!("remove [{check}] instead")));
            }
            Some(check) if all.contains(&check) => {}
            Some(check) => return Err(Problem::unknown(path, "check", check, &all)),
            None => {
                let problem = Problem::new(
                    path,
                    format!("`{name}` is turned on, and other checks are turned off with `-`"),
                );
                return Err(problem.help("name either the checks that count, or those that do not"));
            }
        }
    }
    *names = all
        .into_iter()
        .filter(|check| names.iter().all(|name| name[1..] != **check))
        .map(str::to_owned)
        .collect();
    Ok(())
}

/// Returns an error if a file names a check that is not in `checks` and was not removed.
pub(super) fn known_checks(
    checks: &[CheckInfo],
    migrations: &Migrations,
    counted: Option<&[String]>,
    expect: Option<&Expect>,
) -> Result<(), Problem> {
    let checks: Vec<&str> = checks.iter().map(|check| check.name).collect();
    let known = |path: &str, names: &[String], more: &[&str]| {
        let wrong = names.iter().position(|name| {
            !checks.contains(&&name[..]) && !more.contains(&&name[..]) && !migrations.is_removed_check(name)
        });
        let problem =
            wrong.map(|index| Problem::unknown(format!("{path}[{index}]"), "check", &names[index], &checks));
        problem.map_or(Ok(()), Err)
    };
    known("checks", counted.unwrap_or_default(), &[])?;
    match expect {
        // Any run can violate these, although no system lists them.
        Some(Expect::ViolatedBy(names)) => known("expect.violated-by", names, &[PANIC, OUTSIDE]),
        _ => Ok(()),
    }
}
