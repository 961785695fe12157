#!/usr/bin/env bash
# Checks with promtool and amtool the scrape configuration, the alert rules with their tests, the
# routes of the alerts, and the syntax of every query in the dashboards. tests/ops/alerts.rs
# runs this script, and checks that the metrics in the queries exist.
set -euo pipefail
cd "$(dirname "$0")"

for tool in promtool amtool; do
    if ! command -v "$tool" >/dev/null; then
        printf '%s is missing: run ops/dev/install.sh test\n' "$tool" >&2
        exit 69
    fi
done
promtool check config --syntax-only prometheus.yml reserve.yml
promtool check rules rules/*.yml
# With the default, Go spends a third of the time on collecting garbage.
GOGC=800 promtool test rules tests/*.yml

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
# The configuration that docs/monitoring.md describes, with receivers that send nothing.
{ cat ../alertmanager/routes.yml && printf 'receivers: [{ name: pager }, { name: desk }, { name: dead-mans-switch }]\n'; } >"$folder/alertmanager.yml"

# Prints the receiver of an alert with these labels.
hears() {
    local receiver=$1 found
    shift
    found=$(amtool config routes test --config.file="$folder/alertmanager.yml" "$@" 2>/dev/null)
    if [ "$found" != "$receiver" ]; then
        printf '%s goes to %s, not to %s\n' "$*" "$found" "$receiver" >&2
        exit 1
    fi
}
amtool check-config "$folder/alertmanager.yml"
hears pager alertname=TallyNoLeader severity=page
hears desk alertname=TallyNodeDown severity=ticket
hears dead-mans-switch alertname=Watchdog severity=none

mkdir "$folder/boards"
# ./ops/test sets TALLY_BIN to the folder of the programs that it has built.
xtask=(cargo xtask)
if [ -n "${TALLY_BIN:-}" ]; then xtask=("$TALLY_BIN/xtask"); fi
"${xtask[@]}" dashboard-rules "$folder/boards"
promtool check rules "$folder"/boards/*.yml
