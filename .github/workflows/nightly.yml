# Runs each step of .ci/nightly as a job of its own. The name of a job has the arguments that repeat it.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      arguments:
        description: "Arguments of .ci/nightly, such as: --drills 300..600 drills"

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: |
          steps=$(echo "$ARGUMENTS" | xargs .ci/nightly --matrix)
          echo "steps=$steps" >>"$GITHUB_OUTPUT"
        env:
          ARGUMENTS: ${{ inputs.arguments }}

  step:
    name: ${{ matrix.arguments }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        arguments: ${{ fromJSON(needs.list.outputs.steps) }}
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
      - run: echo "$ARGUMENTS" | xargs runuser -u ci -- .ci/nightly
        env:
          ARGUMENTS: ${{ matrix.arguments }}
      - if: ${{ !cancelled() }}
        run: echo "$ARGUMENTS" | xargs runuser -u ci -- .ci/nightly --list >>"$GITHUB_STEP_SUMMARY"
        env:
          ARGUMENTS: ${{ matrix.arguments }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: record-${{ strategy.job-index }}
          path: ${{ env.STORMGLASS_CI_CACHE }}/nightly.jsonl
