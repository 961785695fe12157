#!/usr/bin/env bash
# Adds the current commit to tests/released: short nights, a folder of setup, a phone's storage, and its commands, routes
# and metrics. docs/releases.md says what a release promises.
#
#   ops/dev/add-release.sh          writes into tests/released; the work tree must be clean
#   ops/dev/add-release.sh FOLDER   a trial: writes into a copy of tests/released at FOLDER, which must not exist
set -euo pipefail
trial=${1:+$(realpath -m -- "$1")}
cd "$(dirname "$0")/../.."

usage() { sed -n '2,6s/^# \{0,1\}//p' ops/dev/add-release.sh; }

fail() {
    printf '%s\n' "$1" >&2
    exit 64
}

case "${1:-}" in
    -h | --help) usage && exit 0 ;;
    -*) fail "$(usage)" ;;
esac
commit=$(git rev-parse HEAD | cut -c1-8)
if grep -q "^${commit:0:7}" tests/released/releases.txt; then fail "$commit is already a release"; fi
if [ -n "$trial" ]; then
    if [ -e "$trial" ]; then fail "$trial exists: name a new folder"; fi
elif [ -n "$(git status --porcelain)" ]; then
    fail "the work tree has changes: commit them, so that the data is that of $commit"
fi
folder=${trial:-$PWD/tests/released}

environment=$(ops/dev/rocksdb-cache.sh ensure)
eval "$environment"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

cargo build --locked --workspace --bin demo --bin tally --bin tally-node --test released
TALLY_RECORD_FOLDER=$scratch/data cargo test --locked --quiet --workspace --test released -- --ignored record_release

# Nothing is added before every step has passed.
if [ -n "$trial" ]; then mkdir -p "$trial" && cp -r tests/released/. "$trial"; fi
# The new release has every name of the older ones.
rm -f "$folder"/data/*/{surface,openapi}.json
mv "$scratch/data" "$folder/data/$commit"
printf '%s\n' "$commit" >>"$folder/releases.txt"
printf 'added %s to %s\n' "$commit" "$folder"
