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
    # The scripts install Debian's packages, and the tests install Tally's package on Debian 12 machines. They boot
    # these machines as root, in their own namespaces and control groups.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init --shm-size 2g
    env:
      TALLY_CACHE_DIR: /var/cache/tally
    steps:
      - uses: actions/checkout@v4
        with:
          # The linters read an old commit.
          fetch-depth: 0
          persist-credentials: false
      # The browser tests need a newer Node.js than Debian 12 has.
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      # RocksDB, cargo-deny and the compiled dependencies.
      - uses: actions/cache@v4
        with:
          path: |
            /usr/local/cargo/registry
            /var/cache/tally/cargo-deny-*
            /var/cache/tally/ci
            /var/cache/tally/rocksdb-*
          key: rust-1.95-bookworm-${{ hashFiles('Cargo.lock', 'Cargo.toml') }}
          restore-keys: rust-1.95-bookworm-
      - name: Prepare the container
        run: |
          rustup component add clippy rustfmt
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      # The next run compiles the workspace's own crates again, so the cache need not keep them.
      - run: cargo clean --workspace --locked --quiet --target-dir "$TALLY_CACHE_DIR/ci"
