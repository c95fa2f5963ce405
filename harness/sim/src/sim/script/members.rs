//! The hosts that a step of a script names.

use stormglass_core::id::{Address, ClientId, NodeId};

/// One node or client, or several in an array, a slice or a vector. A pair joins two kinds: `(&nodes[..2], t.me())`.
pub trait Members {
    /// Their addresses.
    fn addresses(&self) -> Vec<Address>;
}

macro_rules! single {
    ($($Id:ty),+) => {$(
        impl Members for $Id {
            fn addresses(&self) -> Vec<Address> {
                vec![(*self).into()]
            }
        }
    )+};
}

single!(NodeId, ClientId, Address);

impl<T: Members> Members for [T] {
    fn addresses(&self) -> Vec<Address> {
        self.iter().flat_map(T::addresses).collect()
    }
}

impl<T: Members, const N: usize> Members for [T; N] {
    fn addresses(&self) -> Vec<Address> {
        self[..].addresses()
    }
}

impl<T: Members> Members for Vec<T> {
    fn addresses(&self) -> Vec<Address> {
        self[..].addresses()
    }
}

impl<T: Members + ?Sized> Members for &T {
    fn addresses(&self) -> Vec<Address> {
        T::addresses(self)
    }
}

impl<A: Members, B: Members> Members for (A, B) {
    fn addresses(&self) -> Vec<Address> {
        [self.0.addresses(), self.1.addresses()].concat()
    }
}
