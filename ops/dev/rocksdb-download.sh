#!/usr/bin/env bash
# Writes conda-forge's build of RocksDB as a static library for development builds. Shipped programs never use it.
#
#   ops/dev/rocksdb-download.sh VERSION FILE
#
# It fails if that build has another version or does not fit this machine. ops/dev/rocksdb-cache.sh then compiles RocksDB.
set -euo pipefail
version=${1:?name the version of RocksDB} library=${2:?name a file}
scripts=$(dirname "$0")
cxx=${CXX:-c++}

# The build needs the C++ library of GCC 12 or newer.
[ "$(uname -sm)" = "Linux x86_64" ]
grep -qs GLIBCXX_3.4.30 "$("$cxx" -print-file-name=libstdc++.so)"
download=$("$scripts/prebuilt.sh" "rocksdb-$version")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$download" "$work/librocksdb.a"
"$cxx" -O1 -fPIC -c "$scripts/rocksdb-glue.cc" -o "$work/glue.o"
# Shipped programs have only the codec LZ4. This build knows more, so a call of any other codec stops the program.
nm --undefined-only "$download" 2>/dev/null |
    awk '$2 ~ /^(ZSTD_|ZDICT_|deflate|inflate|_Z(N|T[IV]N)6snappy)/ && !seen[$2]++ { printf ".weak %s\n%s: ud2\n", $2, $2 }' |
    "$cxx" -x assembler -Wa,--noexecstack -c - -o "$work/codecs.o"
ar rs "$work/librocksdb.a" "$work/glue.o" "$work/codecs.o"
mv "$work/librocksdb.a" "$library"
