//! The versions of foca. The adapter is compiled once for each.

use crate::member::Start;

pub(crate) const VERSIONS: &[(&str, Start)] = &[
    ("0.6.0", foca_0_6_0::start),
    ("0.7.0", foca_0_7_0::start),
    ("0.8.0", foca_0_8_0::start),
    ("0.11.0", foca_0_11_0::start),
    ("0.12.0", foca_0_12_0::start),
    ("0.17.0", foca_0_17_0::start),
    ("0.17.1", foca_0_17_1::start),
    ("2.0.0", foca_2_0_0::start),
    ("2.0.0+fix", foca_2_0_0_fix::start),
];

/// How identities of the same node are recognized before 0.17.
macro_rules! by_prefix {
    () => {
        fn has_same_prefix(&self, other: &Identity) -> bool {
            self.node == other.node
        }
    };
}

macro_rules! by_address {
    () => {
        type Addr = u32;

        fn addr(&self) -> u32 {
            self.node
        }

        fn win_addr_conflict(&self, other: &Identity) -> bool {
            self > other
        }
    };
}

/// The arguments are what differs. Since 0.9, a listed member has a method that returns its identity.
macro_rules! version {
    ($library:ident, $rand:ident, $same_node:ident $(, $id:ident)?) => {
        mod $library {
            use ::$library as foca;
            use ::$rand as rand;

            impl foca::Identity for Identity {
                $same_node!();

                fn renew(&self) -> Option<Identity> {
                    Some(Identity { renewals: self.renewals + 1, ..*self })
                }
            }

            fn members(foca: &Foca) -> Vec<Identity> {
                foca.iter_members()$(.map(foca::Member::$id))?.copied().collect()
            }

            include!("foca/adapter.rs");
        }
    };
}

version!(foca_0_6_0, rand_0_8, by_prefix);
version!(foca_0_7_0, rand_0_8, by_prefix);
version!(foca_0_8_0, rand_0_8, by_prefix);
version!(foca_0_11_0, rand_0_8, by_prefix, id);
version!(foca_0_12_0, rand_0_8, by_prefix, id);
version!(foca_0_17_0, rand_0_8, by_address, id);
version!(foca_0_17_1, rand_0_8, by_address, id);
version!(foca_2_0_0, rand_0_10, by_address, id);
version!(foca_2_0_0_fix, rand_0_10, by_address, id);
