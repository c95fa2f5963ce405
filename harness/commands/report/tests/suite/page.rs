//! Tests of the HTML page as a file: its size, its dependencies, and escaping. The tests in `browser` open it in a browser.

use stormglass_plan::scenario::Scenario;
use stormglass_report::{Failure, Page, html_page};

use crate::synthetic_run;

fn page(events: usize, payload: &str) -> String {
    let recording = synthetic_run::recording(events, payload);
    let scenario = Scenario::named("toy/tokens").about(format!("An invariant holds. {payload}"));
    let failure = Failure::new(&scenario, &recording.report, "stormglass replay toy/tokens --seed 7");
    let mut out = Vec::new();
    html_page(&Page { failure, recording: &recording, blame: None }, &mut out).unwrap();
    String::from_utf8(out).unwrap()
}

/// The JSON data of the page, parsed.
fn data(page: &str) -> serde_json::Value {
    let (_, rest) = page.split_once("<script type=\"application/json\" id=\"run\">").unwrap();
    serde_json::from_str(rest.split_once("</script>").unwrap().0).unwrap()
}

#[test]
fn markup_in_the_text_of_a_system_is_escaped() {
    let payload = "</script><script>alert(1)</script><!-- <b>&amp; ' \" \u{2028}";
    let (plain, escaped) = (page(500, ""), page(500, payload));
    for mark in ["<script", "</script", "<!--", "<b>"] {
        let count = |page: &str| page.matches(mark).count();
        assert_eq!(count(&escaped), count(&plain), "{mark} was not escaped");
    }
    assert!(escaped.contains("&#60;script&#62;alert(1)") || escaped.contains("&lt;script&gt;alert(1)"));
    let texts = data(&escaped)["texts"].to_string();
    assert!(texts.contains("</script><script>alert(1)</script><!-- <b>&amp;"), "the data contains the text");
}

#[test]
fn a_page_loads_no_other_files() {
    let page = page(500, "");
    assert!(page.contains("default-src 'none'"));
    for mark in ["src=\"", "src='", "@import", "url(", "href=\"http", "fetch(", "XMLHttpRequest", "import("] {
        assert!(!page.contains(mark), "{mark}");
    }
}

#[test]
fn equal_runs_give_equal_pages() {
    assert_eq!(page(2_000, "x"), page(2_000, "x"));
}

#[test]
fn a_page_with_ten_thousand_events_is_smaller_than_three_megabytes() {
    let page = page(10_000, "");
    let events = data(&page)["events"]["at"].as_array().unwrap().len();
    assert!(events >= 10_000, "{events}");
    assert!(page.len() < 3_000_000, "{} bytes for {events} events", page.len());
}

/// All columns have the same length, and a cause is always earlier than its effect.
#[test]
fn the_cause_of_every_delivered_message_is_its_send_event() {
    let data = data(&page(2_000, ""));
    let column =
        |name: &str| data["events"][name].as_array().unwrap().iter().map(|value| value.as_i64().unwrap());
    let count = column("at").count();
    for name in ["kind", "address", "peer", "text", "parent"] {
        assert_eq!(column(name).count(), count, "{name}");
    }
    let kinds: Vec<&str> =
        data["events"]["kinds"].as_array().unwrap().iter().map(|kind| kind.as_str().unwrap()).collect();
    let kind: Vec<&str> = column("kind").map(|kind| kinds[kind as usize]).collect();
    let (address, peer): (Vec<i64>, Vec<i64>) = (column("address").collect(), column("peer").collect());
    for (event, back) in column("parent").enumerate().filter(|(_, back)| *back != 0) {
        let parent = event.checked_sub(back as usize).unwrap();
        match kind[event] {
            "deliver" => {
                assert_eq!(
                    (kind[parent], address[parent], peer[parent]),
                    ("send", peer[event], address[event])
                );
            }
            "drop" => {
                assert_eq!(
                    (kind[parent], address[parent], peer[parent]),
                    ("send", address[event], peer[event])
                );
            }
            "send" => assert!(["deliver", "timer"].contains(&kind[parent]), "{}", kind[parent]),
            _ => {}
        }
    }
    let orphans = kind.iter().zip(column("parent")).filter(|(kind, back)| **kind == "deliver" && *back == 0);
    assert_eq!(orphans.count(), 0);
}

#[test]
fn large_states_are_thinned_so_that_the_page_stays_small() {
    let mut recording = synthetic_run::recording(3_000, "");
    for (index, state) in recording.states.iter_mut().enumerate() {
        let lines: Vec<String> = (0..200).map(|line| format!("    line {line} of {index}")).collect();
        state.text = Some(lines.join("\n"));
    }
    let scenario = Scenario::named("toy/large");
    let failure = Failure::new(&scenario, &recording.report, "");
    let mut out = Vec::new();
    html_page(&Page { failure, recording: &recording, blame: None }, &mut out).unwrap();
    assert!(out.len() < 4_000_000, "{}", out.len());
    let data = data(&String::from_utf8(out).unwrap());
    assert!(
        data["states"]["thinned"].as_u64().unwrap() > 1
            && !data["states"]["changes"].as_array().unwrap().is_empty()
    );
}
