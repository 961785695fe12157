#!/usr/bin/env bash
# Builds the node of a release for the upgrade tests, once on each machine, and prints its path.
#
#   ops/dev/released.sh COMMIT          builds the node unless the cache has it
#   ops/dev/released.sh --path COMMIT   only prints the path, whether or not the node is built
#
# COMMIT is a line of tests/released/releases.txt.
set -euo pipefail
cd "$(dirname "$0")/../.."

only_path=false
if [ "${1:-}" = --path ]; then
    only_path=true
    shift
fi
if [ $# -ne 1 ] || ! grep -qxF -- "$1" tests/released/releases.txt; then
    printf 'usage: ops/dev/released.sh [--path] COMMIT\nreleases: %s\n' "$(xargs <tests/released/releases.txt)" >&2
    exit 64
fi
released=$1

cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
folder=$cache/node-$released
if [ "$only_path" = false ] && [ ! -x "$folder/tally-node" ]; then
    git cat-file -e "$released^{commit}" 2>/dev/null || {
        printf '%s\n' "the history lacks $released: run \`git fetch --unshallow\`" >&2
        exit 69
    }
    environment=$(ops/dev/rocksdb-cache.sh ensure)
    eval "$environment"
    rm -rf "$folder" && mkdir -p "$folder/source"
    # The releases share their compiled dependencies. New times make Cargo compile each release's own crates again.
    target=$cache/released-target
    git archive "$released" | tar -x --touch -C "$folder/source"
    printf 'Compiling the node of %s, once: up to 15 minutes on two cores.\n' "$released" >&2
    # The search of the phones needs the last release's pages. A debug build reads them from its source folder.
    if [ "$released" = "$(tail -n 1 tests/released/releases.txt)" ]; then "$folder/source/ops/pages" >&2; fi
    (cd "$folder/source" && CARGO_TARGET_DIR=$target CARGO_INCREMENTAL=0 cargo build --locked --quiet --package node --bin tally-node \
        --config 'profile.dev.debug=false' --config 'profile.dev.package."*".opt-level=1') >&2
    cp "$target/debug/tally-node" "$folder/tally-node.made"
    find "$folder/source" ! -type d ! -path '*/source/client/web/dist/*' -delete
    mv "$folder/tally-node.made" "$folder/tally-node"
fi
printf '%s\n' "$folder/tally-node"
