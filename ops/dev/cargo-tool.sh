#!/usr/bin/env bash
# Prints the path of a program from crates.io.
#
#   ops/dev/cargo-tool.sh NAME VERSION
#
# Unless the program is installed, it is compiled once on each machine into
#   ${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-~/.cache}/tally}/NAME-VERSION/
set -euo pipefail

name=${1:?usage: cargo-tool.sh NAME VERSION}
version=${2:?usage: cargo-tool.sh NAME VERSION}
cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
tool=$cache/$name-$version

if command -v "$name"; then exit 0; fi
mkdir -p "$cache"
# Only one process compiles it. Others wait and then use the result.
exec 9>"$tool.lock"
flock 9
if [ ! -x "$tool/bin/$name" ]; then
    printf '%s %s is not compiled on this machine yet. This takes some minutes, once.\n' "$name" "$version" >&2
    # These programs do little work, so they are compiled without optimization. The workspace's build settings are not
    # meant for them.
    env -u RUSTFLAGS -u CARGO_TARGET_DIR -u CARGO_BUILD_TARGET_DIR \
        cargo install --quiet --locked --debug --root "$tool" --target-dir "$tool.build" "$name@$version" >&2 9>&-
    rm -rf "$tool.build"
fi
printf '%s\n' "$tool/bin/$name"
