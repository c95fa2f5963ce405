//! `model availability`: predictions for a system before it is built, compared with a simulation.
//!
//! `docs/reference/downtime.md` has the rules.

use std::io::Write;

use clap::Args;
use stormglass_check::availability::interval::Interval;
use stormglass_check::availability::model::{Structure, standby};
use stormglass_check::availability::prediction::{Prediction, survivors};
use stormglass_check::availability::probability::{Confidence, InvalidInput, Probability};
use stormglass_check::availability::renewal::{Renewal, Uptime, survived};
use stormglass_check::availability::span::Span;
use stormglass_check::availability::spares::Spares;
use stormglass_check::availability::takeover::Takeovers;
use stormglass_core::random::Seed;
use stormglass_regions::simulate;
use stormglass_report::columns;

use crate::exit::{ExitStatus, UsageError};
use crate::output::{count, print};

/// Calculate the availability of regions that fail and recover independently
#[derive(Debug, Args)]
#[command(after_help = "
    # Two of three regions must be up, and a failover takes 30 seconds.
    model availability --regions 3 --structure 2-of-3 --failover 30s
    # Test the prediction against a simulation of 1,000 years.
    model availability --regions 2 --mtbf 720h --mttr 4h --simulate 1000
")]
pub(super) struct Availability {
    /// Set the number of regions, which are all alike
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = crate::args::Grouped(clap::value_parser!(u16).range(1..=1000)), help_heading = "Region options")]
    regions: u16,
    /// Set the mean operating time of a region between two failures (MTBF)
    #[arg(long, value_name = "TIME", default_value = "720h", help_heading = "Region options")]
    mtbf: Span,
    /// Set the mean time to repair a region (MTTR)
    #[arg(long, value_name = "TIME", default_value = "1h", help_heading = "Region options")]
    mttr: Span,
    /// Choose how many regions must be up: parallel (one), series (all), or K-of-N, such as 2-of-3
    #[arg(long, value_name = "STRUCTURE", default_value = "parallel", help_heading = "Region options")]
    structure: String,
    /// Assume that no client is served for this long when the primary region fails and another one takes over
    #[arg(long, value_name = "TIME", help_heading = "Region options")]
    failover: Option<Span>,
    /// Also predict the availability of one region with this many cold spares, with λ = 1 / MTBF and μ = 1 / MTTR
    #[arg(long, value_name = "N", value_parser = crate::args::Grouped(clap::value_parser!(u32).range(..=1000)), help_heading = "Options for spares")]
    spares: Option<u32>,
    /// Repair this many broken units of the region with --spares at the same time
    #[arg(long, value_name = "N", default_value_t = 1, requires = "spares", value_parser = crate::args::Grouped(clap::value_parser!(u16).range(1..=1001)), help_heading = "Options for spares")]
    crews: u16,
    /// Also predict whether the region with --spares survives this time without repair
    #[arg(long, value_name = "TIME", requires = "spares", help_heading = "Options for spares")]
    mission: Option<Span>,
    /// Also simulate this many years, and exit with 1 if the measurement contradicts the prediction
    #[arg(long, value_name = "YEARS", value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000_000)), help_heading = "Simulation options")]
    simulate: Option<u64>,
    /// Use this seed for the simulation
    #[arg(long, value_name = "S", default_value_t = 0, requires = "simulate", value_parser = crate::args::number::<u64>(), help_heading = "Simulation options")]
    seed: u64,
    /// Set the confidence level of all intervals together
    #[arg(long, value_name = "SHARE", default_value = "0.99", help_heading = "Simulation options")]
    confidence: Confidence,
}

impl Availability {
    pub(super) fn execute(&self, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let (page, status) = availability(self).map_err(|error| UsageError::new(error.to_string()))?;
        print(out, page.trim_end())?;
        Ok(status)
    }

    /// The confidence of one interval. All of the page share the level: those of each region, the system, and each further model.
    fn shared_confidence(&self) -> Confidence {
        let further = [self.failover.is_some(), self.spares.is_some(), self.mission.is_some()];
        self.confidence
            .shared_by(usize::from(self.regions) + 1 + further.map(usize::from).iter().sum::<usize>())
    }
}

/// A mean time between failures longer than this is shown as `never`.
const NEVER: Span = Span::from_years(1_000_000_000);
/// The largest number of simulated missions. More would hardly change the result.
const MAX_MISSIONS: u128 = 1_000_000;

fn availability(arguments: &Availability) -> Result<(String, ExitStatus), InvalidInput> {
    let count = usize::from(arguments.regions);
    let region = Renewal::new(arguments.mtbf, arguments.mttr)?;
    let structure = Structure::read(&arguments.structure, count)?;
    let each = Prediction::new(1, region, Structure::Series)?;
    let whole = Prediction::new(count, region, structure)?;
    let regions = if count == 1 { "1 region".to_owned() } else { format!("{count} regions") };
    let mut page = format!("{regions}, MTBF {}, MTTR {}: {structure}\n\n", arguments.mtbf, arguments.mttr);
    let takeovers =
        arguments.failover.map(|time| Takeovers::new(count, region, structure, time)).transpose()?;
    let mut predicted = vec![
        ("each region", each),
        (if takeovers.is_some() { "enough regions" } else { "the system" }, whole),
    ];
    predicted.extend(
        takeovers.iter().flat_map(|it| [("failovers", it.prediction()), ("the system", it.system())]),
    );
    page.push_str(&predictions(&predicted));
    let mut agree = true;
    if let Some(years) = arguments.simulate {
        let (confidence, observed, seed) =
            (arguments.shared_confidence(), Span::from_years(years), Seed(arguments.seed));
        let seen = simulate(&vec![region; count], structure, seed, observed)?;
        let mut rows = Vec::with_capacity(count + 2);
        let expected = each.measured(observed, confidence)?;
        for (index, seen) in (1..).zip(seen.regions) {
            let measured = seen.cycles.exponential(confidence).ok();
            rows.push(Row { name: format!("region {index}"), seen, expected, measured });
        }
        rows.push(Row::new(predicted[1].0, seen.whole, whole.measured(observed, confidence)?));
        if let Some(takeovers) = takeovers {
            let expected = takeovers.prediction().measured(observed, confidence)?;
            rows.push(Row::new("failovers", takeovers.simulate(seed, observed)?, expected));
        }
        agree &= rows.iter().all(Row::agrees);
        let all = arguments.confidence;
        page.push_str(&format!(
            "\n{observed} simulated, seed {}; confidence of all intervals together {all}\n\n",
            arguments.seed
        ));
        page.push_str(&measurements(&rows));
    }
    if let Some(spares) = arguments.spares {
        let missions = arguments.mission.map(|mission| missions(arguments, spares, mission)).transpose()?;
        for (text, agrees) in missions.into_iter().chain([repaired(arguments, region, spares)?]) {
            page.push_str(&text);
            agree &= agrees;
        }
    }
    if arguments.simulate.is_some() {
        page.push_str(match agree {
            true => "\nok: the measurement agrees with the prediction\n",
            false => "\nREFUTED: the measurement contradicts the prediction\n",
        });
    }
    Ok((page, if agree { ExitStatus::Ok } else { ExitStatus::Violated }))
}

fn predictions(rows: &[(&str, Prediction)]) -> String {
    let year = Span::from_years(1).as_nanos() as f64;
    let row = |&(name, prediction): &(&str, Prediction)| {
        let down = Span::from_nanos((prediction.availability.no() * year) as u128);
        let every = Span::from_nanos((3.6e12 / prediction.failures_per_hour) as u128);
        let repair = Span::from_nanos((3.6e12 * prediction.repair_hours()) as u128);
        [
            name.to_owned(),
            prediction.availability.to_string(),
            down.to_string(),
            if every > NEVER { "never".to_owned() } else { every.to_string() },
            repair.to_string(),
        ]
    };
    let table =
        columns(["", "predicted", "down per year", "fails every", "back after"], rows.iter().map(row));
    format!("{table}\n")
}

/// The measurement of one region or of the whole system.
struct Row {
    name: String,
    seen: Uptime,
    /// The interval around the prediction that must contain the measured value.
    expected: Interval,
    /// The interval around the measured value; `None` if there were too few failures.
    measured: Option<Interval>,
}

impl Row {
    fn new(name: &str, seen: Uptime, expected: Interval) -> Row {
        // The times between outages of a system are rarely exponential. With few outages, that is the best estimate.
        let measured =
            seen.cycles.any(expected.confidence).or_else(|_| seen.cycles.exponential(expected.confidence));
        Row { name: name.to_owned(), seen, expected, measured: measured.ok() }
    }

    fn agrees(&self) -> bool {
        self.expected.contains(self.seen.availability())
    }
}

fn measurements(rows: &[Row]) -> String {
    let range = |interval: &Interval| format!("{} – {}", interval.low, interval.high);
    let row = |row: &Row| {
        [
            row.name.clone(),
            row.seen.failures.to_string(),
            row.seen.availability().to_string(),
            row.measured.as_ref().map_or_else(|| "too few failures".to_owned(), range),
            range(&row.expected),
            if row.agrees() { "ok" } else { "REFUTED" }.to_owned(),
        ]
    };
    let headings = ["", "failures", "measured", "interval", "must be in", ""];
    format!("{}\n", columns(headings, rows.iter().map(row)))
}

fn missions(arguments: &Availability, spares: u32, mission: Span) -> Result<(String, bool), InvalidInput> {
    let survival: Probability = standby(arguments.mtbf, spares, mission)?;
    let cold = count(spares as usize, "cold spare");
    let mut text = format!(
        "\nstandby: a region with {cold} and no repair survives {mission} with probability {survival} (and fails with {})\n",
        survival.complement()
    );
    let Some(years) = arguments.simulate else { return Ok((text, true)) };
    let fit = Span::from_years(years).as_nanos().checked_div(mission.as_nanos()).unwrap_or(MAX_MISSIONS);
    let trials = u64::try_from(fit.min(MAX_MISSIONS)).expect("at most a million");
    let confidence = arguments.shared_confidence();
    let (least, most) = survivors(survival, trials, confidence);
    let survived = survived(arguments.mtbf, spares, mission, Seed(arguments.seed), trials);
    let agrees = (least..=most).contains(&survived);
    let verdict = if agrees { "ok" } else { "REFUTED" };
    text.push_str(&format!(
        "         {survived} of {trials} simulated missions were survived; expected {least} – {most}: {verdict}\n"
    ));
    Ok((text, agrees))
}

fn repaired(arguments: &Availability, unit: Renewal, spares: u32) -> Result<(String, bool), InvalidInput> {
    const NAME: &str = "with spares";
    let (spares, crews) = (spares as usize, usize::from(arguments.crews));
    let model = Spares::new(unit, spares, crews)?;
    let prediction = model.prediction();
    let text = format!(
        "\nrepair: a region with {} and {}, λ = 1 / {}, μ = 1 / {}\n\n{}",
        count(spares, "cold spare"),
        count(crews, "crew"),
        unit.mtbf(),
        unit.mttr(),
        predictions(&[(NAME, prediction)])
    );
    let Some(observed) = arguments.simulate.map(Span::from_years) else { return Ok((text, true)) };
    let expected = match prediction.measured(observed, arguments.shared_confidence()) {
        Ok(expected) => expected,
        Err(why) => return Ok((format!("{text}\n NOT SIMULATED: {why}\n"), true)),
    };
    let row = Row::new(NAME, model.simulate(Seed(arguments.seed), observed)?, expected);
    let agrees = row.agrees();
    Ok((format!("{text}\n{}", measurements(&[row])), agrees))
}
