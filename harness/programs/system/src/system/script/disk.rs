//! Runs a command among the files of a stopped node.

use stormglass_core::disk::Disk;
use stormglass_core::time::{Duration, Time};
use stormglass_linux::{Exit, Notice, Stream};

use crate::system::host::errors::not_written;
use crate::system::host::member::Member;
use crate::system::sandbox::{Sandbox, Stuck};
use crate::system::settings::command_line::CommandLine;
use crate::system::settings::given_files::HostFile;

const LONGEST: Duration = Duration::from_secs(600);

/// Returns the changed disk, and what the command has printed. `member` is the node.
pub(super) fn change(
    member: &Member,
    disk: &Disk,
    words: &[String],
    now: Time,
) -> Result<(Disk, String), String> {
    let group = member.layout.position(member.address.node().expect("only nodes have a disk")).0;
    let launch = member.settings.groups[group].launch();
    let mut config = launch.config(member);
    config.host.neighbourhood = Default::default();
    config.host.volumes.retain(|volume| volume.shared.is_none());
    let date = member.settings.date() + now.since(Time::ZERO);
    let mut sandbox = Sandbox::boot_from(disk.clone(), config, date, 0).map_err(|failure| failure.message)?;
    for HostFile { path, bytes, permissions } in launch.files_for(member) {
        let written = sandbox.with(|machine, host| match machine.is_on_disk(&path) {
            true => Ok(()),
            false => machine.write_file_with(&path, &bytes, permissions, host),
        });
        written.map_err(|error| not_written((path, error)))?;
    }
    // Only the programs of an image are found by their names.
    let first = if launch.container.image.is_some() { None } else { Some("/usr/bin/env".to_owned()) };
    let arguments = Vec::from_iter(first.into_iter().chain(words.iter().cloned()));
    let mut command = launch.command_for(&CommandLine::of_path(arguments[0].clone()), member);
    command.arguments = arguments;

    let (mut output, mut errors) = (Vec::new(), Vec::new());
    let result = sandbox.run(&command, LONGEST, &mut |_, _, notices| {
        for notice in notices {
            match notice {
                Notice::Output(_, Stream::Out, bytes) => output.extend(bytes),
                Notice::Output(_, Stream::Error, bytes) => errors.extend(bytes),
                _ => {}
            }
        }
        true
    });
    let why = match result {
        Ok(Exit::Status(0)) => match sandbox.into_disk() {
            Some(disk) => return Ok((disk, String::from_utf8_lossy(&output).into_owned())),
            None => "meets a fault of the disk".to_owned(),
        },
        Ok(exit) => exit.to_string(),
        Err(Stuck::Failed(failure)) => format!("fails: {failure}"),
        Err(_) => format!("does not end within {LONGEST}; it reaches no other host"),
    };
    Err(format!(
        "on the disk of {}, `{}` {why}\n{}",
        member.address,
        words[0],
        String::from_utf8_lossy(&errors)
    ))
}
