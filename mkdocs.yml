# The book. `just book` builds it.
site_name: Stormglass
site_description: Deterministic chaos testing for distributed systems
site_dir: target/book
strict: true
use_directory_urls: false
hooks: [docs/hooks.py]
exclude_docs: |
  *.py
  *.pyc
  /*.rs
  Cargo.toml
validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false
  icon:
    logo: material/weather-lightning
  features: [navigation.tabs, navigation.footer, content.code.copy]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey }
    - { media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey }
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: { permalink: true }
nav:
  - Start:
      - index.md
      - install.md
      - limits.md
  - Test your Rust code:
      - first-test.md
      - tokio.md
      - scripts.md
      - operations.md
      - your-crate.md
      - tutorial.md
      - first-system.md
      - async.md
      - blocking.md
      - applications.md
      - outside.md
      - composing.md
  - Test real programs:
      - compose.md
      - outages.md
      - pytest.md
      - assertions.md
      - programs.md
      - hosts.md
      - exec.md
      - servers.md
      - servers/etcd.md
      - servers/zookeeper.md
      - servers/consul.md
      - servers/redis-sentinel.md
      - servers/postgres.md
      - servers/nats.md
      - servers/balancers.md
      - servers/stack.md
      - maelstrom.md
      - histories.md
  - Study a design:
      - first-scenario.md
      - deployment.md
      - systems.md
      - recovery.md
      - changes.md
      - comparing.md
      - downtime.md
      - alerts.md
  - For everyone:
      - debugging.md
      - kept.md
      - inside.md
      - page.md
      - faults.md
      - storms.md
      - hunt.md
      - checks.md
      - measures.md
      - ci.md
      - fleet.md
      - engines.md
  - Look-up:
      - reference/commands.md
      - reference/scenarios.md
      - reference/faults.md
      - reference/points.md
      - reference/scripts.md
      - reference/kept.md
      - reference/workloads.md
      - reference/compose-files.md
      - reference/containers.md
      - reference/container-networks.md
      - reference/images.md
      - reference/exits.md
      - reference/system-calls.md
      - performance.md
      - stability.md
      - repository/CHANGELOG.md
      - glossary.md
  - Developers:
      - repository/ARCHITECTURE.md
      - repository/CONTRIBUTING.md
      - decisions/README.md
      - decisions/builds.md
      - decisions/compatibility.md
      - decisions/determinism.md
      - decisions/plans.md
      - decisions/kept.md
      - decisions/scripts.md
      - decisions/programs.md
