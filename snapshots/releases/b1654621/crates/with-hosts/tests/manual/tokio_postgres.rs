// From docs/guides/tokio.md.

fn example() {
    let mut sim = stormglass::Hosts::new();
    sim.program("db", r#"
        packages = ["debian:postgresql-15"]
        user = "postgres"
        env.PATH = "/usr/lib/postgresql/15/bin:/usr/bin"
        prepare = [["initdb", "-D", "/data/db", "-A", "trust"], ["sh", "-c", "echo host all all all trust >>/data/db/pg_hba.conf"]]
        command = ["postgres", "-D", "/data/db", "-h", "*", "-k", ""]
        ready = "ready to accept connections"
    "#);
}
