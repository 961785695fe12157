name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # Debian 13 has the versions of Node.js and Python that the tests need. Some tests make network namespaces and
    # mount loop devices.
    container:
      image: rust:1.95-trixie
      options: --privileged --init --shm-size 2g
    env:
      TALLY_CACHE_DIR: /var/cache/tally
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
      # RocksDB, cargo-deny and the compiled dependencies.
      - uses: actions/cache@v5
        with:
          path: |
            /usr/local/cargo/registry
            /var/cache/tally/cargo-deny-*
            /var/cache/tally/ci
            /var/cache/tally/rocksdb-*
          key: rust-1.95-trixie-${{ hashFiles('Cargo.lock', 'Cargo.toml') }}
          restore-keys: rust-1.95-trixie-
      - run: .ci/run
      # The next run compiles the workspace's own crates again, so the cache need not keep them.
      - run: cargo clean --workspace --locked --quiet --target-dir "$TALLY_CACHE_DIR/ci"
