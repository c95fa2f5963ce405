//! The versions of omnipaxos. Adapter and storage are compiled once for each.

use crate::replica::Start;

pub(crate) const VERSIONS: &[(&str, Start)] = &[
    ("0.2.0", omnipaxos_0_2_0::start::<false>),
    ("0.2.1", omnipaxos_0_2_1::start::<false>),
    ("0.2.2", omnipaxos_0_2_2::start::<false>),
    ("0.2.3", omnipaxos_0_2_3::start::<false>),
    ("0.2.4", omnipaxos_0_2_4::start::<false>),
    ("0.2.4+fix", omnipaxos_0_2_4_fix::start::<false>),
];

/// The type of the entries decides whether the library uses snapshots, so these are compiled once more.
pub(crate) const VERSIONS_WITH_SNAPSHOTS: &[(&str, Start)] =
    &[("0.2.4", omnipaxos_0_2_4::start::<true>), ("0.2.4+fix", omnipaxos_0_2_4_fix::start::<true>)];

/// Chooses the code for the interface up to 0.2.2.
macro_rules! old_interface {
    (old { $($old:tt)* } new { $($new:tt)* }) => { $($old)* };
}

/// Chooses the code for the interface since 0.2.3.
macro_rules! new_interface {
    (old { $($old:tt)* } new { $($new:tt)* }) => { $($new)* };
}

use {new_interface, old_interface};

macro_rules! version {
    ($library:ident, $interface:ident) => {
        mod $library {
            use super::$interface as interface;
            use ::$library as paxos;

            include!("omnipaxos/adapter.rs");
            include!("omnipaxos/storage.rs");
        }
    };
}

version!(omnipaxos_0_2_0, old_interface);
version!(omnipaxos_0_2_1, old_interface);
version!(omnipaxos_0_2_2, old_interface);
version!(omnipaxos_0_2_3, new_interface);
version!(omnipaxos_0_2_4, new_interface);
version!(omnipaxos_0_2_4_fix, new_interface);
