//! A primary/backup store. n1 is an arbiter that numbers views; n2 and n3 are replicas with a journal.
//! `BUG=name` plants a mistake.
use std::collections::BTreeMap;

use stormglass::async_nodes::Journal;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::{Sim, check::KvModel};

#[derive(Clone, Copy, Debug, PartialEq)]
struct View {
    number: u64,
    primary: NodeId,
    backup: Option<NodeId>,
}

type Entry = (u64, KvOp);

#[derive(Clone, Debug)]
enum Message {
    Ping { ready_in: u64 },
    View(View),
    Copy { view: u64, from: usize, entries: Vec<Entry> },
    Copied { view: u64, len: usize },
    Request(u64, KvOp),
    Response(u64, KvRet),
}

// A journal holds only arrays of numbers. The first says what the others mean.
/// Nothing of an earlier view is accepted after this.
const FENCE: u64 = 0;
/// The entries since the last commit replace the log from an index on.
const COMMIT: u64 = 1;
const BEGIN: u64 = 2;

async fn store(
    journal: &mut Journal<stormglass::sim::SimSystem<Message, KvOp, KvRet>, 5>,
    view: u64,
    from: usize,
    entries: &[Entry],
) {
    journal.append([BEGIN, 0, 0, 0, 0]).await;
    for &(id, op) in entries {
        journal
            .append(match op {
                KvOp::Read { key } => [3, id, key, 0, 0],
                KvOp::Write { key, value } => [4, id, key, value, 0],
                KvOp::Cas { key, expect, value } => [5, id, key, value, expect],
            })
            .await;
    }
    journal.append([COMMIT, view, from as u64, 0, 0]).await;
}

type Cx = stormglass::sim::Context<Message, KvOp, KvRet>;

async fn arbiter(cx: Cx) {
    let replicas = [cx.nodes()[1], cx.nodes()[2]];
    let (mut journal, records) = Journal::open(&cx, "views").await.unwrap();
    let [number, primary, backup] = records.last().copied().unwrap_or([1, 0, 1]);
    let (primary, backup) = (primary as usize, backup == 1);
    let mut view =
        View { number, primary: replicas[primary], backup: backup.then_some(replicas[1 - primary]) };
    let (mut heard, mut ready) = ([cx.elapsed(); 2], false);
    loop {
        let (from, Message::Ping { ready_in }) = cx.recv().await else { continue };
        let sender = replicas.iter().position(|&it| from.address() == it.into()).unwrap();
        heard[sender] = cx.elapsed();
        let primary = usize::from(view.primary == replicas[1]);
        ready |= sender == primary && ready_in == view.number;
        let alive = heard.map(|at| cx.elapsed().since(at) < Duration::from_millis(400));
        let next = match (alive[primary], view.backup.is_some(), alive[1 - primary]) {
            (false, true, true) if ready || bug("promote-unready") => Some((1 - primary, false)),
            (true, true, false) => Some((primary, false)),
            (true, false, true) => Some((primary, true)),
            _ => None,
        };
        if let Some((primary, backup)) = next {
            journal.append([view.number + 1, primary as u64, backup.into()]).await;
            view = View {
                number: view.number + 1,
                primary: replicas[primary],
                backup: backup.then_some(replicas[1 - primary]),
            };
            ready = false;
        }
        cx.send(replicas[sender], Message::View(view));
    }
}

fn bug(name: &str) -> bool {
    std::env::var("BUG").is_ok_and(|it| it == name)
}

fn result_of(log: &[Entry], index: usize) -> KvRet {
    let mut values = BTreeMap::new();
    log[..=index].iter().map(|(_, op)| op.apply(&mut values)).last().unwrap()
}

async fn replica(cx: Cx) {
    let (mut journal, records) = Journal::<_, 5>::open(&cx, "log").await.unwrap();
    let (mut fence, mut log_view, mut log) = (0, 0, Vec::<Entry>::new());
    let mut entries = Vec::new();
    for record in records {
        match record {
            [FENCE, view, ..] => fence = fence.max(view),
            [BEGIN, ..] => entries.clear(),
            [COMMIT, view, from, ..] => {
                log.truncate(from as usize);
                log.append(&mut entries);
                log_view = view;
                if !bug("volatile-fence") {
                    fence = fence.max(view);
                }
            }
            [3, id, key, ..] => entries.push((id, KvOp::Read { key })),
            [4, id, key, value, _] => entries.push((id, KvOp::Write { key, value })),
            [_, id, key, value, expect] => entries.push((id, KvOp::Cas { key, expect, value })),
        }
    }
    // The view in which this node leads, and how much of the log its backup has.
    let (mut leading, mut copied) = (None::<View>, None::<usize>);
    let (mut waiting, mut tick) = (Vec::new(), cx.elapsed());
    loop {
        let mut resend = false;
        let left = if tick > cx.elapsed() { tick.since(cx.elapsed()) } else { Duration::ZERO };
        match cx.timeout(left, cx.recv()).await {
            Err(_) => {
                tick = cx.elapsed() + Duration::from_millis(100);
                let ready_in = leading.filter(|_| copied.is_some()).map_or(0, |view| view.number);
                cx.send(cx.nodes()[0], Message::Ping { ready_in });
                resend = true;
            }
            Ok((_, Message::View(view))) if view.number >= fence && leading != Some(view) => {
                if view.number > fence && !bug("volatile-fence") {
                    journal.append([FENCE, view.number, 0, 0, 0]).await;
                }
                (fence, copied, resend) = (view.number, None, true);
                leading = (cx.me() == view.primary.into()).then_some(view);
                cx.set_role(if leading.is_some() { Role::LEADER } else { Role::FOLLOWER });
                waiting.clear();
            }
            Ok((sender, Message::Copy { view, from, entries })) if view >= fence => {
                let known = view == log_view;
                if (known && from <= log.len() && from + entries.len() > log.len()) || (!known && from == 0) {
                    let same = log[from..].iter().zip(&entries).take_while(|(a, b)| a == b).count();
                    store(&mut journal, view, from + same, &entries[same..]).await;
                    log.truncate(from);
                    log.extend(entries);
                    (fence, log_view, leading) = (view, view, None);
                }
                if view == log_view {
                    cx.send(sender.address(), Message::Copied { view, len: log.len() });
                }
            }
            Ok((_, Message::Copied { view, len })) if leading.is_some_and(|it| it.number == view) => {
                copied = copied.max(Some(len));
            }
            Ok((client, Message::Request(id, op))) if leading.is_some() => {
                let index = log.iter().position(|it| it.0 == id).unwrap_or(log.len());
                if index == log.len() {
                    log_view = leading.unwrap().number;
                    store(&mut journal, log_view, index, &[(id, op)]).await;
                    log.push((id, op));
                }
                waiting.push((client.address(), index));
                resend = true;
            }
            Ok(_) => {}
        }
        let Some(view) = leading else { continue };
        match view.backup {
            Some(backup) if resend && copied != Some(log.len()) => {
                let from = copied.unwrap_or(0);
                cx.send(backup, Message::Copy { view: view.number, from, entries: log[from..].to_vec() });
            }
            Some(_) => {}
            None => copied = Some(log.len()),
        }
        for (client, index) in waiting.extract_if(.., |it| Some(it.1) < copied) {
            cx.send(client, Message::Response(log[index].0, result_of(&log, index)));
        }
    }
}

/// The tests of its stories run this one with a plan.
#[test]
#[ignore = "needs a plan"]
fn failover() {
    let mut sim = Sim::<Message, KvOp, KvRet>::with_workload(Kv { rate: 20, ..Kv::default() });
    sim.node(arbiter);
    let replicas = [sim.node(replica), sim.node(replica)];
    sim.workload_clients(3, async move |cx, op| {
        let id = cx.rng(Draws::next);
        loop {
            replicas.iter().for_each(|&it| cx.send(it, Message::Request(id, op)));
            let answer = async {
                loop {
                    if let (_, Message::Response(to, result)) = cx.recv().await
                        && to == id
                    {
                        return result;
                    }
                }
            };
            if let Ok(result) = cx.timeout(Duration::from_millis(150), answer).await {
                return Outcome::Ok(result);
            }
        }
    });
    sim.linearizable(KvModel);
    sim.run();
}
