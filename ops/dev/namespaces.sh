#!/usr/bin/env bash
# Runs a command as root of new network and mount namespaces, in which tests can build their own networks. A user
# without root gets a user namespace too. The command reaches nothing outside, and leaves no device behind.
#
#   ops/dev/namespaces.sh COMMAND...
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

fail() {
    printf '%s\n' "$1" >&2
    exit 77
}

unshare=(unshare --net --mount)
if [ "$(id -u)" -ne 0 ]; then unshare+=(--user --map-root-user); fi
command -v ip >/dev/null || fail "\`ip\` is missing: install iproute2"
[ -w /dev/net/tun ] || fail "this user cannot write to /dev/net/tun; on most systems its mode is 666"
"${unshare[@]}" ip link set lo up || fail "this system forbids new namespaces; docs/testing.md says how to allow them"
# `ip netns` keeps its names in /run.
exec "${unshare[@]}" sh -c 'mount -t tmpfs tmpfs /run && ip link set lo up && exec "$@"' sh "$@"
