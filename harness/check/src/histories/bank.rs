//! Banks: every read of all accounts must show the same total.
//!
//! Each read is checked on its own. The check does not decide which transfers happened.

use std::collections::BTreeSet;

use stormglass_core::history::History;
use stormglass_core::numbered::{NumberMap, sort_by_number, sort_numbers};
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, first_few, verdict};

/// An account and its balance.
type Balance = (u64, Option<i64>);

/// What is known about the bank before the first transfer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BankRules {
    /// The accounts. Default: those of the first read.
    pub accounts: Option<BTreeSet<u64>>,
    /// The total of all balances. Default: that of the first complete read.
    pub total: Option<i64>,
    /// Whether balances may be negative.
    pub negative_balances: NegativeBalances,
}

/// Whether balances may be negative.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NegativeBalances {
    /// A negative balance is a violation.
    #[default]
    Forbidden,
    /// Negative balances are allowed.
    Allowed,
}

/// Checks that every read shows each account exactly once, with a balance, and that the balances add up to the total.
/// Negative balances are violations unless the rules allow them.
pub fn bank(history: &History<BankOp, BankRet>, rules: &BankRules) -> Verdict {
    let operations = history.operations();
    let reads = operations.iter().enumerate().filter_map(|(index, one)| match one.outcome.ok() {
        Some(BankRet::Balances(balances)) => Some((index, balances)),
        _ => None,
    });
    let mut reads: Vec<(usize, &Vec<Balance>)> = reads.collect();
    sort_by_number(&mut reads, |(index, _)| {
        operations[*index].completed.map_or(0, |completed| completed.rank)
    });
    let mut accounts: Vec<u64> = match (&rules.accounts, reads.first()) {
        (Some(accounts), _) => accounts.iter().copied().collect(),
        (None, Some((_, balances))) => balances.iter().map(|&(account, _)| account).collect(),
        (None, None) => Vec::new(),
    };
    sort_numbers(&mut accounts);
    accounts.dedup();
    let assumed = || reads.iter().find_map(|(_, balances)| sum(balances));
    let total = rules.total.map(i128::from).or_else(assumed);
    let mut findings = Vec::new();
    for &(index, balances) in &reads {
        let one = &operations[index];
        for wrong in errors_of(balances, &accounts, total, rules.negative_balances) {
            let finding = Finding::new(format!("{} read {wrong}", one.client)).at(one.completed).by([index]);
            findings.push(finding.with(vec![one.to_string()]));
        }
    }
    let unknown = match (reads.len(), rules.total) {
        (0, _) => Some("the bank was never read".to_owned()),
        // A single read has nothing to disagree with.
        (1, None) if rules.accounts.is_none() && rules.negative_balances == NegativeBalances::Allowed => {
            Some("there was only one read, and no known total to compare it with".to_owned())
        }
        _ => None,
    };
    verdict("bank", findings, unknown)
}

fn sum(balances: &[Balance]) -> Option<i128> {
    balances.iter().map(|&(_, balance)| balance.map(i128::from)).sum()
}

/// All errors of one read. `accounts` are sorted.
fn errors_of(
    balances: &[Balance],
    accounts: &[u64],
    total: Option<i128>,
    negative_balances: NegativeBalances,
) -> Vec<String> {
    let mut wrongs = Vec::new();
    let mut twice = Vec::new();
    // Where the read lists each account first.
    let mut seen: NumberMap<usize> = NumberMap::new();
    for (place, &(account, _)) in balances.iter().enumerate() {
        if *seen.get_or_insert(account, place) != place {
            twice.push(account);
        }
    }
    let list = |filter: &dyn Fn(&Balance) -> bool| -> Vec<u64> {
        balances.iter().filter(|entry| filter(entry)).map(|&(account, _)| account).collect()
    };
    let mut report = |what: &str, which: Vec<u64>| {
        if !which.is_empty() {
            wrongs.push(format!("{what} {}", first_few(&which)));
        }
    };
    report("the same account twice:", twice);
    report("unknown accounts:", list(&|(account, _)| accounts.binary_search(account).is_err()));
    report(
        "no entry for accounts",
        accounts.iter().copied().filter(|&account| seen.get(account).is_none()).collect(),
    );
    report("no balance for accounts", list(&|(_, balance)| balance.is_none()));
    if negative_balances == NegativeBalances::Forbidden {
        report(
            "a negative balance in accounts",
            list(&|(_, balance)| balance.is_some_and(|balance| balance < 0)),
        );
    }
    if let (Some(sum), Some(total)) = (sum(balances), total)
        && sum != total
    {
        wrongs.push(format!("a total of {sum}, not {total}"));
    }
    wrongs
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{info, serial};
    use super::*;
    use stormglass_core::history::Outcome;

    fn read(balances: &[Balance]) -> (u64, BankOp, Outcome<BankRet>) {
        (0, BankOp::Read, Outcome::Ok(BankRet::Balances(balances.to_vec())))
    }

    fn summary(second: &[(u64, Option<i64>)]) -> String {
        let ran = serial(&[read(&[(1, Some(50)), (2, Some(50))]), read(second)]);
        bank(&ran, &BankRules::default()).violation().expect("a violation").summary.clone()
    }

    #[test]
    fn reads_with_the_same_total_are_accepted() {
        let ran = serial(&[
            read(&[(1, Some(50)), (2, Some(50))]),
            (1, BankOp::Transfer { from: 1, to: 2, amount: 50 }, info()),
            read(&[(2, Some(100)), (1, Some(0))]),
        ]);
        assert_eq!(bank(&ran, &BankRules::default()), Verdict::Ok);
        let known = BankRules { total: Some(99), ..BankRules::default() };
        let violation = bank(&ran, &known).violation().expect("a violation").clone();
        assert_eq!(violation.summary, "c0 read a total of 100, not 99");
        assert_eq!(violation.evidence[0], "c0 ok read → 1: 50 2: 50");
    }

    #[test]
    fn each_kind_of_error_has_its_own_message() {
        assert_eq!(summary(&[(1, Some(50)), (2, Some(60))]), "c0 read a total of 110, not 100");
        assert_eq!(summary(&[(1, Some(-10)), (2, Some(110))]), "c0 read a negative balance in accounts 1");
        assert_eq!(summary(&[(1, None), (2, Some(100))]), "c0 read no balance for accounts 1");
        assert_eq!(summary(&[(2, Some(100))]), "c0 read no entry for accounts 1");
        assert_eq!(summary(&[(1, Some(50)), (2, Some(50)), (3, Some(0))]), "c0 read unknown accounts: 3");
        assert_eq!(
            summary(&[(1, Some(25)), (1, Some(25)), (2, Some(50))]),
            "c0 read the same account twice: 1"
        );
        let owing = serial(&[read(&[(1, Some(-1)), (2, Some(1))]), read(&[(1, Some(0)), (2, Some(0))])]);
        let rules = BankRules { negative_balances: NegativeBalances::Allowed, ..BankRules::default() };
        assert_eq!(bank(&owing, &rules), Verdict::Ok);
    }

    #[test]
    fn a_bank_without_comparable_reads_is_unknown() {
        let transfer = (1, BankOp::Transfer { from: 1, to: 2, amount: 50 }, info());
        assert!(matches!(bank(&serial(&[transfer]), &BankRules::default()), Verdict::Unknown(_)));
        let rules = BankRules { negative_balances: NegativeBalances::Allowed, ..BankRules::default() };
        assert!(matches!(bank(&serial(&[read(&[(1, Some(-1))])]), &rules), Verdict::Unknown(_)));
    }
}
