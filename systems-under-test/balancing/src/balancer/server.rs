//! A server of the fleet: it works on each request for the time that the request names.

mod sharing;

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::conditions;
use super::event::Event;
use super::fleet::Fleet;
use super::load::Loads;
use super::message::{AttemptId, Message, RequestId, Timer};
use super::queue::{Admission, Queue};
use super::reporter::Reporter;
use super::system::Balancing;

/// A request that is being served or is in the queue.
#[derive(Clone, Copy, Debug)]
pub(super) struct Job {
    /// Its number at this server. A duplicated message makes two jobs.
    pub(super) number: u64,
    balancer: NodeId,
    attempt: AttemptId,
    request: RequestId,
    work: Duration,
    patience: Duration,
    /// Whether it came from another server.
    moved: bool,
}

/// The state of a server.
#[derive(Clone, Debug)]
pub(super) struct Server {
    pub(super) system: Balancing,
    pub(super) reporter: Reporter,
    pub(super) queue: Queue<Job>,
    /// The servers that it shares load with.
    peers: Loads,
    /// When each worker began its latest job.
    began: SortedMap<u32, Time>,
    jobs: u64,
}

impl Server {
    pub(super) fn new(system: Balancing, id: NodeId, fleet: Fleet) -> Server {
        let weight = fleet.weight(system.settings(), id);
        Server {
            system,
            peers: Loads::new(system, &sharing::peers(system.settings().sharing, id, &fleet.servers)),
            reporter: Reporter::new(system, fleet.balancers, weight),
            queue: Queue::new(system),
            began: SortedMap::new(),
            jobs: 0,
        }
    }

    pub(super) fn on_message(&mut self, from: Address, message: &Message, cx: &mut Context<'_, Balancing>) {
        match (message, from.node()) {
            (&Message::Work { attempt, request, work, patience }, Some(balancer))
            | (&Message::Transfer { balancer, attempt, request, work, patience }, _) => {
                self.jobs += 1;
                let moved = from.node() != Some(balancer);
                self.accept(Job { number: self.jobs, balancer, attempt, request, work, patience, moved }, cx);
            }
            (&Message::Load { boot, sequence, waiting }, Some(peer)) => {
                self.peers.reported(peer, boot, sequence, waiting, cx.elapsed());
            }
            (Message::AskForWork, Some(peer)) => self.transfer(peer, cx),
            _ => self.reporter.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Balancing>) {
        match timer {
            Timer::Worker(worker) => self.done(worker, cx),
            Timer::Heartbeat => {
                self.reporter.on_timer(timer, self.queue.waiting(), cx);
                self.report_to_peers(cx);
            }
            _ => return,
        }
        self.pull_work(cx);
    }

    fn accept(&mut self, job: Job, cx: &mut Context<'_, Balancing>) {
        if self.system.settings().reads_disk && !read_content(cx) {
            return cx.send(job.balancer, Message::Failed { attempt: job.attempt });
        }
        let now = cx.elapsed();
        let (ahead, delay) = (self.queue.queued(), self.queue.delay(now));
        match self.queue.offer(job, job.patience, now) {
            Admission::Started(worker) => self.serve(worker, job.work, cx),
            Admission::Queued => {
                self.report_admission(Event::Queued { ahead, delay }, cx);
                self.push_work(cx);
            }
            Admission::Shed(job) => {
                cx.send(job.balancer, Message::Busy { attempt: job.attempt });
                self.report_admission(Event::Shed { ahead, delay }, cx);
            }
        }
    }

    /// Admissions are events only if they depend on the delay. Monitors see the length of the queue without them.
    fn report_admission(&self, event: Event, cx: &mut Context<'_, Balancing>) {
        if self.system.settings().shed_after.is_some() {
            cx.emit(event);
        }
    }

    fn serve(&mut self, worker: u32, work: Duration, cx: &mut Context<'_, Balancing>) {
        self.began.insert(worker, cx.elapsed());
        cx.work(Duration::from_nanos(self.system.settings().cpu_share.of(work.as_nanos())));
        cx.set_timer(Timer::Worker(worker), work);
    }

    /// Completes a request, and starts the next one in the queue.
    fn done(&mut self, worker: u32, cx: &mut Context<'_, Balancing>) {
        let Some((job, &began)) = self.queue.finish(worker).zip(self.began.get(&worker)) else { return };
        let now = cx.elapsed();
        cx.emit(Event::Finished { request: job.request, took: now.since(began) });
        cx.send(job.balancer, Message::Served { attempt: job.attempt });
        if let Some((worker, waited)) = self.queue.start_next(now)
            && let Some(&Job { work, patience, moved, .. }) = self.queue.job(worker)
        {
            if moved {
                cx.sometimes(conditions::MOVED_AND_QUEUED, true);
            }
            cx.emit(Event::Served { waited, patience });
            self.serve(worker, work, cx);
        }
    }
}

/// Reads the file that requests ask for. Returns `false` if the disk fails.
fn read_content(cx: &mut Context<'_, Balancing>) -> bool {
    let mut disk = cx.disk();
    disk.open("content").is_ok_and(|file| disk.read(file).is_ok())
}
