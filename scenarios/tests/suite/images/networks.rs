//! The names, networks and addresses of containers, and the faults `forget` and `bad-lookups`.
//!
//! Services get their nodes in alphabetical order, so the first one has the address 10.0.0.1.

use std::fs;

use serde_json::json;
use tempfile::{TempDir, tempdir};

use super::UNJUDGED_LINE;
use super::building::{Layer, layout};
use super::{run, shell, write};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/networks");
const NSLOOKUP: &str = "#!/bin/sh\nall=$(getent hosts $2) || exit; echo \"$all\" | while read ip _; do echo Name; echo $ip; done";

/// The folder with the library of this computer's Python.
pub(super) fn python_library() -> String {
    fs::canonicalize("/usr/bin/python3").unwrap().to_str().unwrap().replace("/bin/", "/lib/")
}

/// A folder with the inputs, and with an image `box:1` that has these layers.
fn folder_with(config: &serde_json::Value, layers: &[Vec<u8>]) -> TempDir {
    let folder = tempdir().unwrap();
    for file in fs::read_dir(INPUTS).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
    }
    layout(&folder.path().join("box"), "box:1", config, layers);
    run(&folder, "unpack oci:box", 0);
    folder
}

/// Each service runs the probe. `PROBE` in a Compose file stands for the keys that this takes.
struct Probes(TempDir);

impl Probes {
    fn new() -> Probes {
        let config = json!({ "Cmd": ["python3", "-S", "/probe.py"], "Env": ["PYTHONHOME=/usr"] });
        let probe = fs::read_to_string(format!("{INPUTS}/probe.py")).unwrap();
        Probes(folder_with(
            &config,
            &[Layer::new().programs(&["/usr/bin/python3", "/bin/rm"]).file("probe.py", &probe).bytes()],
        ))
    }

    /// Writes the Compose file, and a scenario that extends it with these lines and lasts a little longer than `seconds`.
    fn write(&self, compose: &str, seconds: u32, lines: &str) {
        let keys = format!("image: 'box:1', init: true, volumes: ['{0}:{0}:ro']", python_library());
        write(&self.0, "compose.yaml", &format!("name: shop\n{}", compose.replace("PROBE", &keys)));
        let head = "name = 'net/test'\nabout = 'A test.'\nextends = 'compose.yaml'\nnetwork.link.latency.constant = '1ms'";
        let phases = format!(
            "phases = {{ warm-up = '2s', chaos = '{seconds}s', idle = '0s', settle = '1s', finish = '1s' }}"
        );
        write(&self.0, "test.toml", &format!("{head}\n{UNJUDGED_LINE}\n{phases}\n{lines}"));
    }

    /// What the probes print.
    #[track_caller]
    fn said(&self, compose: &str, seconds: u32, lines: &str) -> Vec<String> {
        self.write(compose, seconds, lines);
        let output = run(&self.0, "replay test.toml --seed 0 --log info", 0);
        output.lines().filter_map(|line| Some(line.split_once(" > ")?.1.to_owned())).collect()
    }
}

/// A script that runs these steps of the probe.
fn script(steps: &str) -> String {
    format!(
        "[script]\ncommand = ['/usr/bin/python3', '-S', 'probe.py']\nenv = {{ ENDS = '1', STEPS = '''{steps}''' }}"
    )
}

#[test]
fn the_reported_inputs_give_their_results() {
    let tools =
        ["getent", "seq", "grep", "tail", "sort", "wc", "test"].map(|name| format!("/usr/bin/{name}"));
    let tools = Layer::new()
        .programs(&tools.each_ref().map(String::as_str))
        .file("bin/nslookup", NSLOOKUP)
        .file("bin/httpd", "#!/bin/sh\n[ \"$1\" != -f ] || exec sleep 9999");
    let folder = folder_with(&json!({}), &[shell(), tools.bytes()]);
    run(&folder, "run names.yaml --seeds 1 --all-conditions --set nemesis.faults=[\"slow-disk\"]", 0);
    run(&folder, "run gone.toml --seeds 1", 0);
    run(&folder, "run gone.toml --seeds 1 --set params.lookups=local", 0);
    run(&folder, "run gone.toml --seeds 1 --no-shrink --set fault=[]", 1);
}

#[test]
fn networks_decide_which_names_and_hosts_a_container_finds() {
    let compose = r#"services:
  app:
    <<: { PROBE }
    networks: [front, back]
    links: ["db:store"]
    dns_opt: ["attempts:1"]
    environment:
      STEPS: |
        at(1); look('db', 'DB.shop_back', 'db.public', 'store', 'store.shop_back', 'primary', 'twin', 'twin.shop_back', 'database', 'shop-db-1')
        look('web', 'shop-web-2', 'shop-web-1.public', 'web.shop_back', 'n2'); dial('db.shop_back')
        say(socket.gethostbyaddr(b'10.0.0.2')[0], open('/etc/resolv.conf').readlines()[1].strip())
  db: { PROBE, container_name: database, networks: { back: { aliases: [primary, twin] } } }
  edge:
    <<: { PROBE }
    networks: { front: { aliases: [db, twin, web] } }
    environment: { STEPS: "at(1.5); look('primary', 'store', 'n2', 'app'); dial('10.0.0.2', timeout=5)" }
  web: { PROBE, scale: 2, networks: [front] }
networks: { front: { name: public }, back: }"#;
    let expected = [
        // The network `public` comes before `shop_back`.
        "db 10.0.0.3",
        "DB.shop_back 10.0.0.2",
        "db.public 10.0.0.3",
        "store 10.0.0.2",
        "store.shop_back 10.0.0.2",
        "primary 10.0.0.2",
        "twin 10.0.0.3",
        "twin.shop_back 10.0.0.2",
        "database 10.0.0.2",
        "shop-db-1 EAI_NONAME",
        "web 10.0.0.3 10.0.0.4 10.0.0.5",
        "shop-web-2 10.0.0.5",
        "shop-web-1.public 10.0.0.4",
        "web.shop_back EAI_NONAME",
        "n2 10.0.0.2",
        "db.shop_back sees 10.0.0.1",
        "database.shop_back options attempts:1 ndots:0",
        "primary EAI_NONAME",
        "store EAI_NONAME",
        "n2 EAI_NONAME",
        "app 10.0.0.1",
        "10.0.0.2 timeout after 5s",
        "db 10.0.0.2",
        "web 10.0.0.4 10.0.0.5",
        "primary sees 10.128.0.1",
        "edge.public sees 10.128.0.1",
    ];
    let lines = script("at(8); look('db', 'web'); dial('primary', 'edge.public')");
    assert_eq!(Probes::new().said(compose, 9, &format!("cluster.clients = 0\n{lines}")), expected);
}

/// On a bridge of Linux, the first connection failed after 72 s, and the second one after 3 s.
#[test]
fn a_container_that_does_not_run_has_no_name_and_does_not_answer() {
    let compose = r#"services:
  app: { PROBE, environment: { STEPS: "at(1); dial('db'); at(4); look('db'); dial('10.0.0.2', '10.0.0.2'); at(95); dial('db')" } }
  db: { PROBE }"#;
    let [first, last] = ["db sees 10.0.0.1"; 2];
    let [name, long, short] =
        ["db EAI_NONAME", "10.0.0.2 EHOSTUNREACH after 63s", "10.0.0.2 EHOSTUNREACH after 3s"];
    let probes = Probes::new();
    for (unsynced, published) in [("nothing", "db ECONNREFUSED"), ("everything", "db timeout after 2s")] {
        let fault = format!(
            "fault = [{{ at = '3s', lasts = '90s', inject.crash = {{ target.role = 'db', unsynced = '{unsynced}' }} }}]"
        );
        let lines = format!("{fault}\n{}", script("at(5); dial('db', timeout=2); at(96)"));
        assert_eq!(probes.said(compose, 99, &lines), [first, name, published, long, short, last]);
    }
}

#[test]
fn a_program_may_miss_a_name_while_a_fault_starts_it_but_not_later() {
    let compose = r#"services:
  app: { PROBE, depends_on: [db], environment: { FIRST: "socket.gethostbyname(b'db')", STEPS: "say('up'); at(14); LATER" } }
  db: { PROBE }"#;
    let faults = "fault = [
      { at = '3s', lasts = '3s', inject.crash = { target.role = 'db', unsynced = 'nothing' } },
      { at = '3s', lasts = '1s', inject.crash = { target.role = 'app', unsynced = 'nothing' } },
      { at = '13s', lasts = '2s', inject.crash = { target.role = 'db', unsynced = 'nothing' } },
    ]";
    let probes = Probes::new();
    for (later, code, said) in
        [("pass", 0, "while a name was missing"), ("socket.gethostbyname(b'db')", 1, "keeps-running")]
    {
        probes.write(&compose.replace("LATER", later), 14, faults);
        let report = run(&probes.0, "run test.toml --seeds 1 --no-shrink", code);
        assert!(report.contains(said), "{report}");
    }
}

#[test]
fn a_container_returns_with_another_address_unless_its_own_is_fixed() {
    let compose = r#"services:
  app:
    <<: { PROBE }
    environment:
      STEPS: |
        at(1); kept = connect('db'); ask(kept); at(6); look('db', 'fixed'); dial('db', 'fixed'); dial('10.0.0.2', timeout=2)
        at(11); dial('db', timeout=1); at(17); look('db'); dial('db', '10.201.0.2', timeout=2)
  db:
    <<: { PROBE }
    environment:
      STEPS: |
        import fcntl
        own = socket.inet_ntoa(fcntl.ioctl(listener, 0x8915, b'eth0'.ljust(40, b'\0'))[20:24])
        say(own, open('/etc/hosts').readlines()[2].strip()); time.sleep(0.5); dial('app')
  fixed: { PROBE, networks: { default: { ipv4_address: 172.20.0.9 } } }"#;
    let faults = "fault = [
      { at = '3s', lasts = '1s', inject.new-address.target = ['n2', 'n3'] },
      { at = '10s', lasts = '3s', inject.isolate.target.role = 'db' },
      { at = '14s', lasts = '1s', inject.new-address.target.role = 'db' },
      { at = '21s', lasts = '1s', inject.crash = { target.role = 'db', unsynced = 'everything' } },
    ]";
    let expected = [
        "10.0.0.2 10.0.0.2 db",
        "app sees 10.0.0.2",
        "10.201.0.2 10.201.0.2 db",
        "app sees 10.201.0.2",
        "db 10.201.0.2",
        "fixed 172.20.0.9",
        "db sees 10.0.0.1",
        "fixed sees 10.0.0.1",
        "10.0.0.2 timeout after 2s",
        "db sees 10.128.0.1",
        "10.0.0.2 sees 10.128.0.1",
        "db timeout after 1s",
        "10.202.0.2 10.202.0.2 db",
        "app sees 10.202.0.2",
        "db 10.202.0.2",
        "db sees 10.0.0.1",
        "10.201.0.2 timeout after 2s",
        "10.202.0.2 10.202.0.2 db",
        "app sees 10.202.0.2",
    ];
    let (probes, lines) = (Probes::new(), script("at(9); dial('db', '10.0.0.2'); at(24)"));
    assert_eq!(probes.said(compose, 25, &format!("cluster.clients = 0\n{faults}\n{lines}")), expected);
    run(&probes.0, "replay test.toml --seed 0 --pcap packets", 0);
    let record = [10, 201, 0, 2, b'n', b'2', 0];
    assert!(fs::read(probes.0.path().join("packets")).unwrap().windows(7).any(|it| it == record));
}

/// With `tcp_retries2 = 5`, Linux gave up after 13 s.
#[test]
fn a_forgotten_connection_hangs_unless_a_remedy_ends_or_keeps_it() {
    let compose = r#"services:
  app:
    <<: { PROBE }
    environment:
      STEPS: |
        def test(name, connection, until=3):
            while now() < until: ask(connection); time.sleep(0.4)
            at(8); say(name, timed(lambda: ask(connection)))
        at(1)
        for case in [
            ('plain', connect('db')), ('busy', connect('db'), 7), ('timeout', connect('db', 5)),
            ('user timeout', connect('db', TCP_USER_TIMEOUT=30_000)), ('rare keepalive', connect('db', 7, SO_KEEPALIVE=1)),
            ('keepalive', connect('db', SO_KEEPALIVE=1, TCP_KEEPIDLE=60)), ('keepalive of the peer', connect('tuned')),
        ]: _thread.start_new_thread(test, case)
        at(9); dial('db')
  db: { PROBE }
  short:
    <<: { PROBE }
    sysctls: [net.ipv4.tcp_retries2=5]
    environment: { STEPS: "at(1); it = connect('db'); ask(it); at(8); say('retries', timed(lambda: ask(it)))" }
  tuned: { PROBE, sysctls: { net.ipv4.tcp_keepalive_time: 60 }, environment: { OPTIONS: "dict(SO_KEEPALIVE=1)" } }"#;
    let probes = Probes::new();
    let mut said = probes.said(compose, 1_000, "fault = [{ at = '6s', inject.forget = {} }]");
    said.sort();
    let expected = [
        "busy sees 10.0.0.1",
        "db sees 10.0.0.1",
        "keepalive of the peer sees 10.0.0.1",
        "keepalive sees 10.0.0.1",
        "plain ETIMEDOUT after 927s",
        "rare keepalive timeout after 7s",
        "retries ETIMEDOUT after 13s",
        "timeout timeout after 5s",
        "user timeout ETIMEDOUT after 30s",
    ];
    assert_eq!(said, expected);
    probes.write(compose, 200, "fault = [{ at = '6s', inject.forget = {} }]");
    assert!(
        run(&probes.0, "run test.toml --seeds 1", 3)
            .contains("`app` still waits for a dead connection to port 80")
    );
    assert!(
        run(&probes.0, "replay test.toml --seed 0 --trace", 3).contains("lost: its connection is forgotten")
    );
}

/// The health of the service is that of its only connection, which it replaces after an error.
#[test]
fn a_service_has_two_minutes_to_notice_a_forgotten_connection() {
    let compose = r#"services:
  app:
    <<: { PROBE }
    healthcheck: { test: [CMD, /bin/rm, /alive], interval: 10s, retries: 1 }
    environment:
      STEPS: |
        at(1); it = connect('db', TIMEOUT)
        while True:
            try: ask(it); open('/alive', 'w').close(); time.sleep(5)
            except OSError: it = connect('db', TIMEOUT)
  db: { PROBE }"#;
    let probes = Probes::new();
    let storm = "nemesis = { faults = ['forget'], shapes = ['spread'] }";
    let written = "fault = [{ at = '14s', inject.forget = {} }]";
    let scripted =
        r#"script.command = ['sh', '-c', '''sleep 3; stormglass-script inject 'forget.from = "app"' ''']"#;
    for (timeout, faults, code, said) in [
        ("60", storm, 0, "everything as expected"),
        ("None", storm, 1, "service-recovers"),
        ("None", written, 3, "lengthen `phases.settle`"),
        ("None", scripted, 3, "lengthen `phases.settle`"),
    ] {
        probes.write(&compose.replace("TIMEOUT", timeout), 13, faults);
        let report = run(
            &probes.0,
            "run test.toml --seeds 1 --no-shrink --set phases.settle=40s --set phases.warm-up=11s",
            code,
        );
        assert!(report.contains(said), "{report}");
        assert_eq!(report.contains("VIOLATED"), said == "service-recovers", "{report}");
    }
}

#[test]
fn the_settings_of_tcp_have_their_effect_until_the_next_start() {
    let compose = r#"services:
  app:
    <<: { PROBE }
    privileged: true
    sysctls:
      { net.ipv4.tcp_keepalive_time: 10, net.ipv4.tcp_keepalive_intvl: 2, net.ipv4.tcp_keepalive_probes: 3, net.ipv4.tcp_syn_retries: 1,
        net.ipv4.ip_local_port_range: 5000 5001, net.core.somaxconn: 1, net.ipv4.tcp_fin_timeout: 7, net.ipv4.ip_nonlocal_bind: 1,
        net.ipv6.ip_nonlocal_bind: 1, net.ipv4.tcp_retries2: 8, net.ipv4.tcp_sack: 0 }
    environment:
      STEPS: |
        def put(text):
            with open(path, 'w') as file: file.write(text)
        path = '/proc/sys/net/ipv4/tcp_syn_retries'
        say(open(path).read().strip(), listener.getsockopt(6, socket.TCP_SYNCNT), listener.getsockopt(6, socket.TCP_KEEPIDLE))
        if now() < 1:
            at(1); it = connect('db', SO_KEEPALIVE=1); say(it.getsockname()[1] // 2, timed(lambda: it.recv(1)))
            dial('db'); say(timed(lambda: put('0\n'))); put('2\n'); say(open(path).read().strip()); dial('db')
            socket.socket().bind(('10.9.9.9', 81))
  db: { PROBE }"#;
    let faults = "fault = [
      { at = '3s', lasts = '30s', inject.isolate.target.role = 'db' },
      { at = '34s', lasts = '1s', inject.crash = { target.role = 'app', unsynced = 'nothing' } },
    ]";
    let expected = [
        "1 1 10",
        "2500 ETIMEDOUT after 16s",
        "db ETIMEDOUT after 3s",
        "EINVAL",
        "2",
        "db ETIMEDOUT after 7s",
        "1 1 10",
    ];
    let probes = Probes::new();
    assert_eq!(probes.said(compose, 36, faults), expected);
    assert!(
        run(&probes.0, "compose compose.yaml", 0)
            .contains("no effect in the simulation: sysctls.net.ipv4.tcp_sack\n")
    );
    for (wrong, error) in [("retries: x", "compose.yaml:7:"), ("retries: 128", "a number from 1 to 127")] {
        probes.write(&compose.replace("retries: 1", wrong), 36, "");
        assert!(run(&probes.0, "run test.toml", 2).contains(error), "{wrong}");
    }
}

#[test]
fn lookups_are_slow_or_fail_while_the_fault_lasts() {
    let compose = r#"services:
  app: { PROBE, environment: { STEPS: "[(at(it), look('db')) for it in (1, 4, 11, 14, 27)]" } }
  db: { PROBE, dns_opt: ["timeout:1", "attempts:1"], environment: { STEPS: "at(14.5); look('app')" } }"#;
    let faults = "fault = [
      { at = '3s', lasts = '2s', inject.bad-lookups = { target.role = 'app', delay = '3s' } },
      { at = '10s', lasts = '2s', inject.bad-lookups = { target.role = 'app', fails = true } },
      { at = '13s', lasts = '13s', inject.bad-lookups = { target = 'all', delay = '1m' } },
      { at = '13500ms', inject.replace.target.role = 'db' },
    ]";
    let expected = [
        "db 10.0.0.2",
        "db 10.0.0.2 after 3s",
        "db EAI_AGAIN",
        "app EAI_AGAIN after 1s",
        "db EAI_AGAIN after 10s",
        "db 10.201.0.2",
    ];
    let probes = Probes::new();
    assert_eq!(probes.said(compose, 28, faults), expected);
    assert!(!run(&probes.0, "run test.toml --seeds 1", 0).contains("effect"));
}
