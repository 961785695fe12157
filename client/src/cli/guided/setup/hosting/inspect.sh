#!/bin/bash
# Runs on a machine, as root, and changes nothing. It prints the machine's facts as TOML between two marks, and listens
# on the ports that Tally needs. It then answers each line "ADDRESS PORT" with the microseconds that a connection
# takes, or with "closed". It ends with its input.
set -u
shopt -s nullglob
export LC_ALL=C

# Prints the lines of its input as a TOML list.
list() { printf '%s = [%s]\n' "$1" "$(tr -cd 'A-Za-z0-9+/=:.\n-' | sed 's/.*/"&",/' | tr -d '\n')"; }

# Behind Tally's firewall, the other ports are the node's.
if [ -e /etc/tally/firewall.nft ]; then has_firewall=true ports=(80); else has_firewall=false ports=(80 443 7101 7102); fi
busy=()
trap 'jobs -p | xargs --no-run-if-empty kill; wait' EXIT
for port in "${ports[@]}"; do
    if [ -n "$(ss --no-header --listening --tcp "sport = :$port")" ]; then
        busy+=("$port")
    else
        timeout 600 systemd-socket-activate --listen "0.0.0.0:$port" --accept true </dev/null >/dev/null 2>&1 &
    fi
done
for port in "${ports[@]}"; do
    for _ in {1..50}; do
        if [ -n "$(ss --no-header --listening --tcp "sport = :$port")" ]; then break; else sleep 0.1; fi
    done
done

# shellcheck source=/dev/null
. /etc/os-release
nodes=(/etc/tally/*/node.toml)
cat <<END
# facts
system = "$ID"
release = "${VERSION_ID:-}"
processor = "$(dpkg --print-architecture)"
cores = $(nproc)
memory_mib = $(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo)
free_mib = $(df --block-size=1M --output=avail /var/lib | tail --lines 1)
version = "$(dpkg-query --show --showformat '${db:Status-Status} ${Version}' tally 2>/dev/null | sed -n 's/^installed //p')"
has_firewall = $has_firewall
busy_ports = [$(IFS=, && echo "${busy[*]}")]
time = $(date +%s)
END
ip -6 -oneline address show scope global | awk '{ sub("/.*", "", $4); print $4 }' | list ipv6_addresses
for settings in "${nodes[@]}"; do basename "${settings%/*}"; done | list installed_nodes
for unit in /etc/systemd/system/*.wants/tally-node@*; do basename "${unit##*@}" .service; done | list enabled_nodes
sed -n 's/^fingerprint = "\(.*\)"/\1/p' "${nodes[@]}" /dev/null | list fingerprints
echo '# end'

# shellcheck disable=SC2016 # The inner shell reads the clock.
connect='began=${EPOCHREALTIME/./}; : <>"/dev/tcp/$0/$1" && echo $((${EPOCHREALTIME/./} - began))'
while read -r address port; do
    timeout 3 bash -c "$connect" "$address" "$port" </dev/null 2>/dev/null || echo closed
done
