//! Looks inside the nodes of a run. It has a run of its own, so nothing that it does changes the result of a seed or a plan.

pub(crate) mod execution;
mod gdb;
mod pcap;

use std::io::{Read, Write};
use std::sync::Arc;

use stormglass_core::id::NodeId;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_explore::Case;
use stormglass_kernel::{MonitoredRun, World};
use stormglass_linux::{Machine, Stream};
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use crate::ending::{Ending, Surroundings};
use crate::system::checks::monitors::LIMITS;
use crate::system::factory::programs::Programs;
use crate::system::factory::rewinding::Rewinding;
use crate::system::host::shell::ShellSession;

/// One moment of a run of programs.
#[derive(Clone, Copy)]
#[allow(missing_docs, reason = "it is hidden")]
pub struct Inspection<'i> {
    pub case: &'i Case,
    pub seed: Seed,
    pub at: Time,
}

/// The threads of a node, or the reason why it has none.
type Threads = Result<Vec<String>, String>;
/// Both directions of a connection to gdb.
type Connection<'o> = (Box<dyn Read + Send>, Box<dyn Write + 'o>);

impl Inspection<'_> {
    /// For each of these nodes, or for all, its threads with their calls and stacks. The error says why there are none.
    pub fn stacks(&self, nodes: &[NodeId]) -> Result<Vec<(NodeId, Threads)>, String> {
        let mut run = self.run(nodes)?;
        let nodes = if nodes.is_empty() { run.plan.cluster.nodes().to_vec() } else { nodes.to_vec() };
        let threads = |node| (node, run.machine(node).map(|it| it.describe_threads(usize::MAX).collect()));
        Ok(nodes.into_iter().map(threads).collect())
    }

    /// Runs a command of the shell on a node. The run continues meanwhile, with its faults.
    pub fn execute(
        &self,
        node: NodeId,
        script: &str,
        outside: &mut dyn Surroundings,
    ) -> Result<Ending, String> {
        let mut run = self.run(&[node])?;
        run.machine(node)?;
        let target = run.world().node_mut(node).expect("it has a machine");
        let mut command = target.command();
        (command.path, command.has_input) = ("/bin/sh".to_owned(), true);
        command.arguments = ["sh", "-c", script].map(str::to_owned).into();
        target.host.shell = Some(ShellSession { command: Some(command), ..ShellSession::default() });
        run.world().wake(node);
        let mut refused = Vec::new();
        let status = loop {
            if let Some(status) = run.serve_shell(node, outside, &mut refused) {
                break status;
            }
            if outside.is_cancelled() {
                break Err("the command was stopped".to_owned());
            }
            if !run.step() {
                break Err(format!(
                    "the run ended at {} before the command did; start it earlier",
                    run.simulation.now()
                ));
            }
        };
        Ok(Ending { status, refused, hints: Vec::new(), digest: 0 })
    }

    /// Serves the remote protocol of gdb for a process of a node: that with this id or name, or else the oldest one that is no shell.
    /// `connect` is called when the moment is reached. `tell` gets what the user should know.
    pub fn debug<'o>(
        &self,
        (node, process): (NodeId, Option<&str>),
        connect: &mut dyn FnMut() -> Result<Connection<'o>, String>,
        tell: &dyn Fn(&str),
    ) -> Result<(), String> {
        gdb::serve(self, (node, process), connect, tell)
    }

    /// Writes all packets of the whole run in the format pcapng, and returns their number.
    pub fn write_packets(case: &Case, seed: Seed, out: &mut dyn Write) -> Result<usize, String> {
        pcap::write(Run::start(case, seed)?, out)
    }

    fn run(&self, nodes: &[NodeId]) -> Result<Run, String> {
        let mut run = Run::start(self.case, self.seed)?;
        let (all, end) = (run.plan.cluster.nodes(), run.plan.timeline.end);
        if let Some(unknown) = nodes.iter().find(|node| !all.contains(node)) {
            let names: Vec<String> = all.iter().map(ToString::to_string).collect();
            return Err(format!("there is no node {unknown}; the nodes are {}", names.join(", ")));
        }
        if self.at > end {
            return Err(format!("the run ends at {end}, before {}", self.at));
        }
        run.simulation.advance_to(self.at);
        match run.simulation.verdicts().iter().find(|verdict| verdict.check() == LIMITS) {
            Some(limit) => Err(format!("the run does not reach {}: {limit}", self.at)),
            None => Ok(run),
        }
    }
}

struct Run {
    simulation: Box<dyn Simulation>,
    plan: Arc<Plan>,
}

impl Run {
    fn start(case: &Case, seed: Seed) -> Result<Run, String> {
        let (plan, mut run) = case.start(seed).map_err(|problem| problem.message)?;
        let has_programs = run.as_any_mut().is_some_and(|run| run.is::<Rewinding>());
        has_programs
            .then_some(Run { simulation: run, plan })
            .ok_or_else(|| "the nodes of this run are no programs".to_owned())
    }

    fn rewinding(&mut self) -> &mut Rewinding {
        let run = self.simulation.as_any_mut().and_then(|run| run.downcast_mut());
        run.expect("its type was checked at the start")
    }

    fn world(&mut self) -> &mut World<Programs> {
        let run = self.rewinding().expose().and_then(|run| run.downcast_mut::<MonitoredRun<Programs>>());
        run.expect("only programs have such runs").world_mut()
    }

    fn step(&mut self) -> bool {
        self.simulation.step(Time::MAX)
    }

    fn machine(&mut self, node: NodeId) -> Result<&mut Machine, String> {
        let now = self.simulation.now();
        let machine = self.world().node_mut(node).and_then(|node| node.host.machine_mut());
        machine.ok_or_else(|| format!("{node} is down at {now}"))
    }

    /// Passes the input and the output of the command on a node. Returns its status when it has ended.
    fn serve_shell(
        &mut self,
        node: NodeId,
        outside: &mut dyn Surroundings,
        refused: &mut Vec<String>,
    ) -> Option<Result<u8, String>> {
        let now = self.simulation.now();
        let killed = || Some(Err(format!("the command was killed at {now}, with the program of {node}")));
        let processes = self.machine(node).map(|machine| machine.processes()).unwrap_or_default();
        let Some(shell) = self.world().node_mut(node).and_then(|it| it.host.shell.as_mut()) else {
            return killed();
        };
        shell.printed.drain(..).for_each(|(stream, bytes)| outside.print(stream == Stream::Error, &bytes));
        refused.append(&mut shell.refused);
        let is_gone = shell.started.is_some_and(|(_, own)| processes.iter().all(|(id, _)| *id != own));
        if shell.status.is_some() || is_gone {
            return shell.status.take().or_else(killed);
        }
        if std::mem::take(&mut shell.wants_input) && shell.input.is_none() {
            shell.input = Some(outside.input());
            self.world().wake(node);
        }
        None
    }
}
