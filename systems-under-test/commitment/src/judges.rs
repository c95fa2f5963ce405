//! The checks on histories of atomic commitment systems.

use stormglass_check::histories::bank::{BankRules, bank};
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::system::System;
use stormglass_subject::SystemUnderTest;

mod ledger;

/// A protocol, checked as a bank.
pub(crate) fn judged_as_bank<S: System<Op = BankOp, Ret = BankRet>>() -> SystemUnderTest<S> {
    SystemUnderTest::unjudged()
        .judged_by(
            "bank",
            "every read of all accounts shows the full amount of money, and no account is overdrawn",
            |history| bank(history, &BankRules::default()),
        )
        .judged_by(ledger::CHECK, ledger::ABOUT, ledger::ledger)
}
