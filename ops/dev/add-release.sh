#!/usr/bin/env bash
# Adds the current commit to tests/released: two short nights, its commands, routes and metrics, and the public paths
# of its libraries. docs/releases.md says what a release promises.
#
#   ops/dev/add-release.sh          writes into tests/released; the work tree must be clean
#   ops/dev/add-release.sh FOLDER   a trial: writes into a copy of tests/released at FOLDER, which must not exist
set -euo pipefail
trial=${1:+$(realpath -m -- "$1")}
cd "$(dirname "$0")/../.."

libraries=(caucus merkle note receipt witness ledger export client proto)

usage() { sed -n '2,6s/^# \{0,1\}//p' ops/dev/add-release.sh; }

fail() {
    printf '%s\n' "$1" >&2
    exit 64
}

# Prints the public paths of a library from its documentation. Each public module has an index, with one link for each
# item and one anchor for each re-export. The index of a private module only redirects.
public_paths() {
    local index module
    find "$1" -name index.html | while read -r index; do
        if grep -q 'http-equiv="refresh"' "$index"; then continue; fi
        module=${index%/index.html}
        module=${module//\//::}
        {
            grep -oE '<dt[^>]*><a class="[a-z]+" href="[a-z]+\.[A-Za-z0-9_]+\.html"' "$index" || true
            grep -oE 'id="reexport\.[A-Za-z0-9_]+"' "$index" || true
        } | cut -d. -f2 | tr -d '"' | sed "s/^/$module::/"
        if [ "$module" != "$1" ]; then printf '%s\n' "$module"; fi
    done
}

case "${1:-}" in
    -h | --help) usage && exit 0 ;;
    -*) fail "$(usage)" ;;
esac
commit=$(git rev-parse HEAD | cut -c1-7)
if grep -qxF "$commit" tests/released/releases.txt; then fail "$commit is already a release"; fi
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

ops/lint documentation
for library in "${libraries[@]}"; do
    paths=$(cd "${CARGO_TARGET_DIR:-target}/doc" && public_paths "$library")
    grep -q '::[A-Z]' <<<"$paths" || fail "no types found in the documentation of $library: adapt public_paths"
    awk -v commit="$commit" '{ print "use " $0 " as _; // " commit }' <<<"$paths" >>"$scratch/new.rs"
done

cargo build --locked --workspace --bins --tests --examples
TALLY_RECORD_FOLDER=$scratch/data cargo test --locked --quiet --workspace --test released -- --ignored record_release

# Nothing is added before every step has passed. A path keeps the first release that had it.
if [ -n "$trial" ]; then mkdir -p "$trial" && cp -r tests/released/. "$trial"; fi
mv "$scratch/data" "$folder/data/$commit"
LC_ALL=C sort --stable --unique --key=2,2 --output="$folder/gen/library_paths.rs" \
    "$folder/gen/library_paths.rs" "$scratch/new.rs"
printf '%s\n' "$commit" >>"$folder/releases.txt"
printf 'added %s to %s\n' "$commit" "$folder"
