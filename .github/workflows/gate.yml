# Runs the gate for each change.
name: gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # The scenarios of real servers name packages of Debian 12.
      image: rust:1.100-bookworm
      # The tests trace their own processes, and turn off their random addresses.
      options: --init --security-opt seccomp=unconfined
    env:
      STORMGLASS_CI_CACHE: /var/cache/stormglass
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - id: machine
        run: echo "key=$({ rustc -vV && cat /var/lib/dpkg/status; } | sha256sum | cut -c -16)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v5
        with:
          path: ${{ env.STORMGLASS_CI_CACHE }}
          key: gate-${{ steps.machine.outputs.key }}-${{ hashFiles('.ci/**', 'justfile', 'Cargo.*', 'harness/engines/Cargo.*') }}
          restore-keys: gate-${{ steps.machine.outputs.key }}-
      - run: runuser -u ci -- .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: target/gate
