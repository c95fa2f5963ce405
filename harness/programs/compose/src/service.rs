//! The keys of a group that follow from one service alone: its image, command, environment and health check.

use std::path::Path;

use stormglass_files::variables::{Form, words};
use toml::{Table, Value};

use crate::environment::{self, value_of};
use crate::keys::{self, Notes};
use crate::node::{Node, Result, cleaned, portable};
use crate::project::Project;
use crate::variables::{setting, verbatim};
use crate::{life, privileges};

pub(crate) fn set(table: &mut Table, key: &str, value: Option<impl Into<Value>>) {
    let is_empty = |value: &Value| value.as_table().is_some_and(Table::is_empty) && key != "health";
    table.extend(value.map(Into::into).filter(|value| !is_empty(value)).map(|value| (key.to_owned(), value)));
}

pub(crate) fn group(name: &Node, service: &Node, project: &Project, notes: &mut Notes) -> Result<Table> {
    keys::check(service, &keys::SERVICE, "", notes)?;
    for key in ["network_mode", "pid", "ipc"] {
        match (service.get(key), service.text_of(key)?) {
            (Some(node), Some(mode))
                if mode.contains(':') || key != "ipc" && ["host", "none"].contains(&mode) =>
            {
                return Err(keys::refusal(node, &format!("`{key}: {mode}`")));
            }
            (Some(_), _) => notes.add_idle(key.to_owned()),
            (None, _) => {}
        }
    }
    let (mut group, nonempty) =
        (Table::new(), |key| service.text_of(key).map(|text| text.filter(|it| !it.is_empty())));
    let built =
        service.get("build").map(|_| format!("{}-{}", project.name, name.name().to_ascii_lowercase()));
    let image = nonempty("image")?
        .map(str::to_owned)
        .or(built)
        .ok_or_else(|| name.error("the service has neither `image` nor `build`"))?;
    set(&mut group, "image", Some(image));
    set(&mut group, "build", service.get("build").map(|it| build(it, project, notes)).transpose()?);
    set(&mut group, "pull", (service.text_of("pull_policy")? == Some("never")).then_some(false));
    for key in ["command", "entrypoint"] {
        set(&mut group, key, service.get(key).map(|it| command(it, notes)).transpose()?);
    }
    set(&mut group, "env", Some(environment::of_service(service, project, notes)?));
    set(&mut group, "folder", nonempty("working_dir")?.and(verbatim(service, "working_dir")?));
    set(&mut group, "user", nonempty("user")?.and(verbatim(service, "user")?));
    set(
        &mut group,
        "open-input",
        (service.flag_of("stdin_open")? || service.flag_of("tty")?).then_some(true),
    );
    set(&mut group, "health", service.get("healthcheck").map(|it| health(it, notes)).transpose()?);
    set(&mut group, "hosts", Some(hosts(service, notes)?));
    life::add_to(&mut group, service, notes)?;
    privileges::add_to(&mut group, service, notes)?;
    Ok(group)
}

fn build(node: &Node, project: &Project, notes: &mut Notes) -> Result<Table> {
    keys::check(node, &keys::BUILD, "build.", notes)?;
    let (mut table, context) =
        (Table::new(), node.get("context").cloned().unwrap_or_else(|| node.with_text(".")));
    let is_remote = context.text()?.contains("://") || context.name().starts_with("git@");
    let (folder, file) = (context.path()?, node.text_of("dockerfile")?);
    set(
        &mut table,
        "context",
        Some(if is_remote { setting(&context, Form::Verbatim)? } else { portable(&folder).into() }),
    );
    set(
        &mut table,
        "file",
        file.map(
            |file| {
                if is_remote { file.to_owned() } else { portable(&cleaned(&folder.join(Path::new(file)))) }
            },
        ),
    );
    set(&mut table, "text", verbatim(node, "dockerfile_inline")?);
    set(&mut table, "target", verbatim(node, "target")?);
    set(&mut table, "network", verbatim(node, "network")?);
    let mut args = Table::new();
    for (name, value) in node.entries_of("args")? {
        set(&mut args, name.name(), value_of(name, value, project, Form::Verbatim)?);
    }
    set(&mut table, "args", Some(args));
    Ok(table)
}

fn words_of(words: &[Node]) -> Result<Vec<Value>> {
    words.iter().map(|word| setting(word, Form::Escaped)).collect()
}

fn command(node: &Node, notes: &mut Notes) -> Result<Value> {
    let Some(text) = node.as_text() else { return Ok(words_of(node.items()?)?.into()) };
    let is_cut = words::split(text).is_some_and(|(_, is_cut)| is_cut);
    if is_cut && !text.trim_end().ends_with([';', '&']) {
        notes.add(format!("no shell runs the command in line {} of {}, so it ends at its first `;`, `&`, `|`, `<` or `>`, as in Compose", node.place.0, node.file.source.file));
    }
    if text.contains('\u{a0}') {
        notes.add(format!(
            "the command in line {} of {} has a no-break space, which separates no words",
            node.place.0, node.file.source.file
        ));
    }
    setting(node, Form::Words)
}

fn health(node: &Node, notes: &mut Notes) -> Result<Table> {
    keys::check(node, &keys::HEALTH, "healthcheck.", notes)?;
    let mut table = Table::new();
    let mut in_shell = |words: Vec<Value>| {
        set(&mut table, "in-shell", Some(true));
        words
    };
    let command = match node.get("test") {
        _ if node.flag_of("disable")? => Some(Vec::new()),
        None => None,
        Some(test) if test.as_text().is_some() => Some(in_shell(vec![setting(test, Form::Escaped)?])),
        Some(test) => match test.items()?.iter().map(Node::text).collect::<Result<Vec<_>>>()?[..] {
            [] => None,
            ["NONE", ..] => Some(Vec::new()),
            ["CMD", _, ..] => Some(words_of(&test.items()?[1..])?),
            ["CMD-SHELL", _, ..] => Some(in_shell(words_of(&test.items()?[1..])?)),
            _ => return Err(test.error("this must be `NONE`, or `CMD` or `CMD-SHELL` with a command")),
        },
    };
    set(&mut table, "command", command);
    set(&mut table, "retries", node.get("retries").map(Node::number).transpose()?);
    for key in ["interval", "timeout", "start_period", "start_interval"] {
        set(&mut table, &key.replace('_', "-"), node.get(key).map(life::duration).transpose()?);
    }
    Ok(table)
}

fn hosts(service: &Node, notes: &mut Notes) -> Result<Table> {
    let mut table = Table::new();
    for (name, address) in service.entries_of("extra_hosts")? {
        match address.items().ok().and_then(<[_]>::first).unwrap_or(address).text()?.trim_matches(['[', ']'])
        {
            "host-gateway" => notes.add_idle("host-gateway in extra_hosts".to_owned()),
            text if text.parse::<std::net::IpAddr>().is_ok() => set(&mut table, name.name(), Some(text)),
            _ => return Err(address.error("this must be an IP address")),
        }
    }
    Ok(table)
}
