//! The settings and the planted bug of a system come from a scenario.

use insta::assert_snapshot;
use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_files::Source;
use stormglass_plan::configure::configure;

stormglass_core::bugs! {
    /// The planted bugs of the test system.
    pub enum SilentBug {
        /// The system forgets everything.
        Forgetful {
            name: "forgetful",
            defect: "nothing is written to disk",
            mirrors: "constructed: a missing write",
            schedule: "any",
            caught_by: ["linearizable"],
        }
    }
}

/// A system with settings that does nothing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct Silent {
    heartbeat: Duration,
    batch: u32,
    timeouts: Timeouts,
    #[serde(skip)]
    bug: Option<SilentBug>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct Timeouts {
    election: Duration,
}

impl Default for Silent {
    fn default() -> Silent {
        Silent { heartbeat: Duration::from_millis(50), batch: 1, timeouts: Timeouts::default(), bug: None }
    }
}

#[derive(Clone, Debug)]
struct Idle;

impl Node<Silent> for Idle {
    fn on_start(&mut self, _cx: &mut Context<'_, Silent>) {}
    fn on_message(&mut self, _from: Address, _message: (), _cx: &mut Context<'_, Silent>) {}
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Silent>) {}
}

impl Client<Silent> for Idle {
    fn on_invoke(&mut self, _op: KvOp, _cx: &mut Context<'_, Silent>) {}
    fn on_message(&mut self, _from: Address, _message: (), _cx: &mut Context<'_, Silent>) {}
}

impl System for Silent {
    const NAME: &'static str = "silent";
    type Node = Idle;
    type Client = Idle;
    type Message = ();
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Idle {
        Idle
    }
    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Idle {
        Idle
    }
    fn bugs() -> &'static [Bug] {
        SilentBug::TABLE
    }
    fn plant(&mut self, bug: &str) -> bool {
        self.bug = SilentBug::named(bug);
        self.bug.is_some()
    }
}

/// The system from a file with these lines, or the error.
fn configured(lines: &str) -> Result<Silent, String> {
    let text = format!("name = \"a\"\nabout = \"b\"\nsystem = \"silent\"\n{lines}\n");
    let source = Source::new("silent.toml", text);
    let scenario = source.scenario(&["silent"]).map_err(|errors| errors.to_string())?;
    configure(&scenario.params, scenario.bug.as_deref())
        .map_err(|problem| source.diagnose(&problem).to_string())
}

#[test]
fn the_system_gets_settings_and_bug_of_the_scenario() {
    assert_eq!(configured(""), Ok(Silent::default()));
    let set = configured("bug = \"forgetful\"\n[params]\nbatch = 7\ntimeouts = { election = \"1s\" }");
    let expected = Silent {
        batch: 7,
        timeouts: Timeouts { election: Duration::from_secs(1) },
        bug: Some(SilentBug::Forgetful),
        ..Silent::default()
    };
    assert_eq!(set, Ok(expected));
}

#[test]
fn an_unknown_setting_suggests_a_similar_one() {
    assert_snapshot!(configured("[params]\nheartbeet = \"50ms\"").unwrap_err(), @r#"
        error: unknown field `heartbeet`
         --> silent.toml:5:1
          |
        5 | heartbeet = "50ms"
          | ^^^^^^^^^ expected one of `heartbeat`, `batch`, `timeouts`
          |
          = help: did you mean `heartbeat`?
        "#);
    assert_snapshot!(configured("[params.timeouts]\nelektion = \"50ms\"").unwrap_err(), @r#"
        error: unknown field `elektion`
         --> silent.toml:5:1
          |
        5 | elektion = "50ms"
          | ^^^^^^^^ expected `election`
          |
          = help: did you mean `election`?
        "#);
}

#[test]
fn the_error_for_an_invalid_setting_says_what_was_expected() {
    assert_snapshot!(configured("[params]\nheartbeat = 50").unwrap_err(), @r#"
    error: wrong type: integer `50`
     --> silent.toml:5:13
      |
    5 | heartbeat = 50
      |             ^^ expected a duration in quotes with its unit, such as "150ms"
    "#);
    assert_snapshot!(configured("[params]\ntimeouts = { election = \"5\" }").unwrap_err(), @r#"
        error: `5` is not a duration: it has no unit
         --> silent.toml:5:25
          |
        5 | timeouts = { election = "5" }
          |                         ^^^ expected a number and a unit of ns, us, ms, s, min, h, d, such as "150ms"
        "#);
    assert_snapshot!(configured("[params]\nbatch = -3").unwrap_err(), @"
    error: invalid value: integer `-3`
     --> silent.toml:5:9
      |
    5 | batch = -3
      |         ^^ expected a whole number from 0 to 4294967295
    ");
}

#[test]
fn an_unknown_bug_suggests_a_similar_one() {
    assert_snapshot!(configured("bug = \"forgetfull\"").unwrap_err(), @r#"
    error: unknown silent bug `forgetfull`
     --> silent.toml:4:7
      |
    4 | bug = "forgetfull"
      |       ^^^^^^^^^^^^ expected `forgetful`
      |
      = help: did you mean `forgetful`?
    "#);
}
