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
  *.rs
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
      - first-test.md
      - tutorial.md
      - first-scenario.md
      - limits.md
  - Your system:
      - your-crate.md
      - first-system.md
      - async.md
      - blocking.md
      - applications.md
      - programs.md
      - maelstrom.md
      - operations.md
      - outside.md
      - monitors.md
      - settings.md
      - storms.md
      - reach.md
      - composing.md
  - Failures and CI:
      - page.md
      - debugging.md
      - showing.md
      - ci.md
      - fleet.md
  - Shipped systems:
      - systems.md
      - storage.md
      - backup.md
      - replication.md
      - balancing.md
      - routing.md
      - deployment.md
      - recovery.md
      - changes.md
      - comparing.md
      - downtime.md
      - elections.md
      - alerts.md
  - Real servers:
      - servers.md
      - servers/etcd.md
      - servers/zookeeper.md
      - servers/consul.md
      - servers/redis-sentinel.md
      - servers/postgres.md
      - servers/balancers.md
      - servers/stack.md
  - Reference:
      - reference/commands.md
      - reference/scenarios.md
      - reference/faults.md
      - faults.md
      - checks.md
      - measures.md
      - histories.md
      - engines.md
      - performance.md
      - stability.md
      - upgrading.md
      - glossary.md
  - Decisions:
      - decisions/README.md
      - decisions/builds.md
      - decisions/checks.md
      - decisions/compatibility.md
      - decisions/determinism.md
      - decisions/disks.md
      - decisions/engines.md
      - decisions/fleet.md
      - decisions/kernel.md
      - decisions/minimizing.md
      - decisions/pages.md
      - decisions/plans.md
      - decisions/programs.md
      - decisions/systems.md
