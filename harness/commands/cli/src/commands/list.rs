//! `list`: systems, scenarios, faults, and everything else that scenarios can use.

mod settings;
mod metrics;

use std::io::Write;

use clap::{Args, ValueEnum};
use stormglass_explore::Subject;
use stormglass_files::parameters;
use stormglass_plan::fault::Target;
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::nemesis::Profile;
use stormglass_report::columns;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// List systems, scenarios, faults, and everything else that scenarios can use
#[derive(Debug, Args)]
#[command(after_help = "
    # List the scenarios of one system.
    list scenarios raft
    # List the settings that its scenarios can change.
    list settings raft
")]
pub(crate) struct List {
    /// Choose what to list
    what: Listing,
    /// List only these systems, folders, or patterns ('raft/bug-*')
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    /// With `settings`, print one line of JSON for each setting
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Listing {
    /// Systems under test
    Systems,
    /// Scenarios, and what must hold in them
    Scenarios,
    /// Kinds of faults, with their parameters
    Faults,
    /// Profiles of a nemesis, and the faults that they contain
    Profiles,
    /// Settings of systems for `[params]`, with their meanings, defaults and the ranges from which storms draw them
    Settings,
    /// Checks of each system
    Checks,
    /// Planted bugs of each system
    Bugs,
    /// Metrics that alerting rules can read, of systems or scenarios
    Metrics,
    /// Models for `check`
    Models,
}

impl List {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        if self.json && !matches!(self.what, Listing::Settings) {
            return Err(UsageError::new("only `list settings` has `--json`"));
        }
        let names = &self.names;
        let text = match self.what {
            Listing::Faults | Listing::Profiles | Listing::Models if !names.is_empty() => {
                return Err(UsageError::new(format!(
                    "`{}` has no effect: this list is the same for all systems",
                    names.join(" ")
                )));
            }
            Listing::Systems => systems(app, names)?,
            Listing::Scenarios => scenarios(app, names)?,
            Listing::Faults => faults(),
            Listing::Profiles => profiles(),
            Listing::Settings if self.json => settings::json(&subjects(app, names)?),
            Listing::Settings => settings::tables(&subjects(app, names)?),
            Listing::Checks => checks(app, names)?,
            Listing::Bugs => bugs(app, names)?,
            Listing::Metrics => metrics::table(app, names)?,
            #[cfg(feature = "formats")]
            Listing::Models => crate::history_models::table(),
            #[cfg(not(feature = "formats"))]
            Listing::Models => return Err(UsageError::needs_feature("`list models`", "formats")),
        };
        print(out, &text)?;
        Ok(ExitStatus::Ok)
    }
}

/// The systems with these names; all systems if there are no names.
fn subjects<'a>(app: &'a App, names: &[String]) -> Result<Vec<&'a Subject>, UsageError> {
    match names {
        [] => Ok(app.registry.subjects().collect()),
        names => names.iter().map(|name| app.system(name)).collect(),
    }
}

fn systems(app: &App, names: &[String]) -> Result<String, UsageError> {
    let rows = subjects(app, names)?.into_iter().map(|subject| {
        let (checks, bugs) = (subject.checks().len(), subject.bugs.len());
        [
            subject.name.to_owned(),
            checks.to_string(),
            bugs.to_string(),
            Vec::from_iter(subject.roles.iter().map(|it| it.0)).join(", "),
        ]
    });
    Ok(columns(["system", "checks", "bugs", "roles of its nodes"], rows))
}

fn scenarios(app: &App, names: &[String]) -> Result<String, UsageError> {
    let mut rows = Vec::new();
    let mut listed = if names.is_empty() { app.library.names_with_shipped()? } else { Vec::new() };
    for word in names {
        let mut more = app.select_with_shipped(word)?;
        more.retain(|name| !listed.contains(name));
        listed.append(&mut more);
    }
    app.note_left_out(names);
    for name in listed {
        let scenario = app.library.load(&name, &app.registry)?.scenario;
        rows.push([scenario.name, scenario.seeds.to_string(), scenario.about]);
    }
    Ok(columns(["scenario", "seeds", "what must hold"], rows))
}

fn checks(app: &App, names: &[String]) -> Result<String, UsageError> {
    let rows = subjects(app, names)?.into_iter().flat_map(|subject| {
        let row = |name: &str, about: &str| [subject.name, name, about].map(str::to_owned);
        subject.checks().into_iter().map(|check| row(check.name, check.about)).collect::<Vec<_>>()
    });
    Ok(columns(["system", "check", "what must hold"], rows))
}

/// One table for each family, with a row for each fault and each parameter. Units, targets and examples follow.
fn faults() -> String {
    let mut text = String::new();
    for family in Family::ALL {
        let kinds = Kind::ALL.iter().filter(|kind| kind.family() == family);
        let rows = kinds.flat_map(|&kind| {
            let head = [kind.name().to_owned(), String::new(), String::new(), kind.about().to_owned()];
            std::iter::once(head).chain(parameters::of_kind(kind).into_iter().map(|parameter| {
                let default = match parameter.default {
                    Some(default) => default,
                    None if parameter.required => "required".to_owned(),
                    None => String::new(),
                };
                [format!("  {}", parameter.name), parameter.unit, default, parameter.meaning]
            }))
        });
        let title = format!("{family} fault");
        text.push_str(&columns([&title, "unit", "default", "meaning"], rows));
        text.push_str("\n\n");
    }
    let units =
        parameters::units().into_iter().map(|unit| [unit.name, unit.meaning, unit.examples.join("  ")]);
    text.push_str(&columns(["unit", "meaning", "examples"], units));
    text.push_str("\n\n");
    let targets = Target::words().map(|(word, meaning)| [word, meaning].map(str::to_owned));
    text.push_str(&columns(["target", "meaning"], targets));
    let examples = Kind::ALL.iter().map(|kind| kind.example().to_owned());
    text.push_str("\n\nexamples for `inject =`\n  ");
    text.push_str(&examples.collect::<Vec<_>>().join("\n  "));
    text
}

fn profiles() -> String {
    let rows = Profile::ALL.into_iter().map(|profile| {
        let kinds: Vec<&str> = profile.kinds().map(Kind::name).collect();
        [profile.to_string(), kinds.len().to_string(), kinds.join(", ")]
    });
    columns(["profile", "kinds", "faults"], rows)
}

/// A paragraph for each bug, because its five facts do not fit in a row.
fn bugs(app: &App, names: &[String]) -> Result<String, UsageError> {
    let paragraphs = app.bugs(names)?.into_iter().map(|(subject, bug)| {
        format!(
            "{} {}\n  defect     {}\n  mirrors    {}\n  shows when {}\n  caught by  {}",
            subject.name,
            bug.name,
            bug.defect,
            bug.mirrors,
            bug.schedule,
            bug.caught_by.join(", ")
        )
    });
    Ok(paragraphs.collect::<Vec<_>>().join("\n\n"))
}
