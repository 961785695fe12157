#!/usr/bin/env bash
# Prints the path of a program or library that conda-forge has built, so that no one has to compile it.
#
#   ops/dev/prebuilt.sh mdbook | lychee | actionlint | cargo-nextest | node | rocksdb-VERSION
#
# The program is downloaded once on each machine, checked against its hash, and unpacked into
#   ${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-~/.cache}/tally}/PACKAGE/
# These builds are for Linux on x86-64. On other machines the script prints the path of the installed program. If there
# is none, it ends with 77, and the caller skips the checks that need the program.
set -euo pipefail

# Each package is followed by its hash. The program's own package comes first, and then those of its libraries.
name=${1:-}
file=bin/$name
case $name in
    mdbook) set -- mdbook-0.5.2-hb17b654_0 2657d098213214b835a905e8fadb4e07420e74743462e3fa8951c5b7cc6e1947 ;;
    lychee) set -- lychee-0.23.0-he64ecbb_0 0b1bc4b4a8fde5bf474f5b63c64fe356b3f47034f1d485fedd630b2d17de8fb5 ;;
    actionlint) set -- actionlint-1.7.12-h8bc977c_0 1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209 ;;
    cargo-nextest) set -- cargo-nextest-0.9.132-hb17b654_0 a77214b86490ccf69d3f3fe90cdd25fb537d9b55a717b9ba86cc1b7ade0e45a1 ;;
    node)
        set -- nodejs-26.10.0-ha5cdc1e_0 ea1ae98c7352198d6d6a4027f4a60d2b634e05d5fd6f0b97e72fc6c16712b2c7 \
            c-ares-1.34.8-hebe6cf0_2 9c37cc233238adf366ea75b0e845662a5be07ceadf62e458183516369340274b \
            icu-78.3-py310h44b86e0_2 9f07834f0c546ab14d885ce0366285f61f44e326c0edd1fc63b8294e113ae432 \
            libabseil-20260526.0-cxx17_h0dc7533_3 24708450d80f4d542fc357c941909446e0b6caffb8baca478a0da1f74820e688 \
            libbrotlicommon-1.2.1-h39a168f_0 8eccfbfdb8ecba32eabfb6ee92f70e818e5f3a35a01c507f7b6bd56e00e4c617 \
            libbrotlidec-1.2.1-ha411449_0 4b4bda6f70ad511bdff95fdd958dca74b6e0534ae335ddcb1d8c6569774d2429 \
            libbrotlienc-1.2.1-h018ffa1_0 61974cf9bb07115ed6725dacf83d0d985443d78dd123cc4f2758856fda5376ec \
            libgcc-16.2.0-ha9f2e26_7 e031634c3a928f9594eba868bc46ef5230d6571a364a0c63215b06c4563bfcea \
            libnghttp2-1.68.1-h74cf4be_1 11a2f54a6f391e25738bce0023e6ef499600147bbcf21c1fa69d2e251b03cc6a \
            libsqlite-3.54.1-h13e7031_0 07b3c98282022f05781122d073f84e944bfb4299946e8457ece3ce6c384ff78e \
            libstdcxx-16.2.0-h934c35e_7 fa7018298629fc429971fffd6ecba3d27a7b02e4e890d6a93ea01ffebe8cb745 \
            libuv-1.52.1-h280c20c_1 67761d0206f84140047a367eaf9befe03a7e157a29ee25aee0047b40801cc6b6 \
            openssl-3.6.5-h781a0a9_0 9c1533f1cf784f0e250919c0c9762d0b0e6bc727a79290ffb7cea1ceca1d038c
        ;;
    rocksdb-11.8.1)
        set -- rocksdb-11.8.1-h5280e37_1_default 00c1c04f682a110b5be390e407f855a08104dc24645c69c52114fdcd6ee58489
        file=lib/librocksdb.a
        ;;
    rocksdb-*) printf 'no build of %s is known\n' "$name" >&2 && exit 77 ;;
    *) sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0" >&2 && exit 64 ;;
esac

if [ "$(uname -sm)" != "Linux x86_64" ]; then
    if command -v "$name"; then exit 0; fi
    printf '%s is missing, and no build for this machine is known: install %s yourself\n' "$name" "${1%-*}" >&2
    exit 77
fi

cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
folder=$cache/$1
mkdir -p "$cache"
# Only one process downloads it. Others wait and then use the result.
exec 9>"$folder.lock"
flock 9
if [ ! -d "$folder" ]; then
    "$(dirname "$0")/install.sh" download 9>&-
    work=$(mktemp -d "$folder.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    mkdir "$work/files"
    while (($# > 0)); do
        curl --fail --silent --show-error --location --retry 3 --output "$work/package" \
            "https://conda.anaconda.org/conda-forge/linux-64/$1.conda"
        sha256sum --check --quiet <<<"$2  $work/package" >&2
        for part in pkg info; do unzip -p "$work/package" "$part-*" | tar --zstd -x -C "$work/files"; done
        shift 2
    done
    mv "$work/files" "$folder"
fi
printf '%s\n' "$folder/$file"
