//! A project is refused before it needs much memory, however it repeats a value.

use crate::folder::Case;

fn lines(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).map(|index| line(index) + "\n").collect()
}

#[test]
fn each_way_to_repeat_a_large_value_is_refused() {
    let large = "x".repeat(900_000);
    let services = |keys: &str| {
        format!("services:\n{}", lines(30, |index| format!("  s{index}: {{ image: x, {keys} }}")))
    };
    let uses = |text: &str| {
        format!(
            "services:\n a:\n  image: x\n  environment:\n{}",
            lines(3000, |index| format!("   V{index}: {text}"))
        )
    };
    for (compose, further, place) in [
        (uses("$LARGE"), String::new(), "compose.yaml"),
        (uses("${LARGE:+x}"), String::new(), "compose.yaml"),
        (services(""), lines(3000, |index| format!("V{index}=$LARGE")), ".env"),
        (services("extends: base") + "  base: { image: x, user: $LARGE }", String::new(), "compose.yaml"),
        (format!("x-a: &a $LARGE\n{}", services("user: *a")), String::new(), "compose.yaml"),
        (format!("include:\n{}", lines(30, |_| "- sub/other.yaml".to_owned())), String::new(), "other.yaml"),
    ] {
        let dotenv = format!("LARGE='{large}'\n{further}");
        let case = Case::of(&[
            ("compose.yaml", &compose[..]),
            (".env", &dotenv),
            ("sub/other.yaml", "name: $LARGE"),
        ]);
        let error = Case { listed: vec!["compose.yaml"], ..case }.write().read().map(drop).unwrap_err();
        assert!(error.contains("more than 16 MiB of text") && error.contains(place), "{}", &error[..200]);
    }
}

#[test]
fn a_large_value_counts_for_each_service_that_gets_it() {
    for keys in ["environment: [LARGE]", "secrets: [key]", "configs: [key]"] {
        let services = lines(30, |index| format!("  s{index}: {{ image: x, {keys} }}"));
        let compose = format!(
            "services:\n{services}secrets: {{ key: {{ environment: LARGE }} }}\nconfigs: {{ key: {{ content: $LARGE }} }}"
        );
        let mut case = Case::of(&[("compose.yaml", compose)]);
        case.set("LARGE", &"x".repeat(900_000));
        assert!(case.write().read().map(drop).unwrap_err().contains("more than 16 MiB of text"), "{keys}");
    }
}

#[test]
fn too_many_variables_are_refused() {
    let variables = lines(100_001, |index| format!("V{index}="));
    let case = Case::of(&[("compose.yaml", "services: { a: { image: x, env_file: e } }"), ("e", &variables)]);
    assert!(case.write().read().map(drop).unwrap_err().contains("more than 100000 values"));
}
