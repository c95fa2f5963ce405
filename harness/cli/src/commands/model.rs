//! `model`: predictions for a system before it is built, compared with a simulation.

use std::io::Write;

use clap::{Args, Subcommand};
use stormglass_check::availability::interval::Interval;
use stormglass_check::availability::model::{Structure, standby};
use stormglass_check::availability::prediction::{Prediction, survivors};
use stormglass_check::availability::probability::{Confidence, InvalidInput, Probability};
use stormglass_check::availability::renewal::{Renewal, Uptime, survived};
use stormglass_check::availability::span::Span;
use stormglass_core::random::Seed;
use stormglass_regions::simulate;
use stormglass_report::columns;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// Predict a property of a system, and compare the prediction with a simulation
#[derive(Debug, Args)]
pub(crate) struct Model {
    #[command(subcommand)]
    property: Property,
}

#[derive(Debug, Subcommand)]
enum Property {
    Availability(Availability),
}

/// The availability of regions that fail and recover independently
#[derive(Debug, Args)]
struct Availability {
    /// The number of regions. All are alike
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = crate::args::Grouped(clap::value_parser!(u16).range(1..=1000)))]
    regions: u16,
    /// The mean operating time of a region between two failures (MTBF)
    #[arg(long, value_name = "TIME", default_value = "720h")]
    mtbf: Span,
    /// The mean time to repair a region (MTTR)
    #[arg(long, value_name = "TIME", default_value = "1h")]
    mttr: Span,
    /// How many regions must be up: parallel (one), series (all), or K-of-N, such as 2-of-3
    #[arg(long, value_name = "STRUCTURE", default_value = "parallel")]
    structure: String,
    /// Also predict whether one region with this many cold spares, and without repair, survives the --mission
    #[arg(long, value_name = "N", requires = "mission", value_parser = crate::args::Grouped(clap::value_parser!(u32).range(..=1000)))]
    spares: Option<u32>,
    /// The time that the region with --spares must survive
    #[arg(long, value_name = "TIME", requires = "spares")]
    mission: Option<Span>,
    /// Also simulate this many years, and exit with 1 if the measurement contradicts the prediction
    #[arg(long, value_name = "YEARS", value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000_000)))]
    simulate: Option<u64>,
    /// The seed of the simulation
    #[arg(long, value_name = "S", default_value_t = 0, requires = "simulate", value_parser = crate::args::number::<u64>())]
    seed: u64,
    /// The confidence level of all intervals together
    #[arg(long, value_name = "SHARE", default_value = "0.99")]
    confidence: Confidence,
}

impl Model {
    pub(crate) fn execute(&self, _app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let Property::Availability(arguments) = &self.property;
        let (page, status) = availability(arguments).map_err(|error| UsageError::new(error.to_string()))?;
        print(out, page.trim_end())?;
        Ok(status)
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
    page.push_str(&predictions([("each region", &each), ("the system", &whole)]));
    let mut agree = true;
    if let Some(years) = arguments.simulate {
        // The confidence is shared by all intervals of the page: each region, the system, and the missions.
        let confidence = arguments.confidence.shared_by(count + 1 + usize::from(arguments.spares.is_some()));
        let observed = Span::from_years(years);
        let seen = simulate(&vec![region; count], structure, Seed(arguments.seed), observed)?;
        let mut rows = Vec::with_capacity(count + 1);
        let expected = each.measured(observed, confidence)?;
        for (index, seen) in (1..).zip(&seen.regions) {
            rows.push(Row {
                name: format!("region {index}"),
                seen,
                expected,
                measured: seen.cycles.exponential(confidence).ok(),
            });
        }
        // The times between outages of the system are rarely exponential. With few outages, that is the best estimate.
        let cycles = seen.whole.cycles;
        let measured = cycles.any(confidence).or_else(|_| cycles.exponential(confidence)).ok();
        let expected = whole.measured(observed, confidence)?;
        rows.push(Row { name: "the system".to_owned(), seen: &seen.whole, expected, measured });
        agree &= rows.iter().all(Row::agrees);
        let all = arguments.confidence;
        page.push_str(&format!(
            "\n{observed} simulated, seed {}; confidence of all intervals together {all}\n\n",
            arguments.seed
        ));
        page.push_str(&measurements(&rows));
    }
    if let (Some(spares), Some(mission)) = (arguments.spares, arguments.mission) {
        let (text, agrees) = missions(arguments, spares, mission)?;
        page.push_str(&text);
        agree &= agrees;
    }
    if arguments.simulate.is_some() {
        page.push_str(match agree {
            true => "\nok: the measurement agrees with the prediction\n",
            false => "\nREFUTED: the measurement contradicts the prediction\n",
        });
    }
    Ok((page, if agree { ExitStatus::Ok } else { ExitStatus::Violated }))
}

fn predictions(rows: [(&str, &Prediction); 2]) -> String {
    let year = Span::from_years(1).as_nanos() as f64;
    let row = |(name, prediction): (&str, &Prediction)| {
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
    let table = columns(["", "predicted", "down per year", "fails every", "back after"], rows.map(row));
    format!("{table}\n")
}

/// The measurement of one region or of the whole system.
struct Row<'s> {
    name: String,
    seen: &'s Uptime,
    /// The interval around the prediction that must contain the measured value.
    expected: Interval,
    /// The interval around the measured value; `None` if there were too few failures.
    measured: Option<Interval>,
}

impl Row<'_> {
    fn agrees(&self) -> bool {
        self.expected.contains(self.seen.availability())
    }
}

fn measurements(rows: &[Row<'_>]) -> String {
    let range = |interval: &Interval| format!("{} – {}", interval.low, interval.high);
    let row = |row: &Row<'_>| {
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
    let cold = if spares == 1 { "1 cold spare".to_owned() } else { format!("{spares} cold spares") };
    let mut text = format!(
        "\nstandby: a region with {cold} and no repair survives {mission} with probability {survival} (and fails with {})\n",
        survival.complement()
    );
    let Some(years) = arguments.simulate else { return Ok((text, true)) };
    let fit = Span::from_years(years).as_nanos().checked_div(mission.as_nanos()).unwrap_or(MAX_MISSIONS);
    let trials = u64::try_from(fit.min(MAX_MISSIONS)).expect("at most a million");
    let confidence = arguments.confidence.shared_by(usize::from(arguments.regions) + 2);
    let (least, most) = survivors(survival, trials, confidence);
    let survived = survived(arguments.mtbf, spares, mission, Seed(arguments.seed), trials);
    let agrees = (least..=most).contains(&survived);
    let verdict = if agrees { "ok" } else { "REFUTED" };
    text.push_str(&format!(
        "         {survived} of {trials} simulated missions were survived; expected {least} – {most}: {verdict}\n"
    ));
    Ok((text, agrees))
}
