//! Mutates the seeds of the fuzzer. This needs no special compiler and gives the same result every time.
//!
//! Unlike the fuzzer (`just fuzz`), it does not measure coverage. `STORMGLASS_FUZZ_CASES` sets the number of
//! mutations per seed.

use std::path::{Path, PathBuf};

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_formats::Format;
use stormglass_formats::vocabulary::{
    AppendKv, Bank, Counter, Kv, ListTxns, Lock, Numbers, Queue, RegisterTxns, Set,
};

/// Reads bytes with every vocabulary, and returns how many of them accept the input.
fn read_all(format: Format, bytes: &[u8]) -> usize {
    [
        format.read(bytes, Kv::default()).is_ok(),
        format.read(bytes, AppendKv).is_ok(),
        format.read(bytes, Set).is_ok(),
        format.read(bytes, Queue).is_ok(),
        format.read(bytes, Counter).is_ok(),
        format.read(bytes, Bank).is_ok(),
        format.read(bytes, Lock).is_ok(),
        format.read(bytes, ListTxns).is_ok(),
        format.read(bytes, RegisterTxns).is_ok(),
        format.read(bytes, Numbers).is_ok(),
    ]
    .into_iter()
    .filter(|&read| read)
    .count()
}

/// The seeds of one format.
fn seeds(format_name: &str) -> Vec<Vec<u8>> {
    let folder: PathBuf = Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/seeds").join(format_name);
    let files = std::fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("a file").path()).collect();
    files.sort();
    files.iter().map(|file| std::fs::read(file).expect("a seed")).collect()
}

/// A range of bytes, usually a short one.
fn random_range(draws: &mut Draws, length: usize) -> std::ops::Range<usize> {
    let from = draws.below(length as u64 + 1) as usize;
    let most = if draws.below(4) == 0 { length } else { 8 };
    from..(from + draws.below(most as u64 + 1) as usize).min(length)
}

/// Mutates bytes: flips a bit, removes or repeats a range, inserts a part of another seed or a random byte.
fn mutate(bytes: &mut Vec<u8>, other: &[u8], draws: &mut Draws) {
    let here = random_range(draws, bytes.len());
    match draws.below(5) {
        0 => {
            if let Some(byte) = bytes.get_mut(here.start) {
                *byte ^= 1 << draws.below(8);
            }
        }
        1 => drop(bytes.drain(here)),
        2 => {
            let again = bytes[here.clone()].to_vec();
            bytes.splice(here.end..here.end, again);
        }
        3 => {
            let there = random_range(draws, other.len());
            bytes.splice(here, other[there].iter().copied());
        }
        _ => {
            let byte = draws.below(256) as u8;
            bytes.splice(here.start..here.start, [byte]);
        }
    }
}

/// Every seed is valid for some vocabulary, and no mutation makes a reader panic.
#[test]
fn no_mutation_of_a_seed_makes_a_reader_panic() {
    let cases = std::env::var("STORMGLASS_FUZZ_CASES").map_or(500, |cases| cases.parse().expect("a number"));
    for (format_name, format) in [("edn", Format::Edn), ("json", Format::Json), ("etcd-log", Format::EtcdLog)]
    {
        let seeds = seeds(format_name);
        let mut valid = 0;
        for (number, seed) in seeds.iter().enumerate() {
            assert!(read_all(format, seed) > 0, "seed {number} of {format_name} is not valid");
            for case in 0..cases {
                let cause = CausalId::root(Seed(number as u64), Purpose::Workload).child(case);
                let mut draws = Draws::new(cause, Purpose::Workload);
                let mut bytes = seed.clone();
                for _ in 0..draws.between(1, 6) {
                    let other = &seeds[draws.below(seeds.len() as u64) as usize];
                    mutate(&mut bytes, other, &mut draws);
                }
                valid += usize::from(read_all(format, &bytes) > 0);
            }
        }
        let all = cases as usize * seeds.len();
        assert!(valid > 0 && valid < all, "{format_name}: {valid} of {all} were valid");
    }
}
