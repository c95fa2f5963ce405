# GitHub reads workflows only at the root of a repository. If this crate is in a folder, move this file there and set CRATE.
# If Cargo.toml names Stormglass by a path, that path must be in the repository, for example as a submodule.
name: storms

on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  CRATE: .
  SEEDS: 5000

jobs:
  storms:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    defaults:
      run:
        working-directory: ${{ env.CRATE }}
    steps:
      - uses: actions/checkout@v6
        with:
          submodules: true
      - run: rustup update stable
      - name: Kept plans and a few seeds
        if: github.event_name == 'pull_request'
        run: cargo test
      - name: New seeds
        if: github.event_name != 'pull_request'
        run: |
          first=$((GITHUB_RUN_NUMBER * SEEDS))
          mkdir -p target/reports
          cargo run --release -F report,junit -- run --seeds "$first..$((first + SEEDS))" --format junit --html target/reports >target/reports/junit.xml
      - uses: actions/upload-artifact@v7
        if: always() && github.event_name != 'pull_request'
        with:
          name: reports
          path: ${{ github.workspace }}/**/target/reports
