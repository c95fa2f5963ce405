//! One state machine that contains all four, so that each protocol is compiled once. A storm uses the commands of one of them.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::{Address, ClientId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::random::mix;
use stormglass_kit::{Contacts, Digest, MachineCommand, StateMachine, digest_encoded};
use stormglass_state_machines::{
    Directory, DirectoryAnswer, DirectoryCommand, Epoch, KeyValueStore, Ledger, LedgerAnswer, LedgerCommand,
    LockAnswer, LockCommand, LockTable, Session,
};

/// All state machines, side by side.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct AnyMachine {
    store: KeyValueStore,
    pub(crate) locks: LockTable,
    directory: Directory,
    ledger: Ledger,
    /// How many commands of clients were executed, without reads.
    pub(crate) version: u32,
    #[serde(skip)]
    notices: Vec<(Address, AnyAnswer)>,
}

/// A command for one of the state machines. A plan is drawn before its run, so it names sessions and epochs indirectly.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum AnyCommand {
    Store(KvOp),
    /// Session *n* stands for the open session of client *n*.
    Locks(LockCommand),
    /// Epoch *n* stands for the *n*-th epoch before the latest one.
    Directory(DirectoryCommand),
    Ledger(LedgerCommand),
    /// What the lock table asks a leader to propose.
    Due(LockCommand),
}

/// An answer, and what the judge needs to know of the state before the command.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct AnyAnswer {
    answer: Answer,
    pub(crate) version: u32,
    /// One bit for each client that had an open session.
    pub(crate) sessions: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Answer {
    Store(KvRet),
    Locks(LockAnswer),
    Directory(DirectoryAnswer),
    Ledger(LedgerAnswer),
}

impl AnyCommand {
    pub(crate) fn is_read(self) -> bool {
        AnyMachine::default().read(self).is_some()
    }
}

impl AnyMachine {
    fn sessions(&self) -> u32 {
        self.locks.sessions().fold(0, |bits, (_, client)| bits | 1 << client.0)
    }

    /// Replaces a client by its session. Session 0 is never open.
    fn resolve(&self, mut command: LockCommand) -> LockCommand {
        use LockCommand::{Acquire, Ask, End, Release, Watch};
        if let End { session }
        | Acquire { session, .. }
        | Release { session, .. }
        | Watch { session, .. }
        | Ask { session, .. } = &mut command
        {
            let open = self.locks.sessions().find(|(_, client)| u64::from(client.0) == session.0);
            *session = open.map_or(Session(0), |(open, _)| open);
        }
        command
    }
}

/// Applies a command to one state machine, and wraps its answer and its notices.
fn apply<M: StateMachine>(
    machine: &mut M,
    command: M::Command,
    wrap: fn(M::Answer) -> Answer,
) -> (Answer, Vec<(Address, Answer)>) {
    let answer = wrap(machine.apply(command));
    (answer, machine.notices().iter().map(|&(to, notice)| (to, wrap(notice))).collect())
}

impl StateMachine for AnyMachine {
    const NAME: &'static str = "any";
    const PROPOSES: bool = true;
    type Command = AnyCommand;
    type Answer = AnyAnswer;

    fn apply(&mut self, command: AnyCommand) -> AnyAnswer {
        let (version, sessions) = (self.version, self.sessions());
        self.version += u32::from(!matches!(command, AnyCommand::Due(_)) && self.read(command).is_none());
        let (answer, notices) = match command {
            AnyCommand::Store(op) => apply(&mut self.store, op, Answer::Store),
            AnyCommand::Locks(command) => {
                let command = self.resolve(command);
                apply(&mut self.locks, command, Answer::Locks)
            }
            AnyCommand::Directory(mut command) => {
                if let DirectoryCommand::Appoint { after, .. } = &mut command {
                    *after = Epoch(self.directory.view().epoch.0.saturating_sub(after.0));
                }
                apply(&mut self.directory, command, Answer::Directory)
            }
            AnyCommand::Ledger(command) => apply(&mut self.ledger, command, Answer::Ledger),
            AnyCommand::Due(command) => apply(&mut self.locks, command, Answer::Locks),
        };
        let notices = notices.into_iter().filter(|(to, _)| *to != ABSENT_CLIENT.into());
        self.notices = notices.map(|(to, answer)| (to, AnyAnswer { answer, version, sessions })).collect();
        AnyAnswer { answer, version, sessions }
    }

    fn read(&self, command: AnyCommand) -> Option<AnyAnswer> {
        let answer = match command {
            AnyCommand::Store(op) => Answer::Store(self.store.read(op)?),
            AnyCommand::Locks(command) => Answer::Locks(self.locks.read(self.resolve(command))?),
            AnyCommand::Directory(command) => Answer::Directory(self.directory.read(command)?),
            AnyCommand::Ledger(command) => Answer::Ledger(self.ledger.read(command)?),
            AnyCommand::Due(_) => return None,
        };
        Some(AnyAnswer { answer, version: self.version, sessions: self.sessions() })
    }

    fn digest(&self) -> u64 {
        let digests =
            [self.store.digest(), self.locks.digest(), self.directory.digest(), self.ledger.digest()];
        digests.into_iter().fold(self.version.into(), mix)
    }

    fn notices(&self) -> &[(Address, AnyAnswer)] {
        &self.notices
    }

    fn due(&self, contacts: &Contacts) -> Option<AnyCommand> {
        self.locks.due(contacts).map(AnyCommand::Due)
    }
}

/// The same without commands of leaders. Chain replication apportions reads only for such a state machine.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct WithoutExpiry(AnyMachine);

impl StateMachine for WithoutExpiry {
    const NAME: &'static str = "any-without-expiry";
    type Command = AnyCommand;
    type Answer = AnyAnswer;

    fn apply(&mut self, command: AnyCommand) -> AnyAnswer {
        self.0.apply(command)
    }

    fn read(&self, command: AnyCommand) -> Option<AnyAnswer> {
        self.0.read(command)
    }

    fn digest(&self) -> u64 {
        self.0.digest()
    }

    fn notices(&self) -> &[(Address, AnyAnswer)] {
        self.0.notices()
    }
}

/// A client that is not in the cluster, so its session must expire. All other clients have lower ids.
pub(crate) const ABSENT_CLIENT: ClientId = ClientId(31);

/// The second byte of the kind selects the state machine.
impl MachineCommand for AnyCommand {
    fn encode(&self) -> (u32, [u64; 3]) {
        let (machine, (kind, words)) = match self {
            AnyCommand::Store(op) => (0, op.encode()),
            AnyCommand::Locks(command) => (1, command.encode()),
            AnyCommand::Directory(command) => (2, command.encode()),
            AnyCommand::Ledger(command) => (3, command.encode()),
            AnyCommand::Due(command) => (4, command.encode()),
        };
        (machine << 8 | kind, words)
    }

    fn decode(kind: u32, words: [u64; 3]) -> Option<AnyCommand> {
        match (kind >> 8, kind & 0xff) {
            (0, kind) => KvOp::decode(kind, words).map(AnyCommand::Store),
            (1, kind) => LockCommand::decode(kind, words).map(AnyCommand::Locks),
            (2, kind) => DirectoryCommand::decode(kind, words).map(AnyCommand::Directory),
            (3, kind) => LedgerCommand::decode(kind, words).map(AnyCommand::Ledger),
            (4, kind) => LockCommand::decode(kind, words).map(AnyCommand::Due),
            _ => None,
        }
    }
}

impl Digest for AnyAnswer {
    fn digest(self) -> u64 {
        digest_encoded(&self)
    }
}

impl fmt::Display for AnyCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AnyCommand::Store(op) => write!(f, "{op}"),
            AnyCommand::Locks(command) | AnyCommand::Due(command) => write!(f, "{command}"),
            AnyCommand::Directory(command) => write!(f, "{command}"),
            AnyCommand::Ledger(command) => write!(f, "{command}"),
        }
    }
}

impl fmt::Display for AnyAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let AnyAnswer { answer, version, sessions } = self;
        match answer {
            Answer::Store(answer) => write!(f, "{answer} (version {version})"),
            Answer::Locks(answer) => write!(f, "{answer} (version {version}, sessions {sessions:#b})"),
            Answer::Directory(answer) => write!(f, "{answer} (version {version})"),
            Answer::Ledger(answer) => write!(f, "{answer} (version {version})"),
        }
    }
}

/// The same as `Display`, for readable logs and timelines.
impl fmt::Debug for AnyCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The same as `Display`, for readable logs and timelines.
impl fmt::Debug for AnyAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
