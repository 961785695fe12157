#!/usr/bin/env bash
# Checks the crates in Cargo.lock against .deny.toml: licences, banned crates, duplicate versions and sources.
#
#   ops/dev/dependencies.sh
#
# It downloads only the crates themselves, so it does not check for known vulnerabilities.
set -euo pipefail
cd "$(dirname "$0")/../.."

cargo_deny=$(ops/dev/cargo-tool.sh cargo-deny 0.20.2)
"$cargo_deny" --locked --log-level error check bans licenses sources
