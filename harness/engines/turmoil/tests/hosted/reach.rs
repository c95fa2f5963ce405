//! The conditions and `buggify` points of an application.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_core::random::Ratio;
use stormglass_plan::engine::{EngineFor, Tracing};
use stormglass_plan::scenario::Scenario;
use stormglass_turmoil::prelude::*;

/// Visits a point once a second. The value says whether it also names conditions and reports what it does.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Ticks(bool);

impl Application for Ticks {
    const NAME: &'static str = "ticks";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let reports = self.0;
        async move {
            loop {
                let fires = host.buggify("tick");
                if reports {
                    host.sometimes("it fires", fires);
                    host.emit(format!("it is {} or {}", host.elapsed(), host.wall_clock()));
                    host.set_awaited(Some("the next tick"));
                }
                tokio::time::sleep(std::time::Duration::from_secs(1)).await;
            }
        }
    }

    fn client(&self, _host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        std::future::pending()
    }

    fn conditions(&self) -> Vec<&'static str> {
        vec!["dead code runs"]
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        vec!["tick"]
    }
}

#[test]
fn conditions_and_points_are_counted_and_reports_change_no_digest() {
    let scenario = Scenario::named("ticks/test").about("It ticks.").system("ticks").nodes(1).clients(0);
    for (rate, count) in [(None, 0), (Some(Ratio::from_percent(100)), 1)] {
        let mut plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(1)).unwrap();
        plan.buggify.extend(rate.map(|rate| ("tick".to_owned(), rate)));
        let plan = Arc::new(plan);
        let [run, plain] = [true, false].map(|it| TurmoilHosts.run(&Hosted(Ticks(it)), &plan, Tracing::Off));
        let reached = Vec::from_iter(
            run.counts
                .reached
                .iter()
                .map(|(subject, name, it)| format!("{subject:?} {name} {}", u8::from(*it))),
        );
        let expected = [
            "Condition dead code runs 0".to_owned(),
            format!("Condition it fires {count}"),
            format!("Point tick {count}"),
        ];
        assert!(reached.ends_with(&expected), "{reached:?}");
        assert_eq!(run.digest, plain.digest);
    }
}
