# Runs every night what .ci/run leaves out. If a part takes more than an hour, add a number to its list.
name: Schedule

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    uses: ./.github/workflows/run.yml
    with:
      command: ./ops/test --all --part ${{ matrix.part }}/${{ strategy.job-total }}

  cluster:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5]
    uses: ./.github/workflows/run.yml
    with:
      command: ./ops/test --only cluster --part ${{ matrix.part }}/${{ strategy.job-total }}

  ops:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    uses: ./.github/workflows/run.yml
    with:
      command: ./ops/test --only ops --part ${{ matrix.part }}/${{ strategy.job-total }}
      cache: ops

  nightly:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30]
    uses: ./.github/workflows/run.yml
    with:
      command: ./ops/test --nightly --part ${{ matrix.part }}/${{ strategy.job-total }}

  advisories:
    uses: ./.github/workflows/run.yml
    with:
      cache: advisories
      command: |
        git clone --depth 1 https://github.com/RustSec/advisory-db /tmp/advisory-db
        ops/dev/dependencies.sh
        ops/dev/dependencies.sh --advisories /tmp/advisory-db

  # Two release builds from empty caches, which cannot be divided into parts.
  same-bytes:
    uses: ./.github/workflows/run.yml
    with:
      cache: same-bytes
      command: ops/dev/same-bytes.sh
