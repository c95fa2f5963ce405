//! Carries out the steps of a script in the world of its run.

use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::Director;
use stormglass_plan::script::PATIENCE;

use super::disk;
use super::names::Names;
use super::process::{Order, Request, ScriptProcess};
use super::step::{self, Cue, Goal, Lines, Step};
use super::waits::{Found, Messages, Wait, given_up, journal};
use crate::system::host::context::HostSystem;
use crate::system::host::event::Failure;
use crate::system::host::member::Member;
use crate::system::nodes::ProgramNode;
use crate::system::output::text::{excerpt, interned};

#[derive(Clone)]
pub(crate) struct Stage {
    pub(crate) process: ScriptProcess,
    /// The host of the script.
    member: Member,
    phase: Phase,
    patience: Duration,
    waits: Vec<Wait>,
    /// The lines for which faults wait, each with the position from which they count.
    cues: Vec<(Lines, usize)>,
    messages: Messages,
    /// How many faults and storms it has begun.
    begun: usize,
    /// When it last began or ended one, and how many entries the journal had then.
    changed: (Time, usize),
    /// Where it last took a step.
    place: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    New,
    Running,
    /// Its host has yet to report the end.
    Ending,
}

impl Stage {
    pub(crate) fn new(member: Member) -> Stage {
        Stage {
            process: ScriptProcess::default(),
            member,
            phase: Phase::New,
            patience: PATIENCE,
            waits: Vec::new(),
            cues: Vec::new(),
            messages: Messages::default(),
            begun: 0,
            changed: (Time::ZERO, 0),
            place: None,
        }
    }

    /// Follows one event of the run.
    pub(crate) fn direct<S: HostSystem<Node = ProgramNode>>(&mut self, world: &mut Director<'_, S>) {
        if self.process.has_ended {
            return world.finish();
        }
        let is_woken = !self.process.orders.is_empty();
        if self.phase == Phase::New {
            self.phase = Phase::Running;
            self.wait(None, Goal::Ready(world.plan().cluster.nodes().to_vec()), None, world);
        }
        if self.phase == Phase::Running
            && let Err(end) = self.proceed(world)
        {
            self.phase = Phase::Ending;
            self.process.orders.push(Order::End(end));
        }
        if !is_woken && !self.process.orders.is_empty() {
            world.wake();
        }
    }

    /// The error is the end of the script, with its failure if it has one.
    fn proceed<S: HostSystem<Node = ProgramNode>>(
        &mut self,
        world: &mut Director<'_, S>,
    ) -> Result<(), Option<Failure>> {
        self.cues.retain_mut(|(lines, position)| {
            let found = journal(world).find(position, |host, entry| lines.fits(host, entry));
            let found =
                found.and_then(|it| it.as_ref()).map(|(host, line)| (host.node(), excerpt(line.text())));
            let Some((Some(node), line)) = found else { return true };
            announce(&format!("sees that {node} has logged `{line}`"), None, world);
            world.notice(interned(&lines.text), node);
            false
        });
        for request in std::mem::take(&mut self.process.requests) {
            match request {
                Request::Step(question, words) => self.take_step(question, &words, world)?,
                Request::Withdrawn(question) => self.waits.retain(|wait| wait.question != Some(question)),
                Request::Ended(None) => {
                    let places = self
                        .waits
                        .iter()
                        .map(|it| it.place.as_deref().map(|place| format!(" at {}", excerpt(place))));
                    let doubt = |place: Option<String>| {
                        Order::Doubt(format!(
                            "the script has ended before its wait{} did",
                            place.unwrap_or_default()
                        ))
                    };
                    self.process.orders.extend(places.map(doubt));
                    return Err(world.steps().heal().err().map(|why| Failure::new(&why, None)));
                }
                Request::Ended(failure) => return Err(failure),
            }
        }
        let mut index = 0;
        while let Some(wait) = self.waits.get_mut(index) {
            match wait.poll(&mut self.messages, Names(&self.member), world) {
                Some(found) => self.finish_wait(index, found, world),
                None if world.now() >= wait.deadline => return Err(Some(wait.failure(world))),
                None => index += 1,
            }
        }
        world.steps().exceeded_limit().map_or(Ok(()), |limit| {
            let last = self
                .place
                .iter()
                .map(|place| format!("its last step began at {place}\n"))
                .collect::<String>();
            let text = format!(
                "the script has not returned after {limit}\n{last}if it needs longer, raise its time limit"
            );
            Err(Some(Failure::new(&text, None)))
        })
    }

    fn take_step<S: HostSystem<Node = ProgramNode>>(
        &mut self,
        question: u64,
        words: &[String],
        world: &mut Director<'_, S>,
    ) -> Result<(), Failure> {
        let (place, words) = step::place(words);
        self.place = place.map(excerpt).or(self.place.take());
        let answer = match Step::read(&words, Names(&self.member)) {
            Ok(Step::GiveUp(text)) => return Err(given_up(Failure::new(&text, place), world)),
            Ok(step) => self.execute(step, (question, &words, place), world),
            Err(why) => Err(why),
        };
        let answer = answer.map_err(|why| Failure::new(&why, place))?;
        self.process.orders.extend(answer.map(|text| Order::Answer { question, text, ends_wait: false }));
        Ok(())
    }

    /// Returns the answer, unless the step waits.
    fn execute<S: HostSystem<Node = ProgramNode>>(
        &mut self,
        step: Step,
        (question, words, place): (u64, &[&str], Option<&str>),
        world: &mut Director<'_, S>,
    ) -> Result<Option<String>, String> {
        if matches!(step, Step::Begin(..) | Step::End(_) | Step::Heal | Step::Storm { .. }) {
            self.changed = (world.now(), journal(world).len());
        }
        let name = |verb: &str| {
            place.map_or_else(
                || format!("`{}`", excerpt(words.join(" "))),
                |at| format!("`{verb}` at {}", excerpt(at)),
            )
        };
        let goal = match step {
            Step::Begin(verb, fault, cue) => {
                let after = cue.map(|cue| match cue {
                    Cue::Point(trigger) => trigger,
                    Cue::Line(lines) => step::condition(&self.cues.push_mut((lines, self.changed.1)).0.text),
                });
                self.begun = world.steps().inject(fault, after, name(&verb))? + 1;
                return Ok(Some(format!("{}\n", self.begun - 1)));
            }
            Step::EachFault => {
                self.begun = world.steps().each_fault(name("each-fault"))? + 1;
                return Ok(Some(format!("{}\n", self.begun - 1)));
            }
            Step::Storm { span, waits } => {
                self.begun = world.steps().storm(span, name("storm"))? + 1;
                if !waits {
                    return Ok(Some(format!("{}\n", self.begun - 1)));
                }
                Goal::StormEnd(self.begun - 1)
            }
            Step::After(trigger) => Goal::Point(world.steps().watch(&trigger)?, trigger.to_string()),
            Step::Wait(Goal::Message(fault) | Goal::StormEnd(fault)) | Step::Held(fault)
                if fault >= self.begun =>
            {
                return Err(format!("the script has no fault {fault}"));
            }
            Step::Wait(goal) => goal,
            other => return self.answer_at_once(other, place, world).map(Some),
        };
        if let Goal::Role(role, _) = &goal {
            self.check_role(role, world.system())?;
        }
        self.wait(Some(question), goal, place, world);
        Ok(None)
    }

    fn answer_at_once<S: HostSystem<Node = ProgramNode>>(
        &mut self,
        step: Step,
        place: Option<&str>,
        world: &mut Director<'_, S>,
    ) -> Result<String, String> {
        let names = Names(&self.member);
        match step {
            Step::End(fault) => world.steps().end(fault)?,
            Step::Heal => world.steps().heal()?,
            Step::Settle { message, is_delivered } => {
                world.settle(self.messages.id(message)?, is_delivered)?;
            }
            Step::Patience(span) => self.patience = span,
            Step::Note(text) => announce(&excerpt(text), place, world),
            Step::Fail(text) => return Err(text),
            Step::Hosts => return Ok(names.listing()),
            Step::Held(fault) => return Ok(self.messages.lines(fault, names, world)),
            Step::RoleOf(node) => {
                return Ok(world
                    .steps()
                    .role_of(node)
                    .map(|role| format!("{}\n", role.0))
                    .unwrap_or_default());
            }
            Step::ChangeDisk(node, words) => {
                let (member, now) = (Member { address: node.into(), ..self.member.clone() }, world.now());
                let stopped = world.stopped_disk(node)?;
                let output;
                (*stopped, output) = disk::change(&member, stopped, &words, now)?;
                announce(&format!("runs `{}` on the disk of {node}", excerpt(words.join(" "))), place, world);
                return Ok(output);
            }
            _ => unreachable!("the caller has taken the other steps"),
        }
        Ok(String::new())
    }

    fn check_role(&self, role: &str, system: &impl System) -> Result<(), String> {
        let known = Vec::from_iter(system.configured_roles().iter().map(|it| it.0));
        match known.contains(&role) || self.member.settings.test.is_some() {
            true => Ok(()),
            false => Err(format!(
                "no node can have the role `{}`; there are `{}`",
                excerpt(role),
                known.join("`, `")
            )),
        }
    }

    fn wait(
        &mut self,
        question: Option<u64>,
        goal: Goal,
        place: Option<&str>,
        world: &mut Director<'_, impl HostSystem>,
    ) {
        let (began, (changed, position)) = (world.now(), self.changed);
        let deadline = match goal {
            Goal::StormEnd(_) => Time::MAX,
            _ => {
                began + self.patience.min(Duration::from_secs(1 << 20)) + goal.allowance(Names(&self.member))
            }
        };
        if deadline < world.plan().timeline.heal {
            world.steps().call_at(deadline);
        }
        self.waits.push(Wait {
            question,
            goal,
            place: place.map(str::to_owned),
            position,
            changed,
            began,
            deadline,
        });
    }

    fn finish_wait(
        &mut self,
        index: usize,
        Found { answer, story }: Found,
        world: &mut Director<'_, impl HostSystem>,
    ) {
        let Wait { question, goal, place, .. } = self.waits.remove(index);
        let Some(question) = question else {
            let test = world.plan().script.as_ref().and_then(|it| it.test.clone());
            return self.process.orders.push(Order::Start(test));
        };
        if let Goal::StormEnd(_) = goal {
            self.changed = (world.now(), journal(world).len());
        }
        story.into_iter().for_each(|text| announce(&text, place.as_deref(), world));
        self.process.orders.push(Order::Answer { question, text: answer, ends_wait: true });
    }
}

/// Adds a line to the story.
fn announce(text: &str, place: Option<&str>, world: &mut Director<'_, impl HostSystem>) {
    let line = place.and_then(|it| it.rsplit_once(':')?.1.parse::<u32>().ok());
    world.steps().announce(&line.map_or_else(|| text.to_owned(), |line| format!("{text}   (line {line})")));
}
