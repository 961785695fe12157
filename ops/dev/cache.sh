#!/usr/bin/env bash
# Runs ops/nginx/nginx.conf in front of three nodes on this machine, until it gets SIGTERM or Ctrl-C. It changes only
# addresses and paths.
#
#   ops/dev/cache.sh ELECTION PORT FOLDER
#
# ELECTION is the folder with tally.env, such as the one that `./ops/demo --keep` prints. Readers use
# https://127.0.0.1:PORT, with the first node's certificate. FOLDER gets the cache and the logs.
set -euo pipefail
if (($# != 3)); then
    sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0" >&2
    exit 64
fi
mkdir -p "$3"
election=$(realpath "$1") port=$2 folder=$(realpath "$3")
# shellcheck source=/dev/null
. "$election/tally.env"
IFS=, read -r -a nodes <<<"${TALLY_NODES:?}"
temporary=
for kind in client_body proxy fastcgi uwsgi scgi; do temporary+="${kind}_temp_path $folder/$kind; "; done

sed -e "s,^user www-data;,user $(id -un) $(id -gn);," \
    -e "s,/run/\|/var/log/nginx/\|/var/lib/nginx/,$folder/," \
    -e "s,^http {,& $temporary," \
    -e "s,192.0.2.1:443,${nodes[0]},; s,192.0.2.2:443,${nodes[1]},; s,192.0.2.3:443,${nodes[2]}," \
    -e "s,/etc/ssl/certs/ca-certificates.crt,${TALLY_CA:?}," \
    -e "s,proxy_ssl_name n[123].example,proxy_ssl_name localhost," \
    -e "s,https://n1.example,https://${nodes[0]},; s,https://n2.example,https://${nodes[1]},; s,https://n3.example,https://${nodes[2]}," \
    -e "s,/etc/letsencrypt/.*/fullchain.pem,$election/nodes/n1/api.crt,; s,/etc/letsencrypt/.*/privkey.pem,$election/nodes/n1/api.key," \
    -e "s,listen 443,listen 127.0.0.1:$port,; s,listen 80,listen unix:$folder/80.sock," \
    "$(dirname "$0")/../nginx/nginx.conf" >"$folder/nginx.conf"
PATH=$PATH:/usr/sbin exec nginx -c "$folder/nginx.conf" -e "$folder/error.log" -g 'daemon off;'
