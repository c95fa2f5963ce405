//! An exit during the first start: it ends the run with an error, unless the program may yet start or is optional.

use stormglass_core::time::Duration;
use stormglass_files::programs::Dependency;

use super::ProgramNode;
use super::incarnation::Incarnation;
use super::restarts::STABLE;
use super::service::Stage;
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::Timer;
use crate::system::host::exits::{Excuse, Meaning};
use crate::system::output::evidence::Evidence;
use crate::system::output::text::without_numbers;

impl ProgramNode {
    /// Reports an exit if the program cannot start. Returns whether it has.
    pub(super) fn ends_first_start(
        &mut self,
        what: &str,
        meaning: Meaning,
        evidence: &Evidence,
        ended: &Incarnation,
        cx: &mut Cx<'_>,
    ) -> bool {
        let may_loop = self.service.is_first_start
            && cx.elapsed().since(ended.began) < STABLE
            && meaning == Meaning::Excused(Excuse::RestartPolicy);
        let in_loop = may_loop.then(|| self.count_early_exit(what, evidence, ended, cx)).flatten();
        let has_failed = meaning == Meaning::FailedStart || in_loop.is_some();
        let what = in_loop.map_or(what.to_owned(), |count| format!("{what}, {count} times in a row"));
        let is_failed_job = meaning == Meaning::Unexplained
            && self.service.is_first_start
            && self.dependent(|what| what == Dependency::Finished).is_some();
        if self.is_optional() && (has_failed || is_failed_job) {
            let last =
                evidence.last_line().map(|line| format!(": {}", without_numbers(line))).unwrap_or_default();
            self.service.stage = Stage::Finished;
            cx.set_timer(Timer::Clean, Duration::ZERO);
            self.give_up(&format!("cannot start: {what}{last}"), cx);
            return true;
        }
        if has_failed {
            self.service.stage = Stage::Stopped;
            let hint = if self.has_left_processes(ended) {
                "; its container ends with it, so the server must stay in the foreground"
            } else {
                ""
            };
            let name = self.group().name;
            self.host
                .fail(format!("the program of `{name}` cannot start: {what}{hint}\n{}", evidence.text()), cx);
        }
        has_failed
    }

    /// Counts an exit during the first start. Returns the number of equal ones, if it is a crash loop that no other node can end.
    fn count_early_exit(
        &mut self,
        what: &str,
        evidence: &Evidence,
        ended: &Incarnation,
        cx: &mut Cx<'_>,
    ) -> Option<u32> {
        ClusterState::note(&self.member, cx, |reached| reached.has_exited_early = true);
        let state = ClusterState::of(cx);
        let is_starting = |&node| {
            let it = state.reached(node);
            it.has_started && !(it.was_ready || it.has_finished || it.has_exited_early || it.is_given_up)
        };
        if self.member.layout.cluster.nodes().iter().any(is_starting) {
            self.service.early_exits = Default::default();
            return None;
        }
        let what = format!("{what}: {}", without_numbers(evidence.last_line().unwrap_or_default()));
        let is_in_contact = ended.has_received || self.launch().container.has_shared_volumes();
        self.service.early_exits.add(what, is_in_contact)
    }
}
