#!/usr/bin/env bash
# Builds the programs of this commit in two folders, and fails if their bytes differ. Anyone who doubts a package can
# therefore build it again and compare.
#
# The dependencies are compiled once for both builds. Set CARGO_TARGET_DIR to keep them for the next run.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$work/target}
environment=$("$root/ops/dev/rocksdb-cache.sh" ensure release)
eval "$environment"
if [ ! -d "$root/client/web/dist" ]; then "$root/ops/pages" >&2; fi

programs=(tally tally-node tally-witness)
for folder in "$work/here" "$work/somewhere/else"; do
    git clone --quiet "$root" "$folder"
    cp -r "$root/client/web/dist" "$folder/client/web/"
    (cd "$folder" && cargo build --quiet --release --locked --package client --package witness-server --package node --features node/jemalloc --bins)
    mkdir "$folder/programs"
    for program in "${programs[@]}"; do
        # The settings of the Debian package.
        strip --strip-unneeded --remove-section=.note.gnu.build-id -o "$folder/programs/$program" \
            "$CARGO_TARGET_DIR/release/$program"
    done
done
(cd "$work/here/programs" && sha256sum "${programs[@]}") | tee "$work/sums"
cd "$work/somewhere/else/programs"
sha256sum --check --quiet "$work/sums"
printf 'the same bytes in two folders\n'
