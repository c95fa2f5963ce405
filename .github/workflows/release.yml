# A tag such as v0.2.0 builds the command, tests it without Rust, and attaches it to a release.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: rustup update stable
      - run: .ci/tools python && echo "$PWD/target/tools/bin" >>"$GITHUB_PATH"
      - run: just dist "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: just dist-test
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." target/dist/*
        env:
          GH_TOKEN: ${{ github.token }}
