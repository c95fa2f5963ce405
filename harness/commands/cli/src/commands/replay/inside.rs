//! The options of `replay` that look inside programs: their stacks, a command beside them, a debugger, and their packets.

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use stormglass_core::id::Address;
use stormglass_core::time::Duration;
use stormglass_runner::single_run::SingleRun;

use crate::exit::{ExitStatus, UsageError};

#[derive(Debug, Args)]
#[group(id = "inside", multiple = false, conflicts_with_all = ["save_files", "step", "trace", "log", "availability", "format"])]
struct Look {
    /// Show each thread at the time of --at, with its stack and the call in which it waits
    #[arg(long, requires = "at", help_heading = "Options to inspect real programs")]
    stacks: bool,
    /// Run this shell command on the --node from the time of --at, with its files and network. Use `sh -i` for an interactive shell
    #[arg(long, value_name = "COMMAND", requires_all = ["at", "node"], help_heading = "Options to inspect real programs")]
    exec: Option<String>,
    /// Halt a program of the --node at the time of --at, and wait for gdb on this port of 127.0.0.1. Without a port, use standard input and output, for
    /// `target remote | COMMAND`
    #[arg(long, value_name = "PORT", num_args = 0..=1, requires_all = ["at", "node"], help_heading = "Options to inspect real programs")]
    gdb: Option<Option<u16>>,
    /// Write all packets of programs to this file, for Wireshark
    #[arg(
        long,
        value_name = "FILE",
        conflicts_with = "at",
        help_heading = "Options to inspect real programs"
    )]
    pcap: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(super) struct Inside {
    #[command(flatten)]
    look: Look,
    /// Attach gdb to the process with this id or program name [default: the oldest one that is not a shell]
    #[arg(long, value_name = "PROCESS", requires = "gdb", help_heading = "Options to inspect real programs")]
    process: Option<String>,
}

impl Inside {
    /// The option that is given.
    pub(super) fn option(&self) -> Option<&'static str> {
        let Look { stacks, exec, gdb, pcap } = &self.look;
        let given = [
            ("--stacks", *stacks),
            ("--exec", exec.is_some()),
            ("--gdb", gdb.is_some()),
            ("--pcap", pcap.is_some()),
        ];
        given.into_iter().find(|(_, is_given)| *is_given).map(|(option, _)| option)
    }

    /// Whether a process is named without a debugger.
    pub(super) fn has_idle_process(&self) -> bool {
        self.process.is_some() && self.look.gdb.is_none()
    }

    pub(super) fn check(
        &self,
        hosts: &[Address],
        has_programs: bool,
        system: &str,
    ) -> Result<(), UsageError> {
        let Some(option) = self.option() else { return Ok(()) };
        let client = hosts.iter().find(|host| host.node().is_none());
        Err(UsageError::new(match client {
            _ if !has_programs => format!(
                "{option} needs programs, and the nodes of `{system}` are Rust code; try --at or --step"
            ),
            Some(client) => format!("{client} is a client, and {option} needs a node such as n1"),
            None if hosts.len() > 1 && !self.look.stacks => format!("{option} takes only one --node"),
            None => return Ok(()),
        }))
    }

    #[cfg(not(feature = "programs"))]
    pub(super) fn execute(
        &self,
        _: &SingleRun,
        _: Duration,
        _: &[Address],
        _: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        Err(UsageError::needs_feature(
            self.process.as_ref().map_or(self.option().unwrap_or_default(), |_| "--gdb"),
            "programs",
        ))
    }
}

#[cfg(feature = "programs")]
mod programs {
    use std::io::{self, BufRead, IsTerminal, Read};
    use std::net::{Ipv4Addr, TcpListener};

    use stormglass_core::id::NodeId;
    use stormglass_core::time::Time;
    use stormglass_programs::{Inspection, Surroundings};

    use super::*;
    use crate::commands::exec;
    use crate::files;
    use crate::output::{notice, print};

    impl Inside {
        pub(in super::super) fn execute(
            &self,
            run: &SingleRun,
            at: Duration,
            hosts: &[Address],
            out: &mut dyn Write,
        ) -> Result<ExitStatus, UsageError> {
            let inspection = Inspection { case: &run.case, seed: run.seed, at: Time::ZERO + at };
            let nodes: Vec<NodeId> = hosts.iter().filter_map(|host| host.node()).collect();
            match &self.look {
                Look { exec: Some(script), .. } => {
                    let ending =
                        inspection.execute(nodes[0], script, &mut Terminal { out, is_closed: false });
                    return Ok(exec::conclude(&ending.map_err(UsageError::new)?));
                }
                Look { gdb: Some(port), .. } => self.debug(inspection, nodes[0], *port, out)?,
                Look { pcap: Some(file), .. } => {
                    let mut count = 0;
                    files::replace_binary(file, &mut |to| {
                        count =
                            Inspection::write_packets(&run.case, run.seed, to).map_err(UsageError::new)?;
                        Ok(())
                    })?;
                    print(out, &format!("wrote {count} packets to {}", file.display()))?;
                    notice("note: secrets are not masked in these packets");
                }
                _ => {
                    for (node, threads) in inspection.stacks(&nodes).map_err(UsageError::new)? {
                        let heading =
                            |count: usize| format!("{node} at {} has {count} threads", inspection.at);
                        let lines =
                            threads.map_or_else(|why| vec![why], |it| [vec![heading(it.len())], it].concat());
                        print(out, &format!("{}\n", lines.join("\n  ")))?;
                    }
                }
            }
            Ok(ExitStatus::Ok)
        }

        fn debug(
            &self,
            inspection: Inspection<'_>,
            node: NodeId,
            port: Option<u16>,
            out: &mut dyn Write,
        ) -> Result<(), UsageError> {
            let listen = |port| {
                TcpListener::bind((Ipv4Addr::LOCALHOST, port))
                    .map_err(|error| UsageError::new(format!("cannot listen on 127.0.0.1:{port}: {error}")))
            };
            let (listener, mut out) = (port.map(listen).transpose()?, Some(out));
            if listener.is_none() && io::stdin().is_terminal() {
                return Err(UsageError::new(
                    "--gdb needs a port, unless gdb starts this command: type `target remote | ` before it",
                ));
            }
            let mut connect = || -> io::Result<(Box<dyn Read + Send>, Box<dyn Write + '_>)> {
                let Some(listener) = &listener else {
                    return Ok((Box::new(io::stdin()), Box::new(out.take().expect("gdb connects once"))));
                };
                notice(&format!("{node} is halted; in gdb, type `target remote {}`", listener.local_addr()?));
                let (stream, _) = listener.accept()?;
                stream.set_nodelay(true)?;
                Ok((Box::new(stream.try_clone()?), Box::new(stream)))
            };
            let connect = &mut || connect().map_err(|error| format!("gdb cannot connect: {error}"));
            inspection
                .debug((node, self.process.as_deref()), connect, &|text| notice(text))
                .map_err(UsageError::new)
        }
    }

    struct Terminal<'t> {
        out: &'t mut dyn Write,
        is_closed: bool,
    }

    impl Surroundings for Terminal<'_> {
        fn print(&mut self, is_error: bool, bytes: &[u8]) {
            self.is_closed |= exec::print(self.out, is_error, bytes).is_err();
        }

        /// Whole lines, so that the run does not depend on how the input arrives.
        fn input(&mut self) -> Vec<u8> {
            let mut line = Vec::new();
            _ = io::stdin().lock().read_until(b'\n', &mut line);
            line
        }

        fn is_cancelled(&self) -> bool {
            self.is_closed
        }
    }
}
