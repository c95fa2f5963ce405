name: prepare
description: Gives a container of Debian with Rust what .ci/run and .ci/nightly need, and an ordinary user `ci` who owns the clone.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update -qq
        apt-get install -qq --no-install-recommends python3-venv python3-pip procps zstd
        rustup component add clippy rustfmt
        curl -fsSL https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2 | tar -xjC /usr/local bin/micromamba
        useradd --create-home ci
        install -d -o ci "$STORMGLASS_CI_CACHE"
        chown -R ci .
