//! Compares `check` with a search over all orders, on random histories of a register with nil, an initial value and equal times.

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

use super::*;

/// The values; the index 0 is nil.
const VALUES: [&str; 3] = ["null", "1", "2"];

#[derive(Clone, Copy)]
struct Operation {
    process: u64,
    call: u64,
    end: u64,
    /// The value that it must find, and the one that it leaves.
    finds: Option<usize>,
    leaves: Option<usize>,
}

/// The operations of one process after another.
fn draw(draws: &mut Draws) -> Vec<Operation> {
    let mut operations = Vec::new();
    for process in 0..3 {
        let mut end = 0;
        for _ in 0..draws.between(1, 2) {
            let call = end + draws.below(3);
            end = call + draws.below(3);
            let [one, other] = [(); 2].map(|()| Some(draws.below(3) as usize));
            let (finds, leaves) =
                [(one, None), (None, one), (None, one), (one, other)][draws.below(4) as usize];
            operations.push(Operation { process, call, end, finds, leaves });
        }
    }
    operations
}

/// Whether some order is legal that keeps the order of each process, and with `real_time` that of the times.
fn has_order(rest: &[Operation], value: usize, real_time: bool) -> bool {
    rest.is_empty()
        || rest.iter().enumerate().any(|(index, one)| {
            let waits = rest[..index].iter().any(|other| other.process == one.process)
                || (real_time && rest.iter().any(|other| other.end < one.call));
            let others = [&rest[..index], &rest[index + 1..]].concat();
            !waits
                && one.finds.is_none_or(|finds| finds == value)
                && has_order(&others, one.leaves.unwrap_or(value), real_time)
        })
}

/// The operations as records, or as events.
fn text(operations: &[Operation], as_records: bool) -> String {
    let line = |&Operation { process, call, end, finds, leaves }: &Operation| {
        let (f, value) = match (finds, leaves) {
            (Some(finds), Some(leaves)) => ("cas", format!("[{}, {}]", VALUES[finds], VALUES[leaves])),
            (Some(finds), None) => ("read", VALUES[finds].to_owned()),
            (None, leaves) => ("write", VALUES[leaves.unwrap_or_default()].to_owned()),
        };
        let map = |more: String| {
            format!("{{\"process\": {process}, \"f\": \"{f}\", \"value\": {value}, {more}}}\n")
        };
        match as_records {
            true => map(format!("\"call\": {call}, \"return\": {end}")),
            false => {
                map(format!("\"type\": \"invoke\", \"time\": {call}"))
                    + &map(format!("\"type\": \"ok\", \"time\": {end}"))
            }
        }
    };
    operations.iter().map(line).collect()
}

#[test]
fn records_and_joined_logs_agree_with_a_search_over_all_orders() {
    agree(0..300);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_records_and_joined_logs_agree_with_a_search_over_all_orders() {
    agree(300..1_500);
}

fn agree(seeds: std::ops::Range<u64>) {
    let (count, file) = (seeds.end - seeds.start, format!("oracle-{}.jsonl", seeds.start));
    let (mut valid, mut violated, mut unknown) = (0, 0, 0);
    for seed in seeds {
        let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Workload), Purpose::Workload);
        let (operations, initial) = (draw(&mut draws), draws.below(2) as usize);
        // A log whose times never go back is in the right order, even for equal times.
        let goes_back = operations.windows(2).any(|pair| pair[1].call < pair[0].end);
        let history = text(&operations, seed % 2 == 0 || !goes_back);
        for (model, real_time) in [("kv", true), ("sequential", false)] {
            let (status, page) =
                check(&file, &history, &["-m", model, "--initial", VALUES[initial]]).expect("it is valid");
            match (status, has_order(&operations, initial, real_time)) {
                (ExitStatus::Ok, true) => valid += 1,
                (ExitStatus::Violated, false) => violated += 1,
                (ExitStatus::Undecided, _) if real_time && page.contains("equal times") => unknown += 1,
                _ => panic!("seed {seed}, {model} from {}:\n{history}\n{page}", VALUES[initial]),
            }
        }
    }
    assert!(
        valid > count / 3 && violated > count / 3 && unknown < count / 50,
        "{valid} valid, {violated} violated, {unknown} unknown"
    );
}
