// From docs/reference/histories.md.

#[test]
fn example() {
    use stormglass_check::history::{History, Outcome};
    use stormglass_check::id::{ClientId, ProcessId};
    use stormglass_check::op::kv::{KvOp, KvRet};
    use stormglass_check::time::Time;
    use stormglass_check::{KvModel, linearizable};

    let mut history = History::new();
    let write = history.invoke(ProcessId(0), ClientId(0), KvOp::Write { key: 1, value: 41 }, Time::from_nanos(0));
    history.complete(write, Outcome::Ok(KvRet::Written), None, Time::from_nanos(10));
    let read = history.invoke(ProcessId(1), ClientId(1), KvOp::Read { key: 1 }, Time::from_nanos(20));
    history.complete(read, Outcome::Ok(KvRet::Value(None)), None, Time::from_nanos(30));

    let verdict = linearizable(&KvModel, &history);
    let violation = verdict.violation().expect("41 had been written before the read began");
    assert_eq!(violation.summary, "read 1 → nothing, but 41 had been written 10ns before the read began");
}
