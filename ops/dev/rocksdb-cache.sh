#!/usr/bin/env bash
# Gets RocksDB once on each machine, instead of compiling it for each profile and checkout.
#
#   eval "$(ops/dev/rocksdb-cache.sh ensure)"   build the library if it is missing, and set the environment for it
#   ops/dev/rocksdb-cache.sh path               print the path of the library, whether it exists or not
#
# With `release` as the second word, the library is one for shipped programs, and is compiled from the crate's source.
# The library for development is downloaded if ops/dev/rocksdb-download.sh can, unless TALLY_COMPILE_ROCKSDB is set.
#
# The version and the dependencies of the crate are taken from Cargo.lock, and its features from Cargo.toml. The library
# is in
#   ${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-~/.cache}/tally}/rocksdb-<version>-<codecs>-<processor>-<compiler>/
# For plain `cargo` commands, `ensure` also writes the environment to .cargo/local.toml.
# Another version, codec, processor or compiler gives another library. No library is ever overwritten. Standard output
# has only the environment. Messages go to standard error.
set -euo pipefail
cd "$(dirname "$0")/../.."

say() { printf '%s\n' "$*" >&2; }

fail() {
    say "rocksdb-cache: $*"
    exit 69
}

# The compression codecs in the features of the rocksdb line in Cargo.toml, sorted: `lz4` or `lz4-zstd`.
codecs() {
    grep '^rocksdb = ' Cargo.toml | grep -o '"[a-z0-9]*"' | tr -d '"' |
        grep -E '^(bzip2|lz4|snappy|zlib|zstd)$' | sort | paste -sd - -
}

# The processor that the machine code is for: the architecture, and the model if RUSTFLAGS names one.
processor() {
    local model
    model=$(sed -n 's/.*target-cpu=\([A-Za-z0-9._-]*\).*/\1/p' <<<"${RUSTFLAGS:-}")
    printf '%s-%s' "$(uname -m)" "${model:-generic}"
}

# The compiler and its version, such as `gcc12` or `clang16`.
compiler() {
    local cxx=${CXX:-c++} family=gcc
    command -v "$cxx" >/dev/null || fail "no C++ compiler (\`$cxx\`): run ops/dev/install.sh build"
    if "$cxx" --version | grep -qi clang; then family=clang; fi
    printf '%s%s' "$family" "$("$cxx" -dumpversion | cut -d . -f 1)"
}

# bindgen needs libclang to read RocksDB's header, in every build that links the library.
require_libclang() {
    ops/dev/install.sh --has libclang && return 0
    fail "no libclang: run ops/dev/install.sh build, or set LIBCLANG_PATH to the folder that has libclang.so"
}

# Parts that this workspace does not use. They take a seventh of the build time. The linker drops the functions of the C
# interface that would call them. If new code needs such a part, linking fails with "undefined symbol". Then remove its
# folder from this list, and delete the library.
unused='^utilities/(backup|blob_db|cassandra|persistent_cache|secondary_index|simulator_cache|sorted_run_builder|transactions/(lock|write_|pessimistic|optimistic|transaction_))'

# Creates a copy of the crate in which a few large sources include RocksDB's hundreds of files. Each header is then read
# once for each unit instead of once for each file, which saves two thirds of the work. The crate's own flags are used.
# RocksDB supports such a build itself (`make unity.a`). The largest file goes to the smallest unit, so that all units
# take about the same time. c.cc is long but compiles quickly, because its functions only call others.
write_units() {
    local folder=$1 version=$2
    cp -r "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/librocksdb-sys-"$version" "$folder/librocksdb-sys"
    printf '\n[patch.crates-io]\nlibrocksdb-sys = { path = "librocksdb-sys" }\n' >>"$folder/Cargo.toml"
    (
        cd "$folder/librocksdb-sys/rocksdb"
        # The crate has its own build_version.cc.
        sort -u ../rocksdb_lib_sources.txt | grep -v -e '^$' -e '^util/build_version.cc$' -E -e "$unused" | xargs wc -c |
            grep -v ' total$' | sort -rn | awk -v units="$units" '{
                least = 1
                for (unit = 2; unit <= units; unit++) if (size[unit] < size[least]) least = unit
                size[least] += ($2 == "db/c.cc" ? 0 : $1)
                printf "#include \"%s\"\n", $2 > ("unit_" least ".cc")
            }'
        printf '%s\n' unit_*.cc >../rocksdb_lib_sources.txt
    )
}

# Creates a project that has only RocksDB, with this workspace's versions, features and profile.
write_project() {
    local folder=$1
    mkdir -p "$folder/src"
    : >"$folder/src/lib.rs"
    {
        printf '[package]\nname = "rocksdb-cache"\nversion = "0.0.0"\nedition = "2024"\n\n[dependencies]\n'
        grep '^rocksdb = ' Cargo.toml
        printf '\n[profile.dev]\ndebug = "line-tables-only"\n\n'
        printf '[profile.dev.package."*"]\ndebug = false\nopt-level = 1\n\n[workspace]\n'
    } >"$folder/Cargo.toml"
    # Cargo removes the entries that this project does not need, and keeps the versions of the others.
    cp Cargo.lock "$folder/Cargo.lock"
}

# Waits for the build, and prints a line now and then, because minutes without output look like a hang.
wait_with_progress() {
    local folder=$1 process=$2 began=$SECONDS said=$SECONDS made
    while kill -0 "$process" 2>/dev/null; do
        sleep 1
        if ((SECONDS - said >= 10)); then
            said=$SECONDS
            made=$(find "$folder/target" -path '*/librocksdb-sys-*/out/*.o' 2>/dev/null | wc -l)
            say "  RocksDB: $made of $((units + 1)) parts after $(((SECONDS - began) / 60)) min $(((SECONDS - began) % 60)) s"
        fi
    done
    wait "$process"
}

build() {
    local library=$1 folder=$2 version=$3
    local log=$folder/build.log process made
    require_libclang
    say "RocksDB $version is not compiled on this machine yet. This takes some minutes,"
    say "once: later builds, other profiles and other checkouts use $library"
    # An interrupted build leaves its units, which would be combined a second time and then include themselves.
    rm -rf "$folder"
    write_project "$folder"
    cargo fetch --quiet --manifest-path "$folder/Cargo.toml" >&2
    write_units "$folder" "$version"

    # With the environment that this script prints, or with .cargo/local.toml, the build would look for its own result.
    (cd / && exec env -u ROCKSDB_LIB_DIR -u ROCKSDB_STATIC -u CARGO_TARGET_DIR -u CARGO_BUILD_TARGET_DIR \
        CXXFLAGS="${CXXFLAGS:-} $level" \
        cargo build --manifest-path "$folder/Cargo.toml" --target-dir "$folder/target" --package librocksdb-sys) \
        >"$log" 2>&1 &
    process=$!
    trap 'kill "$process" 2>/dev/null || true' EXIT
    if ! wait_with_progress "$folder" "$process"; then
        tail -n 30 "$log" >&2
        fail "RocksDB did not compile; the whole output is in $log"
    fi
    trap - EXIT

    made=$(find "$folder/target" -path '*/librocksdb-sys-*/out/librocksdb.a' | head -n 1)
    [ -n "$made" ] || fail "the build succeeded without a librocksdb.a; see $log"
    mkdir -p "$library"
    # The library gets its final name only when it is complete.
    cp "$made" "$library/librocksdb.a.tmp"
    mv "$library/librocksdb.a.tmp" "$library/librocksdb.a"
    rm -rf "$folder"
    say "RocksDB is compiled"
}

download() {
    local library=$1 version=$2
    [ -z "$level${TALLY_COMPILE_ROCKSDB:-}" ] || return 1
    mkdir -p "$library"
    ops/dev/rocksdb-download.sh "${version#*+}" "$library/librocksdb.a.tmp" >&2 &&
        mv "$library/librocksdb.a.tmp" "$library/librocksdb.a"
}

ensure() {
    local library=$1 version=$2
    if [ ! -s "$library/librocksdb.a" ]; then
        mkdir -p "$(dirname "$library")"
        # Only one process compiles the library. Others wait and then use the result.
        exec 9>"$library.lock"
        flock -n 9 || { say "another run is compiling RocksDB; waiting for it" && flock 9; }
        if [ ! -s "$library/librocksdb.a" ] && ! download "$library" "$version" 9>&-; then
            build "$library" "$library.build" "$version" 9>&-
        fi
        exec 9>&-
    fi
    if [ -z "$level" ]; then
        printf '[env]\nROCKSDB_LIB_DIR = "%s"\nROCKSDB_STATIC = "1"\n' "$library" >".cargo/local.toml.$$"
        mv ".cargo/local.toml.$$" .cargo/local.toml
    fi
    printf 'export ROCKSDB_LIB_DIR=%q\nexport ROCKSDB_STATIC=1\n' "$library"
}

# The number of sources that RocksDB is combined into. It is fixed, so that every machine ships the same bytes.
units=4
version=$(sed -n '/^name = "librocksdb-sys"$/{n;s/^version = "\(.*\)"$/\1/p;}' Cargo.lock)
[ -n "$version" ] || fail "Cargo.lock has no librocksdb-sys"
cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
level=
# The bytes of shipped programs must not depend on the order of the locale.
if [ "${2:-}" = release ]; then level=-O2 && export LC_ALL=C; fi
library=$cache/rocksdb-$version-$(codecs)-$(processor)-$(compiler)${level:-${TALLY_COMPILE_ROCKSDB:+-O1}}

case ${1:-} in
ensure) ensure "$library" "$version" ;;
path) printf '%s\n' "$library" ;;
*)
    sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0" >&2
    exit 64
    ;;
esac
