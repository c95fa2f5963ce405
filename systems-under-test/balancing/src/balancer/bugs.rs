//! The planted bugs of a fleet. Search for a variant to find its code.
//!
//! Known mistakes that are left out:
//!
//! - Health stored by list index, and endpoints replaced while pending: the list of servers is fixed.
//! - Balancers that all begin with the same server, or at a biased offset: shares are promised for each balancer, not
//!   for the first cycle of many together.
//! - Frozen latency averages, slow start, split views, cold caches, reconnection storms: there are no such mechanisms.
//! - Shallow probes, and probes behind the queue: probes are shallow by design, and breakers find what they miss.
//! - No budget, retries in every layer, no jitter: these are settings. `incidents/retry-storm-historical` has them.

stormglass_core::bugs! {
    /// The planted bugs of a fleet.
    pub enum BalancingBug {
        /// Smooth weighted round robin loses its state at every change.
        WeightedRebuilt {
            name: "weighted-rebuilt",
            defect: "the state of smooth weighted round robin is reset whenever servers or weights change, and starts with the heaviest server",
            mirrors: "envoy#31378 and envoy PR 10064: light hosts get no requests while hosts come and go",
            schedule: "servers or weights change more often than it is a light server's turn",
            caught_by: ["starvation"],
        },
        /// Round robin keeps a list index instead of a server.
        TurnByPlace {
            name: "turn-by-place",
            defect: "round robin stores the list index of the next server, but the list changes",
            mirrors: "constructed: an index into a list that changes",
            schedule: "a server before the cursor joins or leaves",
            caught_by: ["turns"],
        },
        /// Replies are matched by order.
        AnswersInOrder {
            name: "answers-in-order",
            defect: "a reply is matched to the oldest attempt at its server, not to the attempt that it names",
            mirrors: "redis/redis-py#2624: the reply to a cancelled command goes to the next one, and all later replies are off by one",
            schedule: "a server answers an attempt that has timed out, while another one is in flight",
            caught_by: ["served-as-told"],
        },
        /// The random policy never chooses the last server.
        RandomSpareLast {
            name: "random-spare-last",
            defect: "the random point is drawn from the sum of all weights except the last",
            mirrors: "constructed: the off-by-one error of `rng % (n - 1)`",
            schedule: "any",
            caught_by: ["starvation", "distribution"],
        },
        /// Requests are refused when all servers seem dead.
        NoPanic {
            name: "no-panic",
            defect: "there is no panic threshold: when no server seems healthy, requests are refused",
            mirrors: "what Envoy's panic threshold prevents",
            schedule: "probes are lost while the servers are up",
            caught_by: ["servers-available", "panic-mode"],
        },
        /// Panic mode never ends.
        PanicSticky {
            name: "panic-sticky",
            defect: "once health is ignored, it is ignored forever",
            mirrors: "constructed: a degraded mode without an exit",
            schedule: "most servers fail and recover",
            caught_by: ["panic-mode", "all-chosen-again"],
        },
        /// One failed probe is enough.
        NoHysteresis {
            name: "no-hysteresis",
            defect: "a single failed probe takes a server down",
            mirrors: "constructed: a health check without tolerance",
            schedule: "a probe is lost",
            caught_by: ["rise-and-fall"],
        },
        /// Old health information is trusted.
        TrustAfterPause {
            name: "trust-after-pause",
            defect: "a server counts as healthy until `fall` probes have failed, no matter how old the last successful one is",
            mirrors: "constructed: a suspended process that acts on outdated information",
            schedule: "a balancer pauses, a server goes down in the meantime, and requests arrive before the next probe",
            caught_by: ["known-dead", "drained"],
        },
        /// A late reply counts as a current one.
        LateHealth {
            name: "late-health",
            defect: "a late reply to an old probe counts as a sign of life at the time of its arrival",
            mirrors: "constructed: failure detectors that are refreshed by a delayed heartbeat",
            schedule: "the replies of a server are delayed, and it goes down",
            caught_by: ["known-dead", "drained", "weights"],
        },
        /// Draining servers get requests.
        DrainIgnored {
            name: "drain-ignored",
            defect: "the balancer ignores that a server is draining",
            mirrors: "constructed: rolling restarts that interrupt requests",
            schedule: "a server is drained",
            caught_by: ["drained", "all-chosen-again"],
        },
        /// A retry goes to the server that has just failed.
        RetrySameServer {
            name: "retry-same-server",
            defect: "the second attempt goes to the same server as the first",
            mirrors: "constructed: retries that do not exclude previous hosts",
            schedule: "a server goes down with requests in flight",
            caught_by: ["retry-elsewhere"],
        },
        /// Timed-out attempts stay in the counter.
        InFlightLeak {
            name: "in-flight-leak",
            defect: "the counter of requests in flight is not decremented when an attempt times out",
            mirrors: "constructed: least-request balancers that starve a host after many timeouts",
            schedule: "a server goes down with requests in flight",
            caught_by: ["in-flight"],
        },
        /// Load reports are used in order of arrival.
        ReportReorder {
            name: "report-reorder",
            defect: "a delayed load report replaces a newer one",
            mirrors: "constructed: gossip without sequence numbers",
            schedule: "load reports arrive out of order",
            caught_by: ["reports-in-order"],
        },
        /// Reports are ordered without the incarnation.
        LifeForgotten {
            name: "life-forgotten",
            defect: "load reports are ordered by number only, so those of a restarted server are ignored until it has sent more than before",
            mirrors: "constructed: sequence numbers without incarnations",
            schedule: "a server restarts after it has sent many reports",
            caught_by: ["reports-in-order", "reports-heard"],
        },
        /// Expired requests in the queue are served.
        ServesExpired {
            name: "serves-expired",
            defect: "a server serves queued requests after their balancer has given up",
            mirrors: "constructed: a queue without deadlines",
            schedule: "an overloaded server, or one that was paused",
            caught_by: ["no-expired-work"],
        },
        /// A late reply changes whether a server is draining.
        DrainByLateAnswer {
            name: "drain-by-late-answer",
            defect: "a balancer takes the draining state from a late reply, although it ignores that reply otherwise",
            mirrors: "constructed: health and configuration in one message, of which only one is checked for its age",
            schedule: "an operator drains a server, and an earlier reply arrives late",
            caught_by: ["drained", "weights"],
        },
        /// The candidates are replaced only if their members change.
        WeightChangeIgnored {
            name: "weight-change-ignored",
            defect: "the candidates are replaced only if their members change, so a new weight has no effect",
            mirrors: "envoy#14360: a change of weights at run time is ignored",
            schedule: "an operator changes a weight",
            caught_by: ["weights"],
        },
        /// The random policy adds the weights up in one byte.
        WeightSumOverflow {
            name: "weight-sum-overflow",
            defect: "the random policy adds the weights up in one byte",
            mirrors: "constructed: a sum that has the type of its terms",
            schedule: "weights add up to more than 255",
            caught_by: ["starvation", "distribution"],
        },
        /// Least outstanding takes the first of several equal servers.
        TiesToFirst {
            name: "ties-to-first",
            defect: "least outstanding takes the first of several equal servers",
            mirrors: "constructed: a plain minimum, which leaves the last servers cold",
            schedule: "light load",
            caught_by: ["starvation"],
        },
        /// Least outstanding compares requests in flight without weights.
        LeastIgnoresWeights {
            name: "least-ignores-weights",
            defect: "least outstanding compares requests in flight without weights",
            mirrors: "constructed: a weighted pool behind an unweighted policy",
            schedule: "all servers are busy, and their weights differ",
            caught_by: ["least-outstanding"],
        },
        /// The two random choices can be the same server.
        SameChoiceTwice {
            name: "same-choice-twice",
            defect: "the two random choices can be the same server",
            mirrors: "constructed: sampling with replacement in a small pool",
            schedule: "the most loaded server is drawn twice",
            caught_by: ["two-choices"],
        },
        /// The last load report of a silent server stays valid.
        ReportsNeverExpire {
            name: "reports-never-expire",
            defect: "the last load report of a silent server stays valid",
            mirrors: "constructed: a crashed server whose last report says that it is idle",
            schedule: "a server goes down or is cut off",
            caught_by: ["two-choices"],
        },
        /// A server without a recent load report counts as idle.
        MissingReportIsIdle {
            name: "missing-report-is-idle",
            defect: "a server without a recent load report counts as idle",
            mirrors: "constructed: a missing value that defaults to zero",
            schedule: "load reports are lost or late",
            caught_by: ["two-choices"],
        },
        /// The requests sent since a load report are not added to it.
        StaleHerd {
            name: "stale-herd",
            defect: "the requests sent since a load report are not added to it",
            mirrors: "Mitzenmacher, How Useful Is Old Information? (2000): the server that seems least loaded is a poor choice",
            schedule: "several requests between two reports",
            caught_by: ["two-choices"],
        },
        /// The hash is taken modulo the number of candidates.
        HashModulo {
            name: "hash-modulo",
            defect: "the hash is taken modulo the number of candidates",
            mirrors: "constructed: caches that lose most keys when one node leaves",
            schedule: "a server joins or leaves",
            caught_by: ["affinity"],
        },
        /// Each balancer seeds the hash function differently.
        HashSeededLocally {
            name: "hash-seeded-locally",
            defect: "each balancer seeds the hash function differently",
            mirrors: "constructed: the randomly keyed default hasher of a standard library",
            schedule: "one client uses two balancers",
            caught_by: ["affinity"],
        },
        /// Consistent hashing ignores the bound on the load.
        HashUnbounded {
            name: "hash-unbounded",
            defect: "consistent hashing ignores the bound on the load",
            mirrors: "constructed: hot spots of plain consistent hashing",
            schedule: "concurrent requests have the same server",
            caught_by: ["bounded-load"],
        },
        /// The bound on the load is rounded down.
        BoundRoundedDown {
            name: "bound-rounded-down",
            defect: "the bound on the load is rounded down, so all servers can be full",
            mirrors: "constructed: integer division where a ceiling is needed",
            schedule: "all servers are equally busy",
            caught_by: ["servers-available", "affinity"],
        },
        /// The search for a server stops at the end of the ring.
        RingNoWrap {
            name: "ring-no-wrap",
            defect: "the search for a server stops at the end of the ring",
            mirrors: "constructed: a binary search without the wrap-around",
            schedule: "the last servers of the ring are unavailable or full",
            caught_by: ["servers-available"],
        },
        /// The retry budget grows without limit while requests succeed.
        BudgetUncapped {
            name: "budget-uncapped",
            defect: "the retry budget grows without limit while requests succeed",
            mirrors: "constructed: a ratio over the lifetime of the process",
            schedule: "a healthy period, then many failures",
            caught_by: ["retry-budget"],
        },
        /// Only retries after a reply are paid from the budget.
        TimeoutsBypassBudget {
            name: "timeouts-bypass-budget",
            defect: "only retries after a reply are paid from the budget",
            mirrors: "constructed: a second code path for timeouts",
            schedule: "many attempts time out",
            caught_by: ["retry-budget"],
        },
        /// Retries add to the budget like new requests.
        RetriesEarnBudget {
            name: "retries-earn-budget",
            defect: "retries add to the budget like new requests",
            mirrors: "constructed: a budget that counts below the layer that retries",
            schedule: "attempts fail until the budget is used up",
            caught_by: ["retry-budget"],
        },
        /// A retry after a refusal does not count towards the limit.
        BusyRetriesUncounted {
            name: "busy-retries-uncounted",
            defect: "a retry after a refusal does not count towards the limit",
            mirrors: "constructed: transparent retries of requests that were never started",
            schedule: "several servers are overloaded",
            caught_by: ["attempts"],
        },
        /// Every retry gets the client's whole time again.
        RetryRestartsDeadline {
            name: "retry-restarts-deadline",
            defect: "every retry gets the client's whole time again",
            mirrors: "constructed: a timeout passed on where a deadline was meant",
            schedule: "attempts time out until the deadline is near",
            caught_by: ["deadlines"],
        },
        /// The deadline is checked before an attempt, but the server gets the full timeout.
        DeadlineNotPassedOn {
            name: "deadline-not-passed-on",
            defect: "the deadline is checked before an attempt, but the server gets the full timeout",
            mirrors: "fixed timeouts in each layer (Site Reliability Engineering, chapter 22)",
            schedule: "an attempt begins shortly before the deadline",
            caught_by: ["deadlines"],
        },
        /// A server drops one expired request, and serves the next one unchecked.
        DropsOneExpired {
            name: "drops-one-expired",
            defect: "a server drops one expired request, and serves the next one unchecked",
            mirrors: "constructed: `if` in place of `while`",
            schedule: "two requests in a row expire",
            caught_by: ["no-expired-work"],
        },
        /// A half-open breaker allows all requests.
        HalfOpenStampede {
            name: "half-open-stampede",
            defect: "a half-open breaker allows all requests",
            mirrors: "constructed: the full load on a server that has just begun to recover",
            schedule: "a request arrives during a trial",
            caught_by: ["breakers"],
        },
        /// A success does not reset the count of failures.
        FailuresNeverReset {
            name: "failures-never-reset",
            defect: "a success does not reset the count of failures",
            mirrors: "constructed: breakers that open on healthy servers after a long time",
            schedule: "occasional failures",
            caught_by: ["breakers"],
        },
        /// Any successful attempt closes the breaker, also one that began before it opened.
        LateSuccessCloses {
            name: "late-success-closes",
            defect: "any successful attempt closes the breaker, also one that began before it opened",
            mirrors: "constructed: results without the generation of the breaker",
            schedule: "a reply arrives after the breaker has opened",
            caught_by: ["breakers"],
        },
        /// A failed trial does not restart the waiting time.
        ReopenKeepsTimer {
            name: "reopen-keeps-timer",
            defect: "a failed trial does not restart the waiting time",
            mirrors: "constructed: a timestamp that is set only when a closed breaker opens",
            schedule: "a trial fails",
            caught_by: ["breakers"],
        },
        /// A breaker stays half-open if its trial gets no reply.
        TrialTimeoutIgnored {
            name: "trial-timeout-ignored",
            defect: "a breaker stays half-open if its trial gets no reply",
            mirrors: "constructed: a permit that a cancelled call does not return",
            schedule: "a trial times out",
            caught_by: ["breakers", "all-chosen-again"],
        },
        /// Any number of breakers can be open.
        EjectAll {
            name: "eject-all",
            defect: "any number of breakers can be open",
            mirrors: "constructed: outlier detection without a limit",
            schedule: "most servers fail at the same time",
            caught_by: ["breakers"],
        },
        /// An error counts as a success of the breaker.
        ErrorsCountAsReplies {
            name: "errors-count-as-replies",
            defect: "an error counts as a success of the breaker, so a server that fails fast attracts requests",
            mirrors: "servers that look idle because they fail (Site Reliability Engineering, chapter 20)",
            schedule: "a server answers probes and fails requests",
            caught_by: ["breakers"],
        },
        /// The delay of the queue is measured at its newest request.
        ShedByNewest {
            name: "shed-by-newest",
            defect: "the delay of the queue is measured at its newest request",
            mirrors: "constructed: the wrong end of a queue: the more load, the less shedding",
            schedule: "a standing queue",
            caught_by: ["shedding"],
        },
        /// A server sheds while the last request from its queue was late, and so never queues another one.
        SheddingSticky {
            name: "shedding-sticky",
            defect: "a server sheds while the last request from its queue was late, and so never queues another one",
            mirrors: "constructed: a signal of overload that only admitted requests update",
            schedule: "a queue builds up and drains",
            caught_by: ["shedding"],
        },
        /// A request that has moved can move again.
        PingPong {
            name: "ping-pong",
            defect: "a request that has moved can move again",
            mirrors: "constructed: load sharing without a limit on transfers",
            schedule: "the receiver has become busy",
            caught_by: ["sharing"],
        },
        /// A request that has moved also stays in the first queue.
        TransferKeepsCopy {
            name: "transfer-keeps-copy",
            defect: "a request that has moved also stays in the first queue",
            mirrors: "constructed: a peek in place of a pop",
            schedule: "any transfer",
            caught_by: ["sharing"],
        },
        /// The time in the first queue is not subtracted from the time left.
        TransferRestartsDeadline {
            name: "transfer-restarts-deadline",
            defect: "the time in the first queue is not subtracted from the time left",
            mirrors: "constructed: a relative timeout that is forwarded unchanged",
            schedule: "an idle server asks for a request that has waited",
            caught_by: ["sharing"],
        },
        /// A draining server asks its peers for work, because it is idle.
        DrainingPullsWork {
            name: "draining-pulls-work",
            defect: "a draining server asks its peers for work, because it is idle",
            mirrors: "constructed: a shutdown that closes only one source of work",
            schedule: "a server is drained next to a busy one",
            caught_by: ["sharing"],
        },
    }
}
