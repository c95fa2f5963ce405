//! The monitoring loop: monitor, detect, decide, fail over, verify.
//!
//! ```text
//! observers            leading controller         directory (Raft)        new primary
//!   │ probes fail             │                          │                     │
//!   │◀──────── poll ──────────│                          │                     │
//!   │───────── report ───────▶│── appoint, if a majority▶│                     │
//!   │                         │◀────── committed ────────│                     │
//!   │                         │── appoint, in every round ────────────────────▶│ fences the old one
//!   │                         │── publish DNS records ──▶│                     │
//!   │── probe ────────────────────────────────────────────────────────────────▶│
//!   │───────── report ───────▶│── verify ───────────────▶│                     │
//! ```
//!
//! **Promises.** A region loses its traffic only if a majority of observers could not write through it for the detection time. It gets
//! it back only after it has been stable. Each epoch is committed before it is announced. Each round compares the directory with the
//! reports, so a new leader continues where the old one stopped. Without a leader the primary continues to serve, and name servers still
//! leave out the regions that fail their own probes (static stability).
//!
//! **Assumptions.** A decision needs a majority of controllers. Balancers and the store handle the loss of nodes and zones by
//! themselves: the loop only reports them.
//!
//! Sources: Lin et al., *PacificA* (MSR-TR-2008-25), for the directory; Prometheus Alertmanager, for grouping and inhibition.
//!
//! | step | what happens | settings | check |
//! |---|---|---|---|
//! | monitor | Each controller writes a probe through every region, on the path of clients. | `probe-interval` | |
//! | detect | A region has failed when a majority of the controllers have had no successful probe of it for `detection`. A late answer counts as a success. The loss of one of a region's three zones causes no failover. | `detection` | `failover-justified`, `zone-loss-absorbed` |
//! | decide | The directory commits the next epoch. Its controllers have different election timeouts, so that they do not split their votes repeatedly. After `flap-limit` appointments within `flap-window`, failbacks wait unless an operator asks for one, and detection takes twice as long. | `flap-limit`, `flap-window` | `epochs-committed`, `no-flapping` |
//! | fail over | The new primary fences the old one. DNS moves clients to regions with room. | `rpo`, `ttl`, `workers` | `loss-within-rpo`, `traffic-follows`, `within-capacity` |
//! | verify | If probes do not succeed in time, and the takeover no longer advances, the next region is appointed. | `takeover`, `rto` | `served-within-rto` |
//! | fail back | The first region must be stable and have caught up. Nothing is lost. | `failback-after` | `no-flapping`, `loss-within-rpo` |
//! | page | Operators get one page for each failed node, zone or region. The page for a region or zone suppresses those for its own parts, and no others. | | `incidents-paged`, `one-page-per-incident` |
//!
//! `copy-age` bounds how long acknowledged writes may have no replica or backup in another region, also after a failover (`recent-copy`). Alerts can read
//! `copy_age_seconds` and `backup_age_seconds`.
//!
//! # When the recovery time objective applies
//!
//! The check `served-within-rto` requires that no client waits longer than `rto`, unless its own region is cut off. The promise holds within this
//! fault model:
//!
//! - The nodes that work are enough to serve. A node does not work while it is down, paused or cut off. Without `serve-alone`, a node whose disk fails
//!   counts as one that does not work.
//! - At most 5 % of their messages are lost, and they are delayed by at most one `heartbeat`.
//!
//! The loss of a further region gets the full `rto` again. The loss of a node, a zone or some messages does not. The checks of DNS records, pages and
//! backups tolerate the same degradation, and wait again only when a node that they need goes down or returns.

mod directory;
mod observer;
mod votes;
mod failover;
mod traffic;
mod alerts;
mod controller;

pub(crate) use alerts::Alert;
pub(crate) use controller::Controller;
pub(crate) use directory::{Change, Directory};
pub(crate) use observer::Report;
pub(crate) use observer::{PROBED_KEY, is_probe, time_of_probe};
