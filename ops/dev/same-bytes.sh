#!/usr/bin/env bash
# Builds the package of the last commit from two fresh clones, and fails if any file differs. The builds share only
# downloads. Their folders, Cargo homes, caches, umasks, locales and time zones differ.
#
#   ops/dev/same-bytes.sh                  compiles everything twice, also RocksDB
#   ops/dev/same-bytes.sh --programs DIR   packs these programs twice: compares only the pages and the packaging
#
# The results are in target/same-bytes/first and target/same-bytes/second.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)

usage() { sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0"; }
options=()
case $#:${1:-} in
    0:) ;;
    2:--programs) options=(--programs "$(realpath -e -- "$2")") ;;
    1:-h | 1:--help) usage && exit 0 ;;
    *) usage >&2 && exit 64 ;;
esac

commit=$(git -C "$root" rev-parse HEAD)
downloads=${CARGO_HOME:-$HOME/.cargo}
results=$root/target/same-bytes
rm -rf "$results"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

build() (
    name=$1 folder=$2
    umask "$3"
    export LC_ALL=$4 TZ=$5 CARGO_HOME=$folder/cargo TALLY_CACHE_DIR=$folder/cache
    unset CARGO_TARGET_DIR CARGO_BUILD_TARGET_DIR CARGO_BUILD_BUILD_DIR RUSTC_WRAPPER
    # Cargo unpacks the crates again. It must not delete downloads that this build does not use.
    export CARGO_CACHE_AUTO_CLEAN_FREQUENCY=never
    mkdir -p "$CARGO_HOME/registry"
    for shared in config.toml registry/cache registry/index; do
        if [ -e "$downloads/$shared" ]; then ln -s "$downloads/$shared" "$CARGO_HOME/$shared"; fi
    done
    git clone --quiet --no-checkout "$root" "$folder/$name"
    git -C "$folder/$name" checkout --quiet --detach "$commit"
    "$folder/$name/ops/package" "${options[@]}" --out "$results/$name"
    rm -rf "${folder:?}/$name/target"
)

build first "$work/here" 022 C UTC
build second "$work/somewhere/else" 077 C.UTF-8 Pacific/Auckland

status=0
diff --recursive --brief "$work"/{here/first,somewhere/else/second}/client/web/dist || status=1
diff --recursive "$results"/{first,second} || status=1
if ((status != 0)); then
    printf 'the builds differ: to see where, run diffoscope on the two packages\n' >&2
    exit 1
fi
cat "$results/first/SHA256SUMS"
printf 'both builds have the same bytes\n'
