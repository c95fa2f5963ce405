//! Small projects with their right values. Those in [`cases`] are also compared with Compose.

use stormglass_compose::Files;
use toml::Value;

use crate::folder::{Case, Reading};
use crate::generated::compare;

/// A file with the service `a`, which has these further keys.
fn service(keys: &str) -> String {
    format!("services:\n  a:\n    image: x\n    {}", keys.replace('\n', "\n    "))
}

fn one(keys: &str) -> Case {
    Case::of(&[("compose.yaml", service(keys))])
}

fn with(mut case: Case, name: &str, bytes: impl Into<Vec<u8>>) -> Case {
    case.add(name, bytes);
    case
}

fn set(mut case: Case, name: &str, value: &str) -> Case {
    case.set(name, value);
    case
}

/// These files are named with `-f`.
fn several(keys: &[&str]) -> Case {
    let listed = ["compose.yaml", "second.yaml", "third.yaml"][..keys.len()].to_vec();
    let files = Vec::from_iter(listed.iter().zip(keys).map(|(&name, keys)| (name, service(keys))));
    Case { listed, ..Case::of(&files) }
}

/// Each file gives the user another name.
fn users(names: &[&str]) -> Case {
    Case::of(&Vec::from_iter(names.iter().map(|&name| (name, service(&format!("user: {name}"))))))
}

/// A project, a path of keys in its groups, and the value there.
type Expected = (Case, &'static str, &'static str);

fn cases() -> impl Iterator<Item = Expected> {
    [layouts(), words(), variables(), selections(), merges(), includes(), mounts()].into_iter().flatten()
}

fn layouts() -> Vec<Expected> {
    let bracket = include_str!("../../../../../snapshots/inputs/compose/bracket.yaml");
    let typed = "environment: { A: 1000000.0, B: 0X1F, C: 2001-1-2, D: 2001-02-30, E: 2001-01-02T03:04:05.10+02:00, F: !!int '010' }";
    vec![
        (Case::of(&[("compose.yaml", bracket)]), "app.command", "['httpd', '-f']"),
        (one("command: \"a\n  b\n\""), "a.command", "['a', 'b']"),
        (one("# comment\u{85}    user: app"), "a.user", "'app'"),
        (one("user:\tapp"), "a.user", "'app'"),
        (one("command: [\"x\"# comment\n]# comment"), "a.command", "['x']"),
        (
            one("command: [tar, -f, -, :80, a?b, \"it\\'s\", -]"),
            "a.command",
            "['tar', '-f', '-', ':80', 'a?b', \"it's\", '-']",
        ),
        (Case::of(&[("compose.yaml", service("command: [") + "\n\t'a',\n\t]")]), "a.command", "['a']"),
        (one("environment:\n  A: |\n    no line feed"), "a.env.A", "'no line feed'"),
        (
            one(typed),
            "a.env",
            "{ A = '1e+06', B = '31', C = '2001-01-02 00:00:00 +0000 UTC', D = '2001-02-30', E = '2001-01-02 03:04:05.1 +0200 +0200', F = '8' }",
        ),
    ]
}

fn words() -> Vec<Expected> {
    let backslash = include_str!("../../../../../snapshots/inputs/compose/backslash.yaml");
    vec![
        (
            Case::of(&[("compose.yaml", backslash)]),
            "app.command",
            r#"['sh', '-c', "printf 'port 1\nsave 2\n' > /conf"]"#,
        ),
        (one(r"command: a\tb\r '\n'"), "a.command", r#"["a\tbr", '\n']"#),
        (one(r#"command: a $$(b "c\n") `d \` e`"#), "a.command", r#"['a', '$(b "c\n")', '`d \` e`']"#),
        (one("command: a 2>x"), "a.command", "['a']"),
        (one("command: a 2b>x"), "a.command", "['a', '2b']"),
    ]
}

fn variables() -> Vec<Expected> {
    let file = |bytes: &[u8]| with(one("env_file: e"), "e", bytes);
    let dotenv = |bytes: &[u8]| with(with(one("environment: [A, B]"), ".env", bytes), "e", "B=e");
    vec![
        (dotenv(b"# caf\xe9\nA=1\n=====\n"), "a.env", "{ A = '1' }"),
        (file(b"A=\xe9\xa0x"), "a.env.A", "'\u{fffd}\u{fffd}x'"),
        (file(b"A=\"a\r\nb\"\r\nB=c\r\n"), "a.env", r#"{ A = "a\r\nb", B = 'c' }"#),
        (file(br#"A="\0101 \01 \0777""#), "a.env.A", r"'A \1 \777'"),
        (with(with(one("env_file: [e, f, e, /dev/null]"), "e", "A=e"), "f", "A=f"), "a.env.A", "'f'"),
        (set(dotenv(b"A=1"), "COMPOSE_ENV_FILES", "/dev/null,e"), "a.env", "{ B = 'e' }"),
        (set(set(dotenv(b"A=1"), "COMPOSE_DISABLE_ENV_FILE", "true"), "B", "b"), "a.env", "{ B = 'b' }"),
        (set(dotenv(b"A=1\nCOMPOSE_DISABLE_ENV_FILE=1"), "B", "b"), "a.env", "{ B = 'b' }"),
        (
            one("environment: ['A=${SET:-{{x}}} y', 'B=${SET:-{}} ${SET}']"),
            "a.env",
            "{ A = 'set} y', B = 'set' }",
        ),
    ]
}

fn selections() -> Vec<Expected> {
    let all = || users(&["compose.yaml", "docker-compose.override.yml", "prod.yaml"]);
    let elsewhere = Case::of(&[
        (".env", "COMPOSE_FILE=sub/a.yaml\nA=outer"),
        ("sub/.env", "A=inner\nB=inner"),
        ("sub/a.yaml", &service("environment: [A, B]")),
    ]);
    vec![
        (all(), "a.user", "'docker-compose.override.yml'"),
        (
            users(&["docker-compose.yaml", "compose.override.yaml", "docker-compose.override.yml"]),
            "a.user",
            "'compose.override.yaml'",
        ),
        (users(&["compose.yml", "docker-compose.yml"]), "a.user", "'compose.yml'"),
        (with(one("user: u"), "compose.override.yaml", "# nothing\n"), "a.user", "'u'"),
        (set(all(), "COMPOSE_FILE", "compose.yaml:prod.yaml"), "a.user", "'prod.yaml'"),
        (
            with(all(), ".env", "COMPOSE_FILE=prod.yaml,compose.yaml\nCOMPOSE_PATH_SEPARATOR=,"),
            "a.user",
            "'compose.yaml'",
        ),
        (
            Case { listed: vec!["compose.yaml"], ..set(all(), "COMPOSE_FILE", "prod.yaml") },
            "a.user",
            "'compose.yaml'",
        ),
        (elsewhere, "a.env", "{ A = 'outer', B = 'inner' }"),
    ]
}

fn merges() -> Vec<Expected> {
    let reset = "environment: { A: !reset null }";
    let waits = "depends_on: { b: { condition: service_healthy } }";
    let mut dependency = several(&[waits, "depends_on: [b]"]);
    dependency.add("compose.yaml", service(waits) + "\n  b: { image: x }");
    vec![
        (
            several(&["environment: [A=1]", "environment: !reset []", "environment: [B=2]"]),
            "a.env",
            "{ B = '2' }",
        ),
        (several(&["environment: { A: 1, B: 2 }", reset]), "a.env", "{ B = '2' }"),
        (several(&["environment: [A=1]", reset]), "a.env", "{ A = '1' }"),
        (
            several(&["environment: [A=1]", "environment: !override { B: !reset null }"]),
            "a.env",
            "{ B = 'null' }",
        ),
        (several(&["user: u", "<<: [{ user: !reset null }]"]), "a.user", "'u'"),
        (one("<<: { user: u }\nuser: !reset null"), "a.user", "'u'"),
        (several(&["user: u", "user:"]), "a.user", "'u'"),
        (several(&["environment: [SET=1]", "environment: [SET]"]), "a.env", "{ SET = 'set' }"),
        (dependency, "a.depends-on", "{ b = 'started' }"),
    ]
}

fn includes() -> Vec<Expected> {
    let included = |own: &str, keys: &str| {
        let own = format!("include: [sub/a.yaml]\n{own}");
        Case::of(&[
            ("compose.yaml", &own[..]),
            ("sub/a.yaml", &service(keys)),
            ("sub/.env", "A=inner\nSET=inner"),
        ])
    };
    let twice = with(users(&["one.yaml", "two.yaml"]), "compose.yaml", "include: [one.yaml, two.yaml]");
    vec![
        (included("", "environment: [A, SET]"), "a.env", "{ A = 'inner', SET = 'set' }"),
        (included("", "environment: { A: , SET: }"), "a.env", "{ SET = 'set' }"),
        (included("services: { b: { extends: a } }", "user: $A"), "b.user", "'inner'"),
        (twice, "a.user", "'one.yaml'"),
    ]
}

fn mounts() -> Vec<Expected> {
    let memory = |keys: &str| {
        let volumes = "\nvolumes: { ram: { name: ram, driver_opts: { type: tmpfs, device: tmpfs } } }";
        Case::of(&[("compose.yaml", service(keys) + volumes)])
    };
    vec![
        (memory("volumes: [ram:/x]"), "a.volumes./x", "{ memory = true, mode = 0o1777, owner = [0, 0] }"),
        (
            memory("volumes: [ram:/x]\nscale: 2"),
            "a.volumes./x",
            "{ shared = 'ram', memory = true, mode = 0o1777, owner = [0, 0] }",
        ),
        (one("volumes: [/dev/null:/x]"), "a.volumes./x", "{ from = '/dev/null' }"),
    ]
}

#[track_caller]
fn check(reading: Result<Reading, String>, path: &str, expected: &str) -> Result<(), String> {
    let groups = Value::from(reading?.groups);
    let found = path.split('.').try_fold(&groups, |value, key| value.get(key));
    if found == Some(&expected.parse().unwrap()) {
        Ok(())
    } else {
        Err(format!("{path} is {found:?}, and not {expected}"))
    }
}

#[test]
fn projects_have_their_right_values() {
    for (case, path, expected) in cases() {
        let folder = case.write();
        check(folder.read(), path, expected).unwrap_or_else(|why| panic!("{}{why}", folder.describe()));
    }
}

#[test]
#[ignore = "needs docker-compose: just compose-test"]
fn the_right_values_are_those_of_compose() {
    for (case, ..) in cases() {
        let folder = case.write();
        let result = folder.config().and_then(|config| compare(&folder, &config));
        result.unwrap_or_else(|why| panic!("{}{why}", folder.describe()));
    }
}

#[test]
fn a_named_file_stands_for_its_project() {
    let all =
        || users(&["compose.yaml", "docker-compose.yml", "compose.override.yaml", "prod.yaml", "other.yaml"]);
    let listing = || with(all(), ".env", "COMPOSE_FILE=compose.yaml:prod.yaml");
    for (case, name, user, note) in [
        (all(), "compose.yaml", "compose.override.yaml", "@/compose.override.yaml applies too"),
        (all(), "docker-compose.yml", "docker-compose.yml", ""),
        (listing(), "compose.yaml", "prod.yaml", "@/prod.yaml applies too"),
        (listing(), "prod.yaml", "prod.yaml", "@/compose.yaml applies too"),
        (
            listing(),
            "other.yaml",
            "other.yaml",
            "COMPOSE_FILE does not apply, because it does not list this file",
        ),
    ] {
        let folder = case.write();
        for start in [&folder.path, &folder.path.join("elsewhere")] {
            let reading = folder.read_as(&Files::Named(folder.path.join(name)), start).unwrap();
            assert_eq!((reading.groups["a"]["user"].as_str(), &reading.notes[..]), (Some(user), note));
        }
    }
    let folder = all().write();
    check(folder.read_as(&Files::Found, &folder.path.join("below")), "a.user", "'compose.override.yaml'")
        .unwrap();
}

#[test]
fn secrets_of_an_included_file_see_its_variables() {
    let inner = service("secrets: [key]") + "\nsecrets: { key: { environment: KEY } }";
    let case = Case::of(&[
        ("compose.yaml", "include: [sub/a.yaml]"),
        ("sub/a.yaml", &inner),
        ("sub/.env", "KEY=inner"),
    ]);
    check(case.write().read(), "a.files./run/secrets/key.text", "'inner'").unwrap();
}

#[test]
fn doubtful_characters_get_a_note() {
    assert!(one("user: 'a\u{2028}b'").write().read().unwrap().notes.contains("has U+2028"));
    let notes = |bytes: &[u8]| with(one(""), ".env", bytes).write().read().unwrap().notes;
    assert_eq!(notes(b"# \xe9\nA=1"), "");
    assert!(notes(b"A=\xe9").contains("@/.env is not UTF-8, so A has U+FFFD"));
}

#[test]
fn errors_have_their_places() {
    for (case, part, place) in [
        (
            Case::of(&[("compose.yaml", "services:\n  a:\n    image: 'x'\n\tuser: u")]),
            "tabs",
            "compose.yaml:4:",
        ),
        (one("user: \"x\"# a\nworking_dir: \"\\q\""), "unknown escape", "compose.yaml:5:18"),
        (one("user: !!binary aGk="), "not supported", "compose.yaml:4:"),
        (one("command: a $$(b (c))"), "not closed", "compose.yaml:4:14"),
        (with(one(""), ".env", "A=1\r\nB=\"x\r\n"), "never closed", ".env:2:1"),
        (set(one(""), "COMPOSE_FILE", "compose.yaml:gone.yaml"), "cannot be read", "gone.yaml"),
        (set(one(""), "COMPOSE_ENV_FILES", "gone.env"), "cannot be read", "gone.env"),
        (set(one(""), "COMPOSE_DISABLE_ENV_FILE", "yes"), "`true` or `false`", "COMPOSE_DISABLE_ENV_FILE"),
        (Case::of(&[("compose.yaml", "# nothing")]), "is empty", "compose.yaml"),
    ] {
        let error = case.write().read().unwrap_err();
        assert!(error.contains(part) && error.contains(place), "{error}");
    }
}
