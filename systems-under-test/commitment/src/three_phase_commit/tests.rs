//! Tests of a single node, step by step.

use stormglass_core::op::bank::BankOp;
use stormglass_core::prelude::*;

use super::ThreePhaseCommit;
use super::event::Event;
use super::message::Message;
use super::types::{Election, Report, SiteState, Transaction, TxnId};
use crate::bank::{Decision, Vote};
use crate::test_host::{TestHost, emitted, sent};

const COORDINATOR: NodeId = NodeId(1);
/// n2 is a participant, and so is n3. n1 has no accounts.
const SITE: u32 = 2;
const TXN: TxnId = TxnId { time: 7, client: ClientId(0) };
const TRANSACTION: Transaction =
    Transaction { id: TXN, age: TXN, op: BankOp::Transfer { from: 0, to: 1, amount: 5 } };
const YES: Message = Message::Voted { txn: TXN, vote: Vote::Yes(Vec::new()) };
const LATER: Election = Election { number: 1, coordinator: NodeId(3) };

fn pre_decide(election: Election, decision: Decision) -> Message {
    Message::PreDecide { transaction: TRANSACTION, election, decision }
}

fn state(elected: Election, state: SiteState, operational: bool) -> Message {
    Message::State { txn: TXN, report: Report { elected, state, operational } }
}

fn ready(attempt: Election, decision: Decision) -> SiteState {
    SiteState::Ready { decision, attempt }
}

/// A site that has voted yes.
fn waiting_site(bug: Option<&str>) -> TestHost<ThreePhaseCommit> {
    let mut site = TestHost::new(SITE, bug);
    assert_eq!(
        sent(&site.receive(COORDINATOR, Message::Prepare(TRANSACTION))),
        [],
        "the vote is not on disk"
    );
    assert_eq!(sent(&site.sync()), [YES]);
    site
}

/// A site acknowledges a proposal only after its record is on disk. With the planted bug it does so at once.
#[test]
fn an_acknowledgement_waits_for_the_disk() {
    let propose = pre_decide(Election::FIRST, Decision::Commit);
    let acknowledged = [state(Election::FIRST, ready(Election::FIRST, Decision::Commit), true)];
    let mut site = waiting_site(None);
    assert_eq!(sent(&site.receive(COORDINATOR, propose.clone())), []);
    assert_eq!(sent(&site.sync()), acknowledged);
    let mut wrong = waiting_site(Some("pre-commit-not-durable"));
    assert_eq!(sent(&wrong.receive(COORDINATOR, propose)), acknowledged);
}

/// A site that knows a later coordinator does not follow an earlier one, also after a power failure. With the planted
/// bug it does.
#[test]
fn a_replaced_coordinator_is_ignored() {
    for (bug, is_obeyed) in [(None, false), (Some("old-coordinator-returns"), true)] {
        let mut site = waiting_site(bug);
        let _ =
            site.receive(LATER.coordinator, Message::Elected { transaction: TRANSACTION, election: LATER });
        assert_eq!(sent(&site.sync()), [state(LATER, SiteState::Waiting, true)]);
        let _ = site.lose_power();
        let mut effects = site.receive(COORDINATOR, pre_decide(Election::FIRST, Decision::Commit));
        effects.extend(site.sync());
        let expected = match is_obeyed {
            false => state(LATER, SiteState::Waiting, false),
            true => state(Election::FIRST, ready(Election::FIRST, Decision::Commit), false),
        };
        assert_eq!(sent(&effects), [expected]);
    }
}

/// A site that refuses a transaction has decided only once that is on disk. If it loses power before that, it has told
/// no other node, and may vote yes after the restart.
#[test]
fn a_refusal_is_no_decision_before_it_is_on_disk() {
    let aborted = Event::Decided { txn: TXN, decision: Decision::Abort };
    let asks = || Message::Elected { transaction: TRANSACTION, election: LATER };
    let mut site: TestHost<ThreePhaseCommit> = TestHost::new(SITE, None);
    let effects = site.receive(LATER.coordinator, asks());
    assert!(sent(&effects).is_empty() && !emitted(&effects, &aborted));
    let _ = site.lose_power();
    let _ = site.receive(COORDINATOR, Message::Prepare(TRANSACTION));
    assert_eq!(sent(&site.sync()), [YES]);

    let mut site: TestHost<ThreePhaseCommit> = TestHost::new(SITE, None);
    let _ = site.receive(LATER.coordinator, asks());
    let decided = state(Election::FIRST, SiteState::Decided(Decision::Abort), true);
    assert_eq!(sent(&site.sync()), [decided]);
    let _ = site.lose_power();
    let _ = site.receive(COORDINATOR, Message::Prepare(TRANSACTION));
    assert!(!sent(&site.sync()).contains(&YES), "it keeps its word");
}

/// A participant whose coordinator is silent first asks for the decision. Then it takes over: it asks all sites for their states, and proposes what was
/// proposed last.
#[test]
fn a_participant_replaces_a_silent_coordinator() {
    let mut site = waiting_site(None);
    assert_eq!(sent(&site.wait(Duration::from_millis(100))), vec![Message::Inquire { txn: TXN }; 2]);
    let _ = site.wait(Duration::from_secs(1));
    let election = Election { number: 1, coordinator: NodeId(SITE) };
    assert_eq!(sent(&site.sync()), vec![Message::Elected { transaction: TRANSACTION, election }; 3]);
    let ready_to_commit = ready(Election::FIRST, Decision::Commit);
    assert_eq!(sent(&site.receive(NodeId(SITE), state(election, SiteState::Waiting, true))), []);
    let proposed = site.receive(NodeId(3), state(election, ready_to_commit, true));
    assert_eq!(sent(&proposed), vec![pre_decide(election, Decision::Commit); 3]);
}

#[test]
fn only_a_site_that_knows_the_decision_answers_an_inquiry() {
    let (inquire, commit) =
        (Message::Inquire { txn: TXN }, Message::Decide { txn: TXN, decision: Decision::Commit });
    let mut site = waiting_site(None);
    assert_eq!(sent(&site.receive(NodeId(3), inquire.clone())), []);
    let _ = site.receive(COORDINATOR, commit.clone());
    assert_eq!(sent(&site.receive(NodeId(3), inquire)), [], "the decision is not on disk");
    assert_eq!(sent(&site.sync()), [commit]);
}
