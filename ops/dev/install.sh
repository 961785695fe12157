#!/usr/bin/env bash
# Installs the missing programs for building and testing Tally.
#
#   ops/dev/install.sh build   a C++ compiler and libclang (for RocksDB's bindings)
#   ops/dev/install.sh pages   Node with npm, for the pages
#   ops/dev/install.sh watch   Prometheus and Alertmanager
#   ops/dev/install.sh paper   Poppler, for the demo's photographs of sheets
#   ops/dev/install.sh package tools for building the Debian package
#   ops/dev/install.sh test    all of these, Chromium, HAProxy, nginx, Dovecot, libheif, systemd-analyze, ip
#                              (network namespaces), faketime, systemd-nspawn and mmdebstrap (Debian machines)
#   ops/dev/install.sh ops     all of these, and tools for building the container image
#   ops/dev/install.sh lint    Node with npm, Python with venv, git and ShellCheck, for the linters
#   ops/dev/install.sh bench   the packages of `build`, etcd for comparison, and Valgrind for counting instructions
#   ops/dev/install.sh cache   the packages of `build`, nginx and wrk
#   ops/dev/install.sh download curl, unzip and zstd, for prebuilt programs
#   ops/dev/install.sh firefox the packages of `build`, and Firefox
#
# On Debian and Ubuntu it installs packages. On other systems it prints their names. It never installs the Rust
# toolchain.
set -euo pipefail
cd "$(dirname "$0")/../.."

want=${1:-build}
image=
if [ "$want" = ops ]; then
    want=test
    image=yes
fi
rust_needed=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)

say() { printf '%s\n' "$*" >&2; }

if ! command -v cargo >/dev/null; then
    say "cargo is missing: install Rust $rust_needed or newer (https://rustup.rs), then run this again"
    exit 69
fi
rust_found=$(rustc --version | awk '{print $2}')
if [ "$(printf '%s\n' "$rust_needed" "$rust_found" | sort -V | head -n 1)" != "$rust_needed" ]; then
    say "rustc $rust_found is too old: Tally needs $rust_needed or newer (\`rustup update stable\`)"
    exit 69
fi

missing=()
command -v c++ >/dev/null || missing+=(build-essential)
if ! ls /usr/lib/llvm-*/lib/libclang.so* /usr/lib/*/libclang-*.so* >/dev/null 2>&1 &&
    [ -z "${LIBCLANG_PATH:-}" ]; then
    missing+=(libclang-dev)
fi
if [ "$want" = pages ] || [ "$want" = lint ] || [ "$want" = download ]; then missing=(); fi
if [ "$want" = test ] || [ "$want" = lint ] || [ "$want" = download ]; then
    for program in curl unzip zstd; do command -v "$program" >/dev/null || missing+=("$program"); done
fi
if [ "$want" = test ] || [ "$want" = pages ] || [ "$want" = lint ]; then
    command -v node >/dev/null || missing+=(nodejs)
    command -v npm >/dev/null || missing+=(npm)
fi
if [ "$want" = test ] || [ "$want" = watch ]; then
    command -v promtool >/dev/null || missing+=(prometheus)
    command -v amtool >/dev/null || missing+=(prometheus-alertmanager)
fi
if [ "$want" = test ] || [ "$want" = package ]; then
    command -v dpkg-shlibdeps >/dev/null || missing+=(dpkg-dev)
    command -v help2man >/dev/null || missing+=(help2man)
    command -v python3 >/dev/null || missing+=(python3)
fi
if [ "$want" = test ] || [ "$want" = paper ]; then
    command -v pdftoppm >/dev/null || missing+=(poppler-utils)
fi
if [ "$want" = test ]; then
    command -v systemd-analyze >/dev/null || missing+=(systemd)
    command -v systemd-nspawn >/dev/null || missing+=(systemd-container)
    command -v mmdebstrap >/dev/null || missing+=(mmdebstrap debian-archive-keyring)
    command -v chromium >/dev/null || missing+=(chromium)
    command -v chromium-headless-shell >/dev/null || missing+=(chromium-headless-shell)
    command -v xz >/dev/null || missing+=(xz-utils)
    command -v haproxy >/dev/null || missing+=(haproxy)
    command -v dovecot >/dev/null || missing+=(dovecot-imapd)
    command -v heif-convert >/dev/null || missing+=(libheif-examples)
    command -v ip >/dev/null || missing+=(iproute2)
    ls /usr/lib/*/faketime/libfaketimeMT.so.1 >/dev/null 2>&1 || missing+=(faketime)
fi
if [ -n "$image" ]; then
    command -v buildah >/dev/null || missing+=(buildah)
    python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
fi
if [ "$want" = lint ]; then
    command -v git >/dev/null || missing+=(git)
    command -v shellcheck >/dev/null || missing+=(shellcheck)
    python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
fi
if [ "$want" = bench ]; then
    command -v etcd >/dev/null || missing+=(etcd-server)
    command -v valgrind >/dev/null || missing+=(valgrind)
fi
if [ "$want" = test ] || [ "$want" = cache ]; then
    PATH=$PATH:/usr/sbin command -v nginx >/dev/null || missing+=(nginx-light)
fi
if [ "$want" = cache ]; then command -v wrk >/dev/null || missing+=(wrk); fi
if [ "$want" = firefox ]; then command -v firefox-esr firefox >/dev/null || missing+=(firefox-esr); fi
[ ${#missing[@]} -gt 0 ] || exit 0

if ! command -v apt-get >/dev/null; then
    say "missing: ${missing[*]} (Debian's names). Install their equivalents and run this again:"
    say "  build-essential = a C++20 compiler; libclang-dev = libclang 14 or newer; prometheus = promtool 2.42 or newer; prometheus-alertmanager = amtool 0.25 or newer; nodejs = Node 18 or newer, for browser tests 20"
    exit 69
fi
as_root=()
if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
        say "run as root: apt-get install ${missing[*]}"
        exit 69
    fi
    as_root=(sudo)
fi
say "installing ${missing[*]}"
"${as_root[@]}" apt-get update -qq >&2
"${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >&2
