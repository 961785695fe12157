# Runs one command in a container that can run every test. ci.yml and schedule.yml call it.
name: Run

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      cache:
        description: Jobs with the same name here share their compiled dependencies.
        type: string
        default: tests

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # Debian 13 has the version of Python that the tests need. Some tests make network namespaces and
    # mount loop devices.
    container:
      image: rust:1.100-trixie
      options: --privileged --init --shm-size 2g
    env:
      TALLY_CACHE_DIR: /var/cache/tally
      CARGO_TARGET_DIR: /var/cache/tally/ci
    steps:
      - uses: actions/checkout@v6
        with:
          # The linters read an old commit.
          fetch-depth: 0
          persist-credentials: false
      # A cache is found only with the compression that saved it, so zstd must be installed before it is restored.
      - name: Prepare the container
        run: |
          rustup component add clippy rustfmt
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          ops/dev/install.sh download
      # RocksDB, tools, the nodes of earlier releases, and the compiled dependencies.
      - uses: actions/cache@v5
        with:
          path: |
            /usr/local/cargo/registry
            /var/cache/tally/cargo-*
            /var/cache/tally/ci
            /var/cache/tally/node-*
            /var/cache/tally/rocksdb-*
          key: rust-1.100-trixie-${{ inputs.cache }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'tests/released/releases.txt') }}
          restore-keys: rust-1.100-trixie-
      - name: Use the date as the seed
        if: github.event_name == 'schedule'
        run: echo "TALLY_SEED=$(date --utc +%Y%m%d)" >>"$GITHUB_ENV"
      - run: ${{ inputs.command }}
      # The next run compiles the workspace's own crates again, so the cache need not keep them.
      - run: cargo clean --workspace --locked --quiet
