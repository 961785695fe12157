# Makes a release for a tag. Started by hand, it builds and tries one, and publishes nothing. See docs/releases.md.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # The oldest system on which the package must install. A release uses no cache.
    container: { image: "rust:1.100-bookworm", options: --privileged --init }
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ops/release build --repository "$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v7
        with: { name: download, path: target/download }

  # Outside a container, so it has Docker.
  try:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env: { CHROMIUM: /usr/bin/google-chrome }
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v8
        with: { name: download, path: target/download }
      - run: ops/release try

  publish:
    if: github.event_name == 'push'
    needs: try
    runs-on: ubuntu-24.04
    permissions: { contents: write, packages: write, id-token: write, attestations: write }
    env: { GH_TOKEN: "${{ github.token }}" }
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v8
        with: { name: download, path: target/download }
      - id: attest
        uses: actions/attest-build-provenance@v4
        with: { subject-checksums: target/download/files/SHA256SUMS }
      - run: skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: ops/release publish --tag "$GITHUB_REF_NAME" --attestation "$ATTESTATION"
        env: { ATTESTATION: "${{ steps.attest.outputs.bundle-path }}" }
      - uses: actions/upload-pages-artifact@v4
        with: { path: target/download/site }

  # This is last, so that a repository without Pages still gets its release.
  site:
    needs: publish
    runs-on: ubuntu-24.04
    permissions: { pages: write, id-token: write }
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v4
