#!/usr/bin/env bash
# Checks `cargo install` from a git URL: installs the last commit, deletes Cargo's checkout, starts `tally rehearse`
# and fetches the chair's page with its scripts. Compiled dependencies are kept for the next run.
#
#   tests/scripts/cargo-install.sh [PORT]   the first of the rehearsal's ports on 127.0.0.1; the default is 17400
set -euo pipefail
cd "$(dirname "$0")/../.."

port=${1:-17400}
pages=http://127.0.0.1:$((port + 3))
cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
environment=$(ops/dev/rocksdb-cache.sh ensure)
eval "$environment"

work=$(mktemp -d)
# Cargo names its copies of a repository after the end of the URL.
name=tally-install-check-$$
rehearsal=
remove_sources() { rm -rf "${work:?}/$name" "${CARGO_HOME:-$HOME/.cargo}"/git/{checkouts,db}/"$name"-*; }
finish() {
    if [ -n "$rehearsal" ] && kill "$rehearsal" 2>/dev/null; then wait "$rehearsal" || true; fi
    remove_sources
    rm -rf "$work"
}
trap finish EXIT
fail() {
    printf '%s\n' "$*" | cat "$work/rehearse.log" - >&2
    exit 1
}

# A new repository, because Cargo cannot fetch from a shallow clone.
git init --quiet "$work/$name"
git archive HEAD | tar -x -C "$work/$name"
cd "$work"
git -C "$name" add --all --force
git -C "$name" -c user.name=test -c user.email=test@tally.example -c commit.gpgsign=false commit --quiet --message test

target=$cache/cargo-install
# The cache may hold our crates from an earlier commit, which Cargo would reuse.
cargo clean --manifest-path "$name/Cargo.toml" --workspace --locked --quiet --target-dir "$target"
cargo install --locked --git "file://$work/$name" node client --debug --root installed --target-dir "$target"
remove_sources
rm -rf "$target"/debug/build/pages

PATH=$work/installed/bin:$PATH tally rehearse --out rehearsal --base-port "$port" </dev/null >rehearse.log 2>&1 &
rehearsal=$!
for _ in $(seq 120); do
    if grep -qF "$pages" rehearse.log || ! kill -0 "$rehearsal" 2>/dev/null; then break; fi
    sleep 1
done
grep -qF "$pages" rehearse.log || fail "tally rehearse did not print $pages"

fetch() { curl --fail --silent --show-error --noproxy '*' --max-time 20 "$pages$1"; }
page=$(fetch /report) || fail "the node has no chair's page"
parts=$(grep -oE '/assets/[^"]+\.(js|css)' <<<"$page") || fail "the chair's page has no script"
for part in $parts; do fetch "$part" >/dev/null || fail "the node lacks $part"; done

kill "$rehearsal"
wait "$rehearsal" || fail "tally rehearse ended with $? on SIGTERM"
rehearsal=
printf "the installed programs serve the chair's page and its %d parts\n" "$(wc -l <<<"$parts")"
