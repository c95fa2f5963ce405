//! All state of a machine, and what it reports.

use std::collections::BTreeSet;

use stormglass_core::random::{Draws, mix};
use stormglass_tracer::Tracer;

use crate::clock::Clock;
use crate::descriptors::Files;
use crate::fs::FileSystem;
use crate::interface::{Config, Failure, Notice};
use crate::net::Network;
use crate::tasks::Tasks;

#[derive(Debug)]
pub(crate) struct Os {
    pub(crate) config: Config,
    pub(crate) tasks: Tasks,
    pub(crate) tracer: Tracer,
    pub(crate) clock: Clock,
    pub(crate) draws: Draws,
    pub(crate) files: Files,
    pub(crate) fs: FileSystem,
    pub(crate) network: Network,
    pub(crate) report: Report,
    pub(crate) short_io: crate::calls::ShortIo,
    /// Counts everything that may have made a file ready. While it stays the same, the scheduler need not look at files again.
    pub(crate) activity: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Report {
    pub(crate) notices: Vec<Notice>,
    pub(crate) digest: u64,
    /// The bytes that programs have written to standard output and standard error.
    pub(crate) output: u64,
    refused: BTreeSet<String>,
}

impl Report {
    /// Notes a call that is not supported.
    pub(crate) fn refuse(&mut self, what: String) {
        if self.refused.insert(what.clone()) {
            self.notices.push(Notice::Refused(what));
        }
    }

    pub(crate) const fn digest_word(&mut self, word: u64) {
        self.digest = mix(self.digest, word);
    }

    pub(crate) fn digest_bytes(&mut self, bytes: &[u8]) {
        self.digest_word(crc32fast::hash(bytes).into());
    }
}

impl Os {
    pub(crate) fn random_bytes(&mut self, len: usize) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(len + 8);
        while bytes.len() < len {
            bytes.extend(self.draws.next().to_le_bytes());
        }
        bytes.truncate(len);
        bytes
    }

    /// Checks the limits that calls can exceed.
    pub(crate) fn check_limits(&self) -> Result<(), Failure> {
        let limits = &self.config.limits;
        if self.report.output > limits.output {
            return Err(Failure::beyond(
                "output",
                format!("programs have printed more than {}", size(limits.output)),
            ));
        }
        if self.fs.used > limits.files {
            return Err(Failure::beyond(
                "files",
                format!("programs have files of more than {}", size(limits.files)),
            ));
        }
        if self.tasks.count() > limits.threads as usize {
            let message = format!("programs have more than {} processes and threads", limits.threads);
            return Err(Failure::beyond("threads", message));
        }
        Ok(())
    }

    /// Checks the real memory of all processes. This takes several real calls for each of them.
    pub(crate) fn check_memory(&self) -> Result<(), Failure> {
        let most = self.config.limits.memory;
        match self.tasks.resident() > most {
            true => {
                Err(Failure::beyond("memory", format!("programs use more than {} of memory", size(most))))
            }
            false => Ok(()),
        }
    }
}

impl From<stormglass_tracer::Error> for Failure {
    fn from(error: stormglass_tracer::Error) -> Failure {
        match crate::requirements::cure(error) {
            Some(cure) => Failure::new(format!("{error}; {cure}")),
            None => Failure::new(error.to_string()),
        }
    }
}

fn size(bytes: u64) -> String {
    let units = [(30, "GiB"), (20, "MiB"), (10, "KiB")];
    let unit = units.into_iter().find(|(shift, _)| bytes > 0 && bytes.is_multiple_of(1 << shift));
    unit.map_or_else(|| format!("{bytes} bytes"), |(shift, name)| format!("{} {name}", bytes >> shift))
}
