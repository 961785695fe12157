#!/usr/bin/env bash
# Installs the missing programs for building and testing Tally.
#
#   ops/dev/install.sh GROUP...     installs the tools of these groups
#   ops/dev/install.sh --has TOOL   ends with 0 if the tool is installed, and installs nothing
#
#   build      a C++ compiler, and libclang for RocksDB's bindings
#   paper      Poppler, which reads PDF files
#   watch      Prometheus and Alertmanager
#   browser    the tools of the browser tests
#   webkit     WebKit's driver and a virtual screen, for ./ops/test --only pages
#   first      the tools of ./ops/test without options
#   test       those, and the servers and tools that the other tiers need
#   ops        those, and the tools for the package, the container image and booted machines
#   package    the tools that build the Debian package
#   image      those that build the container images
#   release, try   those of `ops/release`
#   lint       the tools of ./ops/lint
#   download   curl, unzip and zstd, for prebuilt programs
#   bench, cache, firefox   the group `build`, with etcd and Valgrind, with nginx and wrk, or with Firefox
#
# On Debian and Ubuntu it installs packages. On other systems it prints their names. It never installs the Rust
# toolchain, and ops/dev/node.sh gets Node.js.
# If an optional tool cannot be installed, this script succeeds, and ./ops/test skips that tool's tests.
set -euo pipefail
cd "$(dirname "$0")/../.."
# Debian keeps servers there, and only root has these folders on the PATH.
PATH=$PATH:/usr/sbin:/sbin

say() { printf '%s\n' "$*" >&2; }

# The tools of each group. An optional one ends with a question mark.
declare -A groups=(
    [build]="c++ libclang"
    [paper]="Poppler"
    [watch]="Prometheus"
    [download]="curl unzip zstd"
    [package]="dpkg-shlibdeps help2man python3"
    [image]="buildah mmdebstrap"
    [release]="git python3 skopeo"
    [try]="Chromium ip script skopeo socat"
    [browser]="Poppler Chromium? chromium-headless-shell? nginx?"
    [lint]="curl unzip zstd git shellcheck venv"
    [bench]="c++ libclang etcd valgrind"
    [cache]="c++ libclang nginx wrk"
    [firefox]="c++ libclang Firefox"
    [webkit]="WebKit?"
)
groups[first]="${groups[build]} ${groups[download]} git python3 Poppler Chromium?
    chromium-headless-shell? ip? libheif?"
groups[test]="${groups[first]} venv xz shellcheck nginx? Dovecot? faketime? HAProxy? Prometheus? systemd?"
groups[ops]="${groups[test]} ${groups[package]} ${groups[image]} ${groups[try]} bindfs docker-registry lintian nft systemd-nspawn"

# Debian's packages of each tool whose name differs.
declare -A packages=(
    [c++]=build-essential [Chromium]=chromium [Dovecot]=dovecot-imapd [dpkg-shlibdeps]=dpkg-dev [etcd]=etcd-server
    [Firefox]=firefox-esr [HAProxy]=haproxy [ip]=iproute2 [libclang]=libclang-dev [nginx]=nginx-light
    [Poppler]=poppler-utils [script]=bsdutils [systemd-nspawn]=systemd-container [venv]=python3-venv [xz]=xz-utils
    [libheif]="libheif-examples libheif-plugin-libde265 libheif-plugin-x265"
    [mmdebstrap]="mmdebstrap debian-archive-keyring"
    [nft]=nftables
    [Prometheus]="prometheus prometheus-alertmanager"
    [WebKit]="webkit2gtk-driver xvfb"
)

has() {
    case $1 in
        Chromium) command -v "${CHROMIUM:-chromium}" ;;
        faketime) compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' ;;
        Firefox) command -v firefox-esr || command -v firefox ;;
        # libclang-cpp is another library, which bindgen cannot use.
        libclang) [ -n "${LIBCLANG_PATH:-}" ] || compgen -G '/usr/lib/llvm-*/lib/libclang.so*' ||
            compgen -G '/usr/lib/*/libclang-[0-9]*.so*' || compgen -G '/usr/lib*/libclang.so*' ;;
        # The tests also write photographs. Since 1.16 that needs a plugin.
        libheif) heif-enc --list-encoders | grep x265 ;;
        mdBook) ops/dev/prebuilt.sh mdbook ;;
        Poppler) command -v pdftoppm ;;
        Prometheus) command -v promtool && command -v amtool ;;
        systemd) command -v systemd-analyze ;;
        venv) python3 -c 'import ensurepip' ;;
        WebKit) command -v WebKitWebDriver && command -v Xvfb ;;
        *) command -v "${1,,}" ;;
    esac >/dev/null 2>&1
}

require_rust() {
    local needed found
    needed=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
    if ! command -v cargo >/dev/null; then
        say "cargo is missing: install Rust $needed or newer (https://rustup.rs), then run this again"
        exit 69
    fi
    found=$(rustc --version | awk '{print $2}')
    if ! printf '%s\n' "$needed" "$found" | sort --version-sort --check=quiet; then
        say "rustc $found is too old: Tally needs $needed or newer (\`rustup update stable\`)"
        exit 69
    fi
}

apt_get() {
    local sudo=()
    if [ "$(id -u)" -ne 0 ]; then sudo=(sudo); fi
    "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" >&2
}

# Prints the packages among the arguments that this system offers and has not installed.
installable() {
    LC_ALL=C apt-cache policy "$@" 2>/dev/null | awk '/^[^ ]/ { name = substr($1, 1, length($1) - 1) }
        $1 == "Installed:" { is_absent = $2 == "(none)" }
        $1 == "Candidate:" && $2 != "(none)" && is_absent { print name }'
}

if [ "${1:-}" = --has ]; then has "${2:?name a tool}" && exit 0 || exit 1; fi
require_rust
required=()
optional=()
for group in "${@:-build}"; do
    if [ -z "${groups[$group]:-}" ]; then
        sed -n '2,/^set -euo/s/^# \{0,1\}//p' ops/dev/install.sh >&2
        exit 64
    fi
    read -r -d '' -a tools <<<"${groups[$group]}" || true
    for word in "${tools[@]}"; do
        tool=${word%'?'}
        if has "$tool"; then continue; fi
        read -r -a names <<<"${packages[$tool]:-$tool}"
        if [ "$tool" = "$word" ]; then required+=("${names[@]}"); else optional+=("${names[@]}"); fi
    done
done
if ((${#required[@]} + ${#optional[@]} == 0)); then exit 0; fi

if ! command -v apt-get >/dev/null || { [ "$(id -u)" -ne 0 ] && ! command -v sudo >/dev/null; }; then
    if ((${#optional[@]} > 0)); then say "some tests are skipped without these packages of Debian: ${optional[*]}"; fi
    if ((${#required[@]} == 0)); then exit 0; fi
    say "as root, install these packages of Debian or their equivalents, and run this again: ${required[*]}"
    say "Tally needs a C++20 compiler, libclang 14 and promtool 2.42, or newer versions"
    exit 69
fi
# If the system is known to lack the missing tools, no run asks for a password again.
if ((${#required[@]} == 0)) && compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null &&
    [ -z "$(installable "${optional[@]}")" ]; then
    exit 0
fi
# One unreachable source of other software must not stop the installation.
apt_get update || say "the lists of packages may be out of date"
if ((${#required[@]} > 0)); then
    say "installing ${required[*]}"
    apt_get install -y --no-install-recommends "${required[@]}"
fi
if ((${#optional[@]} > 0)); then mapfile -t optional < <(installable "${optional[@]}"); fi
if ((${#optional[@]} > 0)); then
    say "installing ${optional[*]}"
    apt_get install -y --no-install-recommends "${optional[@]}" ||
        say "the installation failed; the tests that need a missing tool are skipped"
fi
