//! The operations that the workload `bank` draws.

use stormglass_core::op::bank::BankOp;
use stormglass_core::random::Seed;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::{Bank, BankMix};

fn drawn(bank: Bank) -> Plan {
    let scenario =
        Scenario::named("bank/calm").about("Transfers neither create nor destroy money.").system("bank");
    let scenario = scenario.nodes(3).clients(3).workload(bank);
    stormglass_plan::plan::<BankOp>(&scenario, Seed(5)).unwrap()
}

#[test]
fn every_transfer_moves_money_between_two_accounts() {
    let plan = drawn(Bank { accounts: 3, amount_max: 2, ..Bank::default() });
    for planned in &plan.operations {
        let &BankOp::Transfer { from, to, amount } = planned.op.get() else { continue };
        assert!(from != to && from < 3 && to < 3 && (1..=2).contains(&amount), "{}", planned.op);
    }
    assert!(plan.operations.iter().rev().take(3).all(|planned| planned.op == BankOp::Read));
}

#[test]
fn another_mix_only_changes_the_kinds_of_operations() {
    let plans = [1, 4].map(|read| drawn(Bank { mix: BankMix { transfer: 4, read }, ..Bank::default() }));
    let pairs = plans[0].operations.iter().zip(&plans[1].operations);
    let mut both = 0;
    for (one, other) in pairs {
        assert_eq!((one.id, one.at, one.client), (other.id, other.at, other.client));
        if [&one.op, &other.op].iter().all(|op| **op != BankOp::Read) {
            assert_eq!(one.op, other.op);
            both += 1;
        }
    }
    assert!(both > 50, "{both}");
}
