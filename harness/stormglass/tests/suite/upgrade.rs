//! Two versions of a user's system share a cluster and its disks.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::change::Change;
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass::{Upgrade, linearizable_kv};
use stormglass_explore::Subject;
use stormglass_files::Source;

/// A store on one node that keeps its values in a file, and calls its requests by the given name.
macro_rules! release {
    ($module:ident, $file:literal, $Request:ident) => {
        mod $module {
            use super::*;

            #[derive(Clone, Debug, Default, Serialize, Deserialize)]
            pub(super) struct Store {}

            #[derive(Clone, Debug, Serialize, Deserialize)]
            pub(super) enum Message {
                $Request(KvOp),
                Reply(KvRet),
            }

            impl System for Store {
                const NAME: &'static str = "store";
                type Node = Store;
                type Client = Store;
                type Message = Message;
                type Timer = ();
                type Event = ();
                type Op = KvOp;
                type Ret = KvRet;

                fn node(&self, _: NodeId, _: &Cluster) -> Store {
                    Store {}
                }

                fn client(&self, _: ClientId, _: &Cluster) -> Store {
                    Store {}
                }
            }

            impl Node<Store> for Store {
                fn on_start(&mut self, _: &mut Context<'_, Store>) {}

                fn on_timer(&mut self, (): (), _: &mut Context<'_, Store>) {}

                fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Store>) {
                    if let Message::$Request(op) = message {
                        let ret = execute(op, $file, cx);
                        cx.send(from, Message::Reply(ret));
                    }
                }
            }

            impl Client<Store> for Store {
                fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Store>) {
                    cx.send(NodeId(1), Message::$Request(op));
                }

                fn on_message(&mut self, _: Address, message: Message, cx: &mut Context<'_, Store>) {
                    if let Message::Reply(ret) = message {
                        cx.complete(Outcome::Ok(ret));
                    }
                }
            }
        }
    };
}

release!(first, "values", Request);
release!(compatible, "values", Request);
release!(other_file, "values.json", Request);
release!(other_message, "values", Call);

fn execute<S: System>(op: KvOp, name: &str, cx: &mut Context<'_, S>) -> KvRet {
    let mut disk = cx.disk();
    let file = disk.open(name).unwrap();
    let mut values: BTreeMap<u64, u64> = serde_json::from_slice(disk.read(file).unwrap()).unwrap_or_default();
    let (ret, written) = op.step(values.get(&op.key()).copied());
    values.extend(written.map(|value| (op.key(), value)));
    disk.set_len(file, 0).unwrap();
    disk.append(file, &serde_json::to_vec(&values).unwrap()).unwrap();
    ret
}

fn verdict(subject: impl Into<Subject>) -> Verdict {
    let text = "name = 'upgrade'\nabout = 'An upgrade.'\nsystem = 'upgrade'\ncluster.nodes = 1\nworkload.kv.keys = 20";
    let scenario = Source::new("upgrade.toml", text).scenario(&["upgrade"]).unwrap();
    let scenario = scenario.version("new", [("upgraded", true)]).change(Change::restart(
        Duration::from_secs(5),
        "n1",
        "new",
    ));
    subject.into().case(&scenario).unwrap().run(Seed(0), Tracing::Off).unwrap().verdict
}

#[test]
fn a_compatible_version_continues_with_the_old_data_and_clients() {
    assert_eq!(verdict(linearizable_kv::<Upgrade<first::Store, compatible::Store>>()), Verdict::Ok);
}

#[test]
fn a_version_that_ignores_the_old_file_loses_writes() {
    assert_eq!(
        verdict(linearizable_kv::<Upgrade<first::Store, other_file::Store>>()).check(),
        "linearizable"
    );
}

#[test]
#[should_panic(expected = "unknown variant `Request`")]
fn a_version_that_cannot_read_old_messages_fails() {
    drop(verdict(linearizable_kv::<Upgrade<first::Store, other_message::Store>>()));
}
