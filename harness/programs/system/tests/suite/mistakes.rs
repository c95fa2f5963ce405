//! Every mistake in the settings is reported with its place, before any run.

use crate::support::prepare;

const DB: &str = "[program.db]\nnodes = 2\ncommand = ['sh']\n";
const HTTP: &str = "[client]\nprotocol = 'http'\n";

/// The error must have this message, and show the line that contains `line`.
#[track_caller]
fn assert_rejected(text: &str, message: &str, line: &str) {
    let error = prepare(text).err().unwrap_or_else(|| panic!("this is accepted:\n{text}"));
    assert!(error.contains(message), "{error}");
    let shown: Vec<&str> = error.lines().collect();
    assert!(shown.windows(2).any(|pair| pair[0].contains(line) && pair[1].contains('^')), "{error}");
}

#[test]
fn mistakes_in_a_group() {
    for (line, message) in [
        ("comand = 1", "did you mean `command`?"),
        ("ready = '('", "unclosed group"),
        ("roles.stopped = 'x'", "no longer starts"),
        ("cores = 0", "cannot have 0 cores"),
        ("restart-after = '0s'", "cannot take no time"),
        ("setup = [[]]", "the command is empty"),
        ("setup = [['no-such-program']]", "the program `no-such-program` is neither"),
        ("setup = [['echo hello']]", "each argument is an item"),
        ("setup = [['./Cargo.toml']]", "is not executable"),
        ("setup = [['/tmp/no/such']]", "there is no program"),
        ("setup = [['{name}']]", "cannot have placeholders"),
        ("env.A = '{nmae}'", "did you mean `{name}`?"),
        ("env.A = '{db.2.ip}'", "unknown placeholder `{db.2.ip}`"),
        ("env.A = '{key}'", "`{{key}}` is the text `{key}`"),
        ("env.'A=B' = ''", "not a valid name for a variable"),
        ("lists.peers = '{peers}'", "unknown placeholder"),
        ("lists.ips = ''", "already a placeholder"),
        ("files.'a.conf'.from = 'no/such'", "cannot be read"),
        ("files.'a.conf'.form = ''", "unknown"),
        ("files.'../a' = ''", "not the path of a file"),
        ("files.a = {}", "either `from` or `text`"),
        ("files.a = { text = '', mode = 400 }", "lacks `0o`"),
        ("logs = ['a.log']", "must be absolute"),
        ("hostnames = ['a']", "one item for each node"),
        ("hostnames = ['a', 'A']", "already has the name"),
        ("aliases = ['localhost']", "already has a meaning"),
        ("addresses = ['10.0.0.7', '10.1.0.1']", "cannot get the address"),
    ] {
        assert_rejected(&format!("{DB}{line}"), message, line);
    }
}

#[test]
fn mistakes_in_the_cluster() {
    for (text, message, line) in [
        (String::new(), "has no program", "system ="),
        (format!("cluster.nodes = 3\n{DB}"), "has 3 nodes, but the groups have 2", "cluster.nodes"),
        (
            format!("cluster.nodes = 2\n{DB}[program.web]\ncommand = ['sh']"),
            "no node is left",
            "[program.web]",
        ),
        ("program.a.command = ['sh']\nprogram.b.command = ['sh']".into(), "leave out `nodes`", "program.b"),
        ("[program.Db]\ncommand = ['sh']".into(), "not a valid name for a group", "[program.Db]"),
        ("[program.db]\ncommand = ['sh']\nnodes = ['n1', 'n1']".into(), "already in the group", "nodes"),
        ("[program.db]\ncommand = ['sh']\nnodes = ['n2']".into(), "n2 is not in the cluster", "nodes"),
        (format!("params.survive = 1\n{DB}"), "did you mean `survives`?", "params.survive"),
        (format!("{DB}[[fault]]\nat = '2s'\ninject.pause.target = 'leader'"), "has no leader", "inject"),
        (
            format!("{DB}[[fault]]\nat = '2s'\ninject.pause.target.role = 'bd'"),
            "did you mean `db`?",
            "inject",
        ),
    ] {
        assert_rejected(&text, message, line);
    }
}

#[test]
fn mistakes_in_the_client() {
    for (line, message) in [
        ("cores = 1", "has no effect on a client with HTTP"),
        ("to = 'bd'", "did you mean `db`?"),
        ("timeout = '0s'", "in no time"),
        ("read.request = '/{key}'", "not a method and a path"),
        ("read.request = 'GET /{value}'", "unknown placeholder `{value}`"),
        ("read = { request = 'GET /', value = 'kvs' }", "not a JSON Pointer"),
        ("write = { request = 'PUT /', base64 = true }", "only a read has `base64`"),
        ("write = { request = 'PUT /', headers.Connection = 'close' }", "writes `Connection` itself"),
        ("answers = [{ status = 404, means = 'missing' }]", "only an answer to `read`"),
    ] {
        assert_rejected(&format!("{DB}{HTTP}{line}"), message, line);
    }
    assert_rejected(&format!("{DB}[client]"), "neither a command nor a protocol", "[client]");
    assert_rejected(&format!("{DB}[workload.kv]"), "no client executes", "workload");
    assert_rejected(
        &format!("{DB}[workload.kv]\n{HTTP}read.request = 'GET /'"),
        "`mix.write = 0`",
        "[client]",
    );
}

#[test]
fn mistakes_in_workloads_and_promises() {
    let program = "[client]\ncommand = ['sh']";
    for (line, client, message) in [
        ("workload.sett.rate = 1", program, "did you mean `set`?"),
        ("workload.requests.rate = 1", program, "unknown workload"),
        ("workload.set.rate = 0", program, "out of range"),
        ("workload.set.raet = 1", program, "did you mean `rate`?"),
        ("workload.set.reads = '100%'", program, "reads test nothing"),
        ("workload.list-append.steps = 0", program, "out of range"),
        ("params.isolation = 'serializable'\nworkload.set = {}", program, "has no effect"),
        (
            "params.isolation = 'serialisable'\nworkload.list-append = {}",
            program,
            "did you mean `serializable`?",
        ),
        ("params.workload = 'set'", program, "only saved plans"),
        ("params.weights.n1 = 1", program, "nothing to balance"),
        ("params.weights.n1 = 1", HTTP, "only a client program"),
    ] {
        assert_rejected(&format!("{line}\n{DB}{client}"), message, line.lines().next().unwrap());
    }
    assert_rejected(
        &format!("workload.set = {{}}\n{DB}{HTTP}"),
        "cannot execute the workload `set`",
        "protocol",
    );
}

#[test]
fn mistakes_in_changes() {
    for (keys, message) in [
        ("at = '1s', on = 'db'", "either `run` or `restart`"),
        ("at = '9s', on = 'db', run = ['sh']", "the run ends at"),
        ("at = '1s', on = 'bd', run = ['sh']", "unknown group, role or node"),
        ("at = '1s', on = 'n1', run = ['no-such-program']", "`no-such-program` is neither"),
        ("at = '1s', on = 'n1', every = '1s', run = ['sh']", "take turns"),
        ("at = '1s', on = 'db', restart = 'new'", "unknown version"),
        ("at = '1s', on = 'leader', restart = 'default'", "cannot depend on its role"),
    ] {
        assert_rejected(&format!("change = [{{ {keys} }}]\n{DB}roles.leader = 'x'"), message, keys);
    }
    assert_rejected(&format!("{DB}versions.default = {{}}"), "the group's own settings", "versions");
    assert_rejected(&format!("{DB}versions.new.files.a = ''"), "does not change the disk", "versions");
    let absent =
        prepare(&format!("change = [{{ at = '1s', on = 'n3', run = ['sh'] }}]\n{DB}")).err().unwrap();
    assert!(absent.contains("n3, which is not in the cluster"), "{absent}");
}
