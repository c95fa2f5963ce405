//! Compose files as Compose reads them. The expected values are those of `docker compose config`.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::fs;

use toml::{Table, Value};

/// The groups and the notes of a project, or its error. Its first file is `compose.yaml`, and `@` stands for its folder.
fn read(files: &[(&str, &[u8])]) -> Result<(Table, String), String> {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path().join("My Shop");
    for (name, bytes) in files {
        fs::create_dir_all(root.join(name).parent().unwrap()).unwrap();
        fs::write(root.join(name), bytes).unwrap();
    }
    let (environment, plain) =
        ([("SET", "set"), ("EMPTY", "")], |text: String| text.replace(root.to_str().unwrap(), "@"));
    let found = stormglass_compose::translate(
        &root.join("compose.yaml"),
        environment.map(|(name, value)| (name.into(), value.into())).into(),
        true,
    );
    let found = found.map_err(|error| plain(error.to_string()))?;
    found.source.scenario(&["programs"]).map_err(|error| error.to_string())?;
    let mut scenario: Table = plain(found.source.text).parse().unwrap();
    Ok((scenario.remove("program").unwrap().try_into().unwrap(), plain(found.notes.join("\n"))))
}

fn service(keys: &str) -> Result<(Table, String), String> {
    read(&[(
        "compose.yaml",
        format!("services:\n  a:\n    image: x\n    {}", keys.replace('\n', "\n    ")).as_bytes(),
    )])
}

fn value(text: &str) -> Value {
    text.parse().unwrap()
}

#[test]
fn variables_have_all_their_forms() {
    for (text, expected) in [
        ("$SET-${SET}$$SET$ $1", "set-set$SET$ $1"),
        ("${NONE:-a} ${EMPTY:-b} ${EMPTY-c} ${NONE-${SET}}", "a b  set"),
        ("${SET:+a} ${EMPTY:+b} ${EMPTY+c} ${NONE+d} ${EMPTY?e}", "a  c  "),
        ("${NONE:-{x}} ${COMPOSE_PROJECT_NAME}", "{{x}} myshop"),
    ] {
        assert_eq!(
            service(&format!("environment: {{ V: '{text}' }}")).unwrap().0["a"]["env"]["V"].as_str(),
            Some(expected)
        );
    }
    assert!(
        service("user: ${EMPTY:?say who}")
            .unwrap_err()
            .contains("the variable `EMPTY` needs a value: say who")
    );
    assert!(
        service("user: ${SET/a/b}").is_err()
            && service("user: $NONE").unwrap().1.contains("count as empty: NONE")
    );
}

#[test]
fn values_are_typed_and_written_again() {
    let (groups, _) = service("environment: { A: 1.10, B: 0755, C: 0x1f, D: yes, E: True, F: 1e3, G: '1.0', H: 1_000, I: 1.2.3, J: 08, SET: , NONE: }").unwrap();
    assert_eq!(
        groups["a"]["env"],
        value(
            "{ A = '1.1', B = '493', C = '31', D = 'yes', E = 'true', F = '1000', G = '1.0', H = '1000', I = '1.2.3', J = '8', SET = 'set' }"
        )
    );
}

#[test]
fn a_command_is_split_without_a_shell() {
    let (groups, notes) = service(r#"command: sh -c 'a "b' c\ d "" x#e && f"#).unwrap();
    assert_eq!(groups["a"]["command"], value(r#"['sh', '-c', 'a "b', 'c d', '', 'x#e']"#));
    assert!(notes.contains("no shell runs the command in line 4"));
}

#[test]
fn files_are_read_as_editors_save_them() {
    let yaml = "services:\n  a:\n    image: x # é\n    env_file: .env\n    command: |\n      one\n      $B\n";
    let env = "# comment\nexport A = 1 # more\nB=\"x\\ty\n$A\" \nC='$A'\nD: a#b\nSET";
    let clean = read(&[("compose.yaml", yaml.as_bytes()), (".env", env.as_bytes())]).unwrap();
    assert_eq!(
        clean.0["a"]["env"],
        value("{ A = '1', B = \"x\\ty\\n1\", C = '$A', D = 'a#b', SET = 'set' }")
    );
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let wide = |text: &str| Vec::from_iter(windows(text).encode_utf16().flat_map(u16::to_le_bytes));
    // Inside of quotes, Compose keeps the carriage return.
    let mut saved = clean;
    saved.0["a"]["env"]["B"] = "x\ty\r\n1".into();
    assert_eq!(read(&[("compose.yaml", windows(yaml).as_bytes()), (".env", &wide(env))]).unwrap(), saved);
    assert_eq!(read(&[("compose.yaml", &wide(yaml)), (".env", windows(env).as_bytes())]).unwrap(), saved);
    let damaged = [&wide("A=1\nB=")[..], b"\x00\xd8"].concat();
    let error = read(&[("compose.yaml", yaml.as_bytes()), (".env", &damaged)]).unwrap_err();
    assert!(error.contains("it is not UTF-16: line 2, column 3"), "{error}");
}

#[test]
fn files_are_merged_and_keep_their_own_folders() {
    let (groups, _) = read(&[
        ("compose.yaml", b"include: [db/db.yml]\nservices: { a: { extends: { file: base/b.yml, service: b }, environment: [B=2], command: [own], user: u } }"),
        ("compose.override.yaml", b"services: { a: { user: !reset null, volumes: ['/y'], depends_on: [db], environment: { C: 3 } } }"),
        ("base/b.yml", b"services: { b: { image: x, environment: { A: 1, B: 1 }, command: [a, b], volumes: ['./b.yml:/x:ro', './:/y'] } }"),
        ("db/db.yml", b"services: { db: { image: '$DB', build: . } }"),
        ("db/.env", b"DB=postgres"),
    ])
    .unwrap();
    assert_eq!(
        [&groups["a"]["env"], &groups["a"]["command"]],
        [&value("{ A = '1', B = '2', C = '3' }"), &value("['own']")]
    );
    assert_eq!(groups["a"]["volumes"]["/x"], value("{ from = '@/base/b.yml', read-only = true }"));
    assert!(groups["a"].get("user").is_none() && groups["a"]["volumes"]["/y"].get("from").is_none());
    assert_eq!(
        [&groups["db"]["image"], &groups["db"]["build"]["context"]],
        [&value("'postgres'"), &value("'@/db'")]
    );
}

#[test]
fn only_what_several_nodes_can_change_is_shared() {
    let text = "services:\n  a: { image: x, scale: 2, volumes: ['all:/a', '/own', './:/conf:ro', './new:/new'] }\n  b: { image: x, volumes: ['one:/b'], tmpfs: /t }\nvolumes: { all: , one: }";
    let (groups, _) = read(&[("compose.yaml", text.as_bytes())]).unwrap();
    let expected = "{ '/a' = { shared = 'all', owner = [0, 0] }, '/own' = { owner = [0, 0] }, '/conf' = { from = '@', read-only = true }, '/new' = { shared = '@/new', empty = true, owner = [0, 0] } }";
    assert_eq!(
        [&groups["a"]["volumes"], &groups["b"]["volumes"]],
        [
            &value(expected),
            &value("{ '/b' = { owner = [0, 0] }, '/t' = { memory = true, no-exec = true, owner = [0, 0] } }")
        ]
    );
    assert_eq!(groups["a"]["hostnames"], value("['myshop-a-1', 'myshop-a-2']"));
}

#[test]
fn no_key_is_ignored() {
    assert!(
        service("expose: [1]\ndeploy: { placement: {} }\nx-own: 1")
            .unwrap()
            .1
            .contains("no effect in the simulation: deploy.placement, expose")
    );
    for (keys, place, part) in [
        ("network_mode: host", "4:19", "does not support `network_mode: host`"),
        ("devices: []", "4:5", "does not support `devices`"),
        ("healthcheck:\n  intervall: 1s", "5:7", "did you mean `interval`?"),
        ("volumes: ['/var/run/docker.sock:/s']", "4:15", "the socket of a Docker engine"),
        ("depends_on: [b]", "4:18", "has no `b`"),
        ("cap_add: [NET_ADMN]", "4:15", "did you mean `NET_ADMIN`?"),
        ("tmpfs: '/t:size=big'", "4:12", "a size such as"),
        ("ports: ['80:http']", "4:13", "a port such as"),
        ("image: y", "4:5", "already in line 3"),
    ] {
        let error = service(keys).unwrap_err();
        assert!(error.contains(part) && error.contains(&format!("compose.yaml:{place}")), "{error}");
    }
}

#[test]
fn what_grows_without_end_is_refused() {
    let doubling =
        |line: fn(usize, usize) -> String| (1..60).map(|index| line(index, index - 1)).collect::<String>();
    let aliases =
        format!("x-0: &a0 [a]\n{}", doubling(|own, old| format!("x-{own}: &a{own} [*a{old}, *a{old}]\n")));
    let variables = format!("A0=a\n{}", doubling(|own, old| format!("A{own}=$A{old}$A{old}\n")));
    for (files, part) in [
        ([("compose.yaml", aliases.as_bytes()), (".env", b"")], "200000 values"),
        ([("compose.yaml", b""), (".env", variables.as_bytes())], "more than 1 MiB"),
        ([("compose.yaml", b"include: [compose.yaml]"), (".env", b"")], "includes itself"),
        ([("compose.yaml", b"services: { a: { extends: a } }"), (".env", b"")], "extends itself"),
    ] {
        assert!(read(&files).unwrap_err().contains(part), "{part}");
    }
}

#[test]
fn unusual_line_ends_and_spaces_are_not_misread_in_silence() {
    let files = [("compose.yaml", &b"services: { a: { image: 'x:$B' } }"[..]), (".env", b"A=1\rB=2\r")];
    assert_eq!(read(&files).unwrap().0["a"]["image"].as_str(), Some("x:2"));
    assert!(service("command: a\u{a0}b").unwrap().1.contains("no-break space"));
}

#[test]
fn a_port_of_the_machine_belongs_to_one_container() {
    for (one, other, why) in [
        ("ports: ['80:1']", "ports: [{ target: 2, published: 80 }]", "`a` already publishes the port 80"),
        ("ports: ['127.0.0.1:80:1']", "ports: ['0.0.0.0:80:1']", "`a` already publishes"),
        ("ports: ['80:1'], scale: 2", "", "2 replicas cannot all publish the port 80"),
        ("ports: ['80:1', '80:1/tcp']", "ports: ['80:1/udp', 80]", ""),
        ("ports: ['127.0.0.1:80:1']", "ports: ['[::1]:80:1', '127.0.0.1::80']", ""),
        ("ports: ['80-81:1', 3-4], scale: 2", "ports: ['80:1'], profiles: [off]", ""),
    ] {
        let text = format!("services:\n  a: {{ image: x, {one} }}\n  b: {{ image: x, {other} }}");
        let (_, notes) = read(&[("compose.yaml", text.as_bytes())]).unwrap();
        assert!(
            notes.contains(why) && notes.contains("would not start") != why.is_empty(),
            "{text}\n{notes}"
        );
    }
}

#[test]
fn a_fixed_address_that_another_container_may_get_has_a_note() {
    for (last, range, is_contested) in
        [(2, "", true), (3, "", false), (2, ", ip_range: 10.5.0.128/25", false)]
    {
        let text = format!(
            "services:\n  a: {{ image: x, networks: {{ default: {{ ipv4_address: 10.5.0.{last} }} }} }}\n  b: {{ image: x }}\n\
            networks: {{ default: {{ ipam: {{ config: [{{ subnet: 10.5.0.0/24{range} }}] }} }} }}"
        );
        assert_eq!(
            read(&[("compose.yaml", text.as_bytes())]).unwrap().1.contains("may give the fixed address"),
            is_contested
        );
    }
}

#[test]
fn a_note_names_the_settings_with_which_docker_starts_no_container() {
    let networks =
        "networks: { none: , own: { internal: true, ipam: { config: [{ subnet: 10.5.0.0/24 }] } } }";
    for (wrong, right, why) in [
        ("container_name: b, scale: 2", "container_name: b", "one `container_name`"),
        ("mem_limit: 9m, memswap_limit: 8m", "mem_limit: 9m, memswap_limit: -1", "`memswap_limit` is less"),
        ("mem_limit: 9m, mem_reservation: 1g", "mem_limit: 9m, mem_reservation: 9m", "reserves more"),
        ("sysctls: [vm.overcommit_memory=1]", "sysctls: [kernel.shmmax=1]", "of the whole machine"),
        (
            "logging: { driver: local, options: { max_size: 1m } }",
            "logging: { driver: loki, options: { url: a } }",
            "no option `max_size`",
        ),
        ("tmpfs: '/t:sise=1m'", "tmpfs: '/t:nodev,size=1m'", "no option `sise`"),
        ("tmpfs: /t/, volumes: [/t]", "tmpfs: /t/u, volumes: [/t]", "are mounted at /t"),
        ("volumes: ['.:/c:ro', /c/new]", "volumes: ['.:/c', /c/new]", "lacks the mount point /c/new"),
        (
            "networks: { none: { ipv4_address: 10.5.0.9 } }",
            "networks: { own: { ipv4_address: 10.5.0.9 } }",
            "no subnet",
        ),
        ("networks: { own: { ipv4_address: 10.5.1.9 } }", "networks: [own]", "no subnet"),
        ("networks: { own: { ipv4_address: 10.5.0.1 } }", "networks: [own]", "the gateway"),
        ("networks: [own], ports: [80]", "networks: [own, none], ports: [80]", "not publish the ports"),
    ] {
        let [wrong, right] = [wrong, right].map(|keys| {
            let text = format!("services: {{ a: {{ image: x, {keys} }} }}\n{networks}");
            read(&[("compose.yaml", text.as_bytes())]).unwrap().1
        });
        assert!(wrong.contains(why) && !right.contains("Docker would not"), "{why}\n{wrong}\n{right}");
    }
}
