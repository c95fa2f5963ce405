//! What the command `exec` gives to a run of one program, and what it gets back.

/// The world outside of such a run.
pub trait Surroundings {
    /// Takes bytes of standard output, or of standard error.
    fn print(&mut self, is_error: bool, bytes: &[u8]);

    /// More standard input, or none at its end. It is asked for only when a program waits for it.
    fn input(&mut self) -> Vec<u8>;

    /// Whether the run is no longer wanted.
    fn is_cancelled(&self) -> bool;
}

/// How such a run has ended.
#[derive(Debug)]
pub struct Ending {
    /// The status as a shell reports it, or why the command has none.
    pub status: Result<u8, String>,
    /// The calls, options and files that the simulation lacks.
    pub refused: Vec<String>,
    /// What else may explain a failure, each with its cure.
    pub hints: Vec<String>,
    /// A hash of all calls, results and written bytes.
    pub digest: u64,
}
