//! Transaction isolation: one handwritten history per anomaly, brute-force oracles, and legal histories that must
//! pass.

mod by_hand;
mod lists;
mod oracle;
mod weak_oracle;
mod examples;
mod random;
mod later_reads;
mod registers;
