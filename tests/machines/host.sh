#!/bin/bash
# Runs the machines of one test, as the first process of its own namespaces. It reads orders: `boot NAME`, `wipe NAME`
# for a machine that has ended, and `delay NAME` for one that runs. Its input ends when the test has ended or was killed.
# It then ends all machines and removes all their files.
#
#   host.sh ROOT FOLDER   the shared root file system, and the folder for the changes of each machine
root=$1 folder=$2
groups=()
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
    if [ -e "$hierarchy/cgroup.procs" ]; then groups+=("$hierarchy/${folder##*/}"); fi
done

declare -A lives

# Sets a machine's name and address, and those of its neighbours. The `report` names are those on the cards.
identify() {
    local name=$1 etc=$2 address
    mkdir -p "$etc/systemd/network"
    cat >"$etc/hosts" <<END
127.0.0.1 localhost
10.32.0.11 n1.example n1 report.example
10.32.0.12 n2.example n2 report2.example
10.32.0.13 n3.example n3
10.32.0.14 n4.example n4
10.32.0.15 desk.example desk
10.32.0.16 outside.example outside acme.example ntfy.sh
10.32.0.17 cache.example cache
10.32.0.18 n5.example n5
10.32.0.11 results.example
10.32.0.12 results.example
10.32.0.13 results.example
END
    address=$(awk -v name="$name" '$3 == name { print $1 }' "$etc/hosts")
    printf '[Match]\nName=host0\n[Network]\nAddress=%s/24\nIPv6AcceptRA=no\n' "$address" >"$etc/systemd/network/10-host0.network"
    printf '%s\n' "$name" >"$etc/hostname"
}

boot() {
    local name=$1 machine=$folder/$1 group status
    if [ ! -d "$machine" ]; then
        mkdir -p "$machine"/{changes,work,root}
        identify "$name" "$machine/changes/etc"
    fi
    if ! mountpoint -q "$machine/root"; then
        mount -t overlay -o "lowerdir=$root,upperdir=$machine/changes,workdir=$machine/work" overlay "$machine/root" || return
    fi
    for group in "${groups[@]}"; do
        mkdir -p "$group/$name" && echo "$BASHPID" >"$group/$name/cgroup.procs"
    done
    while
        SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --quiet --directory="$machine/root" --machine="$name" --boot \
            --register=no --keep-unit --network-bridge=machines --resolv-conf=off --timezone=off --link-journal=no </dev/null
        status=$?
        # Exit code 133 means that the machine rebooted.
        [ "$status" = 133 ]
    do :; done
    echo "$name has ended with $status"
}

# Leads a machine's packets through delay.py, because not every kernel has netem.
delay() {
    local name=$1
    ip link add "via-$name" type bridge
    ip tuntap add mode tap name "near-$name"
    ip tuntap add mode tap name "far-$name"
    python3 -B "$(dirname "$0")/delay.py" 10 "near-$name" "far-$name" &
    ip link set "near-$name" master "via-$name" up
    ip link set "far-$name" master machines up
    ip link set "vb-$name" master "via-$name"
    ip link set "via-$name" up
}

# systemd-nspawn stores files of each machine in /run, identified only by the machine's name.
mount -t tmpfs tmpfs /run
ip link set lo up
ip link add machines type bridge
ip address add 10.32.0.1/24 dev machines
ip link set machines up
while read -r order name; do
    if [ "$order" = delay ]; then
        delay "$name"
        continue
    fi
    # An earlier machine with this name must have ended.
    if [ -n "${lives[$name]:-}" ]; then wait "${lives[$name]}"; fi
    case $order in
        boot) boot "$name" >>"$folder/$name.log" 2>&1 & lives[$name]=$! ;;
        wipe) umount "$folder/$name/root" && rm -rf "${folder:?}/$name" ;;
    esac
done

kill -KILL -1
for group in "${groups[@]}"; do
    # A control group can be removed only when its last process has ended.
    for _ in {1..100}; do
        find "$group" -depth -type d -exec rmdir {} + 2>/dev/null
        if [ -d "$group" ]; then sleep 0.05; else break; fi
    done
done
umount "$folder"/*/root
rm -rf --one-file-system "$folder"
