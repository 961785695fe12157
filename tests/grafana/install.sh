#!/usr/bin/env bash
# Installs Grafana's library for the test of the dashboards, once for each version of its lock file.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/dev/node.sh
cd tests/grafana
if [ ! -d node_modules ] || [ package-lock.json -nt node_modules ]; then
    npm ci --ignore-scripts --no-audit --no-fund --silent
    touch node_modules
fi
