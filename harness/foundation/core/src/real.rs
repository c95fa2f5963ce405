//! The parts of the real machine that code in a node could reach without its context.

/// Something outside of the simulation. On Linux, each of these is simulated or refused, unless the system
/// [allows](crate::system::System::allows) it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Real {
    /// The random numbers of the operating system, which decide `thread_rng` and the order of a `HashMap`. They follow the seed.
    Randomness,
    /// `Instant::now` and `SystemTime::now` read the node's virtual clocks. Sleeping in real time is refused.
    Clocks,
    /// Connecting, listening, sending and looking up names are refused.
    Network,
    /// Creating, changing and removing files are refused. Reading them is not.
    Files,
    /// Starting a thread is refused.
    Threads,
    /// Starting a process is refused.
    Processes,
}

impl Real {
    /// Every kind.
    pub const ALL: &[Real] =
        &[Real::Randomness, Real::Clocks, Real::Network, Real::Files, Real::Threads, Real::Processes];
}
