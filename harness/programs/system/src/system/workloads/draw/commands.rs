//! Draws the starts of test commands. The first client has the first command and the last one, and the others have the rest.

use stormglass_core::id::ClientId;
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Schedule;

use crate::system::workloads::commands::{BEGIN, FINISH, Kind};
use crate::system::workloads::operation::Operation;

/// `found` has the name and the group of each command.
pub(super) fn draw(
    found: &[[String; 2]],
    rate: u32,
    schedule: &mut Schedule<'_, Operation>,
) -> Result<(), Problem> {
    if schedule.clients() < 3 {
        return Err(Problem::new("cluster.clients", "test commands need at least 3 clients"));
    }
    let (mut draws, timeline) = (schedule.draws("commands"), schedule.timeline());
    let mut templates: Vec<&str> =
        found.iter().filter_map(|[name, _]| name.split_inclusive('/').next()).collect();
    templates.sort_unstable();
    templates.dedup();
    let template = *draws
        .pick(&templates)
        .ok_or_else(|| Problem::new("workload.commands", "no node has a test command"))?;
    let of = |kinds: &[Kind]| {
        Vec::from_iter(found.iter().filter(|[name, _]| {
            name.starts_with(template) && Kind::of(name).is_some_and(|it| kinds.contains(&it))
        }))
    };
    schedule.add(Time::ZERO, ClientId(0), one_of(&of(&[Kind::First]), BEGIN, &mut draws));

    let (singletons, mut repeated) = (of(&[Kind::Singleton]), of(&[Kind::Parallel, Kind::Serial]));
    let mut free = 1..schedule.clients();
    if draws.below(singletons.len() as u64 + u64::from(!repeated.is_empty() || singletons.is_empty()))
        < singletons.len() as u64
    {
        schedule.add(timeline.warm_up, ClientId(free.start), one_of(&singletons, "", &mut draws));
        (free.start, repeated) = (free.start + 1, Vec::new());
    } else if !repeated.is_empty() && draws.chance(Ratio::from_percent(50)) {
        draws.shuffle(&mut repeated);
        repeated.truncate(draws.between(1, repeated.len() as u64) as usize);
    }
    repeated.extend(of(&[Kind::Anytime]));
    let mut at = timeline.warm_up;
    while at < timeline.chaos && !repeated.is_empty() {
        let client = ClientId(draws.between(free.start.into(), u64::from(free.end - 1)) as u32);
        schedule.add(at, client, one_of(&repeated, "", &mut draws));
        at += Duration::from_micros(draws.between(1, 2_000_000 / u64::from(rate)));
    }
    schedule.add(
        timeline.settle,
        ClientId(0),
        one_of(&of(&[Kind::Eventually, Kind::Finally]), FINISH, &mut draws),
    );
    Ok(())
}

/// Without any command, the operation has the name `otherwise`.
fn one_of(commands: &[&[String; 2]], otherwise: &str, draws: &mut Draws) -> Operation {
    match draws.pick(commands) {
        Some([name, on]) => {
            Operation::Command { name: name.clone(), on: on.clone(), replica: draws.below(60) as u32 }
        }
        None => Operation::Command { name: otherwise.to_owned(), on: String::new(), replica: 0 },
    }
}
