#!/usr/bin/env bash
# Prints the path of a program that conda-forge has built, so that no one has to compile it.
#
#   ops/dev/prebuilt.sh mdbook | lychee | actionlint
#
# The program is downloaded once on each machine, checked against its hash, and unpacked into
#   ${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-~/.cache}/tally}/PACKAGE/
# These builds are for Linux on x86-64. On other machines, install the same version yourself.
set -euo pipefail

name=${1:-}
case $name in
    mdbook) package=mdbook-0.5.2-hb17b654_0 hash=2657d098213214b835a905e8fadb4e07420e74743462e3fa8951c5b7cc6e1947 ;;
    lychee) package=lychee-0.23.0-he64ecbb_0 hash=0b1bc4b4a8fde5bf474f5b63c64fe356b3f47034f1d485fedd630b2d17de8fb5 ;;
    actionlint) package=actionlint-1.7.12-h8bc977c_0 hash=1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209 ;;
    *) sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0" >&2 && exit 64 ;;
esac

if [ "$(uname -sm)" != "Linux x86_64" ]; then
    if command -v "$name"; then exit 0; fi
    printf '%s is missing: install %s, then run this again\n' "$name" "${package%-*}" >&2
    exit 69
fi

cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
folder=$cache/$package
mkdir -p "$cache"
# Only one process downloads it. Others wait and then use the result.
exec 9>"$folder.lock"
flock 9
if [ ! -d "$folder" ]; then
    "$(dirname "$0")/install.sh" download 9>&-
    work=$(mktemp -d "$folder.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    curl --fail --silent --show-error --location --retry 3 --output "$work/package" \
        "https://conda.anaconda.org/conda-forge/linux-64/$package.conda"
    sha256sum --check --quiet <<<"$hash  $work/package" >&2
    mkdir "$work/files"
    for part in pkg info; do unzip -p "$work/package" "$part-*" | tar --zstd -x -C "$work/files"; done
    mv "$work/files" "$folder"
fi
printf '%s\n' "$folder/bin/$name"
