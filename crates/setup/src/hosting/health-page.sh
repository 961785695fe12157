# shellcheck shell=sh
# Opens the health page and Prometheus of the first watcher that works, and turns to the other one if it fails.
trap 'exit 0' INT TERM
echo "Open http://127.0.0.1:7310/ in a browser. Ctrl-C ends the connection."
while true; do
    # shellcheck disable=SC2154 # Setup writes both variables above.
    for watcher in $watchers; do
        echo "connecting to $watcher"
        ssh -n -o ConnectTimeout=5 -o ServerAliveInterval=3 -L 7310:127.0.0.1:7310 -L 9090:127.0.0.1:9090 \
            "$ssh_user@$watcher" 'while systemctl is-active tally-canary; do sleep 2; done' >/dev/null
        sleep 1
    done
done
