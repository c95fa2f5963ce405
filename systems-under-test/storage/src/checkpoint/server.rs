//! The server. It commits commands in batches, and applies them when they are durable.

use stormglass_core::prelude::*;
use stormglass_kit::{Command, Contacts, DISK_RETRY, ExactlyOnce, Index, OperationStatus, StateMachine};

use super::recovery::{self, Files};
use super::store::{self, Store};
use super::{CheckpointBug, Checkpointed, Event, Message, Setup, Timer, conditions};

/// How often the server asks the state machine for commands that are due.
const PROPOSE_INTERVAL: Duration = Duration::from_millis(50);

type Cx<'a, M> = Context<'a, Checkpointed<M>>;

/// A node of [`Checkpointed`].
#[derive(Clone, Debug)]
pub struct Server<M: StateMachine> {
    setup: Setup,
    status: Status,
    /// `None` until the files are read.
    store: Option<Store>,
    state: ExactlyOnce<M>,
    applied: Index,
    /// The commands that the store is committing.
    batch: Vec<Command<M::Command>>,
    /// The commands of the next batch.
    waiting: Vec<Command<M::Command>>,
    contacts: Contacts,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Status {
    Idle,
    Recovering { since: Time },
    Serving,
    Stopped,
}

impl<M: StateMachine> Node<Checkpointed<M>> for Server<M> {
    fn on_start(&mut self, cx: &mut Cx<'_, M>) {
        if self.status != Status::Idle {
            self.status = Status::Recovering { since: cx.elapsed() };
            cx.emit(Event::Started);
            self.advance(cx);
        }
    }

    fn on_message(&mut self, from: Address, message: Message<M::Command, M::Answer>, cx: &mut Cx<'_, M>) {
        cx.work(cost::MESSAGE);
        let (Status::Serving, Address::Client(client), Message::Request(sequence, op)) =
            (self.status, from, message)
        else {
            return;
        };
        self.contacts.hear(from, cx.elapsed());
        match (self.state.machine().read(op), self.state.status(client, sequence)) {
            (Some(answer), _) => cx.send(client, Message::Reply(sequence, answer)),
            (None, OperationStatus::Done(_, answer)) => {
                cx.sometimes(conditions::RETRY_FROM_SESSION, true);
                cx.send(client, Message::Reply(sequence, answer));
            }
            (None, OperationStatus::New) => self.submit(Command::Client { client, sequence, op }, cx),
            (None, OperationStatus::Superseded) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_, M>) {
        if timer == Timer::DiskRetry {
            return self.advance(cx);
        }
        cx.set_timer(Timer::Propose, PROPOSE_INTERVAL);
        self.contacts.advance(cx.elapsed());
        if let Some(command) = self.state.machine().due(&self.contacts) {
            self.submit(Command::Leader(command), cx);
        }
    }

    fn on_synced(&mut self, _sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_, M>) {
        self.store.as_mut().expect("only the store syncs").on_synced(&result);
        match result {
            Ok(()) => self.advance(cx),
            Err(_) => {
                cx.sometimes(conditions::SYNC_FAILED, true);
                cx.set_timer(Timer::DiskRetry, DISK_RETRY);
            }
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        let Status::Recovering { since } = self.status else { return None };
        Some(Awaited { what: "its disk, to finish recovery".to_owned(), since })
    }

    fn role(&self) -> Role {
        match self.status {
            Status::Idle | Status::Recovering { .. } => Role::MEMBER,
            Status::Serving => Role::LEADER,
            Status::Stopped => Role::STOPPED,
        }
    }
}

impl<M: StateMachine> Server<M> {
    pub(super) fn new(setup: Setup, serves: bool) -> Server<M> {
        Server {
            setup,
            status: if serves { Status::Recovering { since: Time::ZERO } } else { Status::Idle },
            store: None,
            state: ExactlyOnce::default(),
            applied: Index::ZERO,
            batch: Vec::new(),
            waiting: Vec::new(),
            contacts: Contacts::default(),
        }
    }

    fn submit(&mut self, command: Command<M::Command>, cx: &mut Cx<'_, M>) {
        if !self.batch.contains(&command) && !self.waiting.contains(&command) {
            self.waiting.push(command);
            self.advance(cx);
        }
    }

    /// Works until the server has to wait for the disk or for a command.
    fn advance(&mut self, cx: &mut Cx<'_, M>) {
        if self.try_advance(cx).is_err() {
            cx.set_timer(Timer::DiskRetry, DISK_RETRY);
        }
    }

    fn try_advance(&mut self, cx: &mut Cx<'_, M>) -> Result<(), DiskError> {
        if self.store.is_none()
            && let Err(why) = self.replay(&store::read(cx)?, cx)
        {
            self.status = Status::Stopped;
            cx.sometimes(conditions::CORRUPTION_FOUND, true);
            cx.emit(Event::Corrupt(why));
        }
        while let Some(store) = &mut self.store
            && store.advance(cx)?
        {
            if self.status != Status::Serving {
                self.begin_serving(cx);
            } else if !self.batch.is_empty() {
                self.apply_batch(cx);
            } else if store.needs_checkpoint()
                || store.has_entries() && cx.buggify(conditions::EARLY_CHECKPOINT)
            {
                self.checkpoint(cx);
            } else if !self.waiting.is_empty() {
                std::mem::swap(&mut self.batch, &mut self.waiting);
                self.batch.iter().for_each(|&command| cx.emit(Event::Logging(command)));
                store.append(&self.batch.iter().map(|command| command.encode(0)).collect::<Vec<_>>());
            } else {
                break;
            }
        }
        Ok(())
    }

    /// Rebuilds the state from the checkpoint and the log.
    fn replay(&mut self, files: &Files, cx: &mut Cx<'_, M>) -> Result<(), &'static str> {
        let found = recovery::recover(files, &self.setup)?;
        if let Some(snapshot) = found.snapshot {
            self.state = ExactlyOnce::restore(snapshot).map_err(|_| "the checkpoint cannot be decoded")?;
        }
        let skipped = self.setup.has(CheckpointBug::ReplaySkipsEntry) && found.snapshot.is_some();
        for &(index, entry) in found.entries.iter().skip(skipped.into()) {
            let (_, command) = Command::decode(entry).ok_or("an entry cannot be decoded")?;
            self.state.apply(index, command);
            cx.work(cost::COMMAND);
        }
        self.applied = found.last;
        found.report_conditions(files, cx);
        self.store = Some(Store::after_recovery(self.setup, files, &found));
        cx.emit(Event::Replayed { index: self.applied, digest: self.state.digest() });
        if self.setup.has(CheckpointBug::RecoveryNeedsSpace) {
            self.checkpoint(cx);
        }
        Ok(())
    }

    fn begin_serving(&mut self, cx: &mut Cx<'_, M>) {
        self.status = Status::Serving;
        self.contacts = Contacts::new(cx.elapsed());
        cx.emit(Event::Serving);
        if M::PROPOSES {
            let first = cx.first_period(PROPOSE_INTERVAL);
            cx.set_timer(Timer::Propose, first);
        }
    }

    fn apply_batch(&mut self, cx: &mut Cx<'_, M>) {
        cx.emit(Event::Committed(self.applied.plus(self.batch.len() as u64)));
        for command in self.batch.drain(..) {
            self.applied = self.applied.next();
            cx.work(cost::COMMAND);
            let answer = self.state.apply(self.applied, command);
            if let (Some(answer), Command::Client { client, sequence, .. }) = (answer, command) {
                cx.send(client, Message::Reply(sequence, answer));
            }
            if self.state.executed() {
                for &(to, notice) in self.state.machine().notices() {
                    cx.send(to, Message::Notice(notice));
                }
            }
        }
    }

    fn checkpoint(&mut self, cx: &mut Cx<'_, M>) {
        let snapshot = match self.setup.has(CheckpointBug::CheckpointWithoutSessions) {
            true => self.state.clone().without_sessions().snapshot(),
            false => self.state.snapshot(),
        };
        let index = match self.setup.has(CheckpointBug::IndexAheadOfState) {
            true => self.applied.plus(self.waiting.len() as u64),
            false => self.applied,
        };
        cx.emit(Event::Checkpointing(index));
        self.store.as_mut().expect("the files are read").checkpoint(index, &snapshot);
    }
}
