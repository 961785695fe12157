#!/bin/bash
# Runs on a machine, as root. It receives files, each after a line "SIZE NAME". It then installs the package if that is
# among them, and runs prepare-machine. This work goes on if the connection breaks, and a later run waits for it.
set -euo pipefail
folder=$(mktemp --directory /var/tmp/tally-XXXXXX)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
umask 077
while read -r size name && [ "$size" != end ]; do
    mkdir -p "$(dirname "$name")"
    head --bytes "$size" >"$name"
done
[ "$size" = end ]
umask 022

install_package() {
    export DEBIAN_FRONTEND=noninteractive
    local apt=(apt-get --quiet --yes --option DPkg::Lock::Timeout=300)
    # A power cut may have interrupted an earlier installation.
    dpkg --configure --pending || true
    "${apt[@]}" update || true
    "${apt[@]}" install --allow-downgrades ./tally.deb
}

log=/var/log/tally-prepare.log
exec 9>/run/tally-prepare.lock
flock 9
if ! { { [ ! -e tally.deb ] || install_package; } && /usr/share/tally/prepare-machine .; } </dev/null >"$log" 2>&1 9>&-; then
    tail --lines 12 "$log" >&2
    exit 1
fi
