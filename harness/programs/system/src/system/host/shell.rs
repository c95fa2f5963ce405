//! A command that a user runs on a node. Its output and its end are no part of the node's log.

use stormglass_linux::{Command, Exit, Host, Job, Machine, Notice, Stream};

#[derive(Default)]
pub(crate) struct ShellSession {
    /// Until it has started.
    pub(crate) command: Option<Command>,
    /// Its job, and the id of its first process.
    pub(crate) started: Option<(Job, i32)>,
    pub(crate) wants_input: bool,
    /// The next bytes of its input. No bytes end that.
    pub(crate) input: Option<Vec<u8>>,
    pub(crate) printed: Vec<(Stream, Vec<u8>)>,
    pub(crate) refused: Vec<String>,
    pub(crate) status: Option<Result<u8, String>>,
}

impl ShellSession {
    /// Starts the command, or passes its input.
    pub(crate) fn proceed(&mut self, machine: &mut Machine, host: &mut Host<'_>) {
        match self.command.take().map(|command| machine.spawn(&command, host)) {
            Some(Ok(job)) => self.started = machine.processes().last().map(|(id, _)| (job, *id)),
            Some(Err(failure)) => self.status = Some(Err(failure.message)),
            None => {}
        }
        match (self.started, self.input.take()) {
            (Some((job, _)), Some(bytes)) if bytes.is_empty() => machine.close_input(job),
            (Some((job, _)), Some(bytes)) => machine.write_input(job, &bytes),
            _ => {}
        }
    }

    /// Whether the notice is only about the command.
    pub(super) fn takes(&mut self, notice: &Notice) -> bool {
        let is_own = |job: &Job| self.started.is_some_and(|(own, _)| own == *job);
        match notice {
            Notice::Output(job, stream, bytes) if is_own(job) => self.printed.push((*stream, bytes.clone())),
            Notice::WantsInput(job) if is_own(job) => self.wants_input = true,
            Notice::Exited(job, Exit::Status(status)) if is_own(job) => self.status = Some(Ok(*status)),
            Notice::Exited(job, Exit::Signal(signal)) if is_own(job) => self.status = Some(Ok(128 + signal)),
            Notice::Refused(call) => self.refused.push(call.clone()),
            Notice::Failed(failure) => {
                self.status = Some(Err(failure.message.clone()));
                return false;
            }
            _ => return false,
        }
        true
    }
}
