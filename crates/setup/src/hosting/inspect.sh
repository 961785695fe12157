#!/bin/bash
# Runs on a machine, as root, and changes nothing. It prints the machine's facts as TOML between two marks, and listens
# on the ports that Tally needs. It then answers each line "ADDRESS PORT" with the microseconds that a connection
# takes, or with the reason why there is none. It ends with its input.
#
# Its arguments are the version and the dependencies of Tally's package, and then the addresses of all machines.
set -u
shopt -s nullglob
export LC_ALL=C

# Prints the lines of its input as a TOML list.
list() { printf '%s = [%s]\n' "$1" "$(tr -cd ' !#-[]-~\n' | sed 's/.*/"&",/' | tr -d '\n')"; }

# Prints why apt cannot install these packages. A new machine has no lists or old ones, so it gets others for a moment.
unmet() {
    local lists
    if apt-get satisfy --simulate "$1" >/dev/null 2>&1; then return; fi
    lists=$(mktemp --directory)
    local apt=(apt-get --option "Dir::State::lists=$lists" --option Dir::Cache::pkgcache= --option Dir::Cache::srcpkgcache=)
    timeout 120 "${apt[@]}" update >/dev/null 2>&1
    "${apt[@]}" satisfy --simulate "$1" 2>&1 | sed -n 's/.*Depends: //p'
    rm -rf "$lists"
}

# prepare-machine continues after setup was stopped. Wait for it, because it takes the ports that this script tries.
if [ -e /run/tally-prepare.lock ]; then flock --timeout 900 /run/tally-prepare.lock true; fi

# Behind Tally's firewall, the other ports are the node's. Once Tally serves port 80, there is none to try.
if [ -e /etc/tally/firewall.nft ]; then has_firewall=true ports=(80); else has_firewall=false ports=(80 443 7101 7102); fi
if grep --quiet --no-messages prepare-machine /etc/nginx/sites-enabled/default; then ports=(); fi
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
version=$(dpkg-query --show --showformat '${db:Status-Status} ${Version}' tally 2>/dev/null | sed -n 's/^installed //p')
echo '# facts'
if [ "$version" != "$1" ]; then unmet "$2" </dev/null; fi | list unmet_dependencies
apt-get --simulate dist-upgrade </dev/null 2>/dev/null | awk '/^Inst .*-security/ { print $2 }' | list security_updates
for peer in "${@:3}"; do ip route get "$peer" 2>/dev/null; done | sed -n '/^local/!s/.* src \([^ ]*\).*/\1/p' | list sources
xargs --no-run-if-empty --max-args 1 2>/dev/null </etc/tally/election | list election
cat <<END
system = "$ID"
release = "${VERSION_ID:-}"
processor = "$(dpkg --print-architecture)"
cores = $(nproc)
memory_mib = $(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo)
free_mib = $(df --block-size=1M --output=avail /var/lib | tail --lines 1)
version = "$version"
has_firewall = $has_firewall
has_ufw = $(if ufw status 2>/dev/null | grep --quiet '^Status: active'; then echo true; else echo false; fi)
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
    answer=$(timeout 3 bash -c "$connect" "$address" "$port" </dev/null 2>&1)
    answer=${answer##*: }
    echo "${answer:-no answer}"
done
