//! How the messages, timers and events of the parts travel in those of the deployment.
//!
//! # The checks and bugs of its parts
//!
//! Each part brings its monitors along, and `stormglass list checks deployment` shows them. A scenario plants a bug of a part as
//! `bug = "part/bug"`. It gets a warning if the deployment never runs the code with that bug.
//!
//! | part | its monitors check | example of a bug | found by |
//! |---|---|---|---|
//! | `raft` | the store of each region, and the directory | `raft/leader-counts-volatile-self` | `committed-on-durable-quorum` |
//! | `cross-region` | the replication between regions | `cross-region/cursor-on-send` | `regions-converge` |
//! | `backup`, `object-store` | writers, drills and object stores | `backup/manifest-first` | `restorable` |
//! | `balancing` | the balancers and servers of each region | `balancing/no-hysteresis` | `rise-and-fall` |
//! | `dns` | the name servers | `dns/fails-closed` | `name-resolves` |
//! | `detection` | how controllers notice silent nodes | `detection/timeout-of-one-period` | `accuracy` |
//!
//! The check of a balancing policy judges only runs with that `policy`. The checks of retries and shedding need servers that are overloaded.
//! Probes occupy workers too, so a primary region with fewer workers than clients can miss the RTO.
//! Some checks of these systems do not run in the deployment:
//!
//! | does not run | because |
//! |---|---|
//! | `breakers`, `sharing` | Balancers have no breakers, and servers do not share load. |
//! | `served-as-told`, `distribution`, `goodput` | Clients read and write keys, and learn neither which server has served them nor how many requests it got. Their results are judged by the checks of the store and of the RTO. |
//! | `endpoints-return`, `backups-resume` | The deployment has its own checks that traffic fails back, and that each region has a recent backup. |
//! | `plans-take-effect` | A controller stores and publishes a plan in one command. |
//! | `dead-endpoints-leave` | An endpoint is a whole region, and late answers to probes count, so there is no bound in true time. |
//! | `ttl-respected`, `answers-kept`, `connections-kept`, `connections-expire`, `connections-by-weight` | Resolvers and pools run in clients, whose state monitors cannot read. Their bugs are found only if clients miss the RTO or do not recover. |
//! | `news-moves-forward`, `boots-grow` | Controllers use no gossip, and heartbeats have no numbers. |
//! | `detection-time`, `false-alarms` | They check bounds that only scenarios of the system `detection` can set. |
//! | `consistent-restores`, `losses-explained`, `writes-redone`, `standbys-ready`, `rpo`, `rto` | They judge the service of the system `backup`. The deployment has its own checks of restores, losses and the RTO. |
//! | `writes-accepted` | The deployment does not hold writes back for its backups. |
//! | linearizability of objects | Only the operations of clients are in the history. A bug of an object store is found only if it damages a backup, and most do not. |
//! | `within-rto`, `serves` | The deployment has its own controllers, and its own check of the RTO. |

use stormglass_backup::ObjectStore;
use stormglass_balancing::balancer;
use stormglass_consensus::raft::Raft;
use stormglass_cross_region::Store;
use stormglass_kit::Embeds;

use crate::control::Directory;
use crate::event::Event;
use crate::message::{Message, Timer};
use crate::node::DeploymentNode;
use crate::serving::Serving;
use crate::system::Deployment;

stormglass_cross_region::embed_raft!(Deployment);

impl Embeds<Store> for Deployment {
    const FOLDER: &'static str = "store/";

    stormglass_kit::embed!(Store: Message::Store, Timer::Store, Event::Store);

    fn part_of(node: &DeploymentNode) -> Option<&Store> {
        node.store.as_ref()
    }
}

impl Embeds<Raft<Directory>> for Deployment {
    const FOLDER: &'static str = "directory/";

    stormglass_kit::embed!(Raft<Directory>: Message::Directory, Timer::Directory, Event::Directory);

    fn part_of(node: &DeploymentNode) -> Option<&Raft<Directory>> {
        Some(&node.controller.as_ref()?.directory)
    }
}

impl Embeds<ObjectStore> for Deployment {
    const FOLDER: &'static str = "archive/";

    stormglass_kit::embed!(ObjectStore: Message::Backup, Timer::Backup, Event::Backup);

    fn part_of(node: &DeploymentNode) -> Option<&ObjectStore> {
        node.backups.objects.as_ref()
    }
}

impl Embeds<Serving> for Deployment {
    stormglass_kit::embed!(Serving: Message::Balancing, Timer::Balancing, Event::Balancing);

    fn part_of(node: &DeploymentNode) -> Option<&Serving> {
        node.is_on().then_some(&node.serving)
    }
}

// `balancer::Host` needs these three.
impl From<balancer::Message> for Message {
    fn from(message: balancer::Message) -> Message {
        Message::Balancing(message)
    }
}

impl From<balancer::Timer> for Timer {
    fn from(timer: balancer::Timer) -> Timer {
        Timer::Balancing(timer)
    }
}

impl From<balancer::Event> for Event {
    fn from(event: balancer::Event) -> Event {
        Event::Balancing(event)
    }
}
