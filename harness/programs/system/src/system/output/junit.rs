//! Reads the results of single tests from JUnit XML.

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use super::text::excerpt;

/// Each test that has run, with its message if it has failed. The names of skipped ones are added to `skipped`. Other XML has none, and a file that is cut off has those before the cut.
pub(crate) fn tests_in(xml: &[u8], skipped: &mut Vec<String>) -> Vec<(String, Option<String>)> {
    let xml = String::from_utf8_lossy(xml);
    let (mut reader, mut tests, mut is_open) = (Reader::from_str(&xml), Vec::new(), false);
    loop {
        let (tag, has_content) = match reader.read_event() {
            Ok(Event::Start(tag)) => (tag, true),
            Ok(Event::Empty(tag)) => (tag, false),
            Ok(Event::End(tag)) => {
                is_open &= tag.name().as_ref() != "testcase";
                continue;
            }
            Ok(Event::Eof) | Err(_) => return tests,
            Ok(_) => continue,
        };
        let is = |name: &str| tag.name().as_ref() == name;
        if is("testcase") {
            let parts = [attribute(&tag, "classname"), attribute(&tag, "name")];
            tests.push((Vec::from_iter(parts.into_iter().flatten()).join("::"), None));
            is_open = has_content;
        } else if is_open && is("skipped") {
            skipped.extend(tests.pop().map(|(name, _)| name));
            is_open = false;
        } else if let Some((_, failure @ None)) =
            tests.last_mut().filter(|_| is_open && (is("failure") || is("error")))
        {
            *failure = Some(attribute(&tag, "message").unwrap_or_else(|| "it has failed".to_owned()));
        }
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let value = tag.try_get_attribute(name).ok()??;
    let text = quick_xml::escape::unescape(&value.value).unwrap_or(value.value.clone());
    text.lines().next().filter(|line| !line.is_empty()).map(excerpt)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_passes_fails_or_is_skipped() {
        let xml = "\u{feff}<?xml version='1.0'?>\r\n<testsuites><testsuite><error message='of the suite'/>\
            <testcase classname='a' name='passes'/><testcase name='is skipped'><skipped/></testcase>\
            <testcase name='x &lt; 1'><failure message='2 &amp; 3&#10;more'>trace</failure><error/></testcase>\
            <testcase name='cut'><error></error></testc";
        let failed = |why: &str| Some(why.to_owned());
        let expected = [("a::passes", None), ("x < 1", failed("2 & 3")), ("cut", failed("it has failed"))];
        let mut skipped = Vec::new();
        assert_eq!(
            tests_in(xml.as_bytes(), &mut skipped),
            expected.map(|(name, why)| (name.to_owned(), why))
        );
        assert_eq!(tests_in(b"<project><name>\xff</name></project>", &mut skipped), []);
        assert_eq!(skipped, ["is skipped"]);
        let latin = b"<a><out>\xe9</out><testcase name='b'><failure/></testcase></a>";
        assert_eq!(tests_in(latin, &mut skipped), [("b".to_owned(), failed("it has failed"))]);
    }
}
