//! The versions of raftbare, which is called noraft since 0.3.0. The adapter is compiled once for each.

use crate::replica::Start;

pub(crate) const VERSIONS: &[(&str, Start)] = &[
    ("0.1.0", raftbare_0_1_0::start),
    ("0.1.1", raftbare_0_1_1::start),
    ("0.2.2", raftbare_0_2_2::start),
    ("0.5.0", noraft_0_5_0::start),
    ("0.6.0", noraft_0_6_0::start),
    ("0.7.1", noraft_0_7_1::start),
    ("0.7.1+fix", noraft_0_7_1_fix::start),
];

/// The arguments are what differs: how a message is delivered, and whether a restart takes the number of the boot.
macro_rules! version {
    ($library:ident, $deliver:expr $(, $generation:ident)?) => {
        mod $library {
            use ::$library as raft;

            const DELIVER: fn(&mut raft::Node, &raft::Message) = $deliver;

            fn restart(setup: &Setup, term: raft::Term, vote: Option<raft::NodeId>, log: raft::Log) -> raft::Node {
                raft::Node::restart(
                    raft_id(setup.id),
                    $(raft::$generation::new(setup.store.borrow().number(Register::Boots)),)?
                    term,
                    vote,
                    log,
                )
            }

            include!("raftbare/adapter.rs");
        }
    };
}

version!(raftbare_0_1_0, |node, message| node.handle_message(message.clone()));
version!(raftbare_0_1_1, |node, message| node.handle_message(message.clone()));
version!(raftbare_0_2_2, |node, message| node.handle_message(message.clone()));
version!(noraft_0_5_0, raft::Node::handle_message, NodeGeneration);
version!(noraft_0_6_0, |node, message| node.handle_message(message).expect("no snapshots"), NodeGeneration);
version!(noraft_0_7_1, |node, message| node.handle_message(message).expect("no snapshots"));
version!(noraft_0_7_1_fix, |node, message| node.handle_message(message).expect("no snapshots"));
