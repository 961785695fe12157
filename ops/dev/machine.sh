#!/usr/bin/env bash
# Makes the root file system of the Debian 12 machines on which tests install the package, once per version of this file,
# and prints its path. The machines have no internet: what they may install later is downloaded now.
set -euo pipefail

packages=(systemd systemd-sysv dbus udev iproute2 iputils-ping procps curl ca-certificates adduser libstdc++6
    openssh-server openssh-client sudo)
# For `apt-get install` on the machines.
downloads=(prometheus prometheus-alertmanager haproxy chrony nftables poppler-utils certbot pebble nginx-light ufw)

# Runs on the machine. Root's key opens every other machine as the user admin. As in cloud images, root cannot log in.
administrator='
    mkdir -p -m 700 ~root/.ssh
    cd ~root/.ssh
    ssh-keygen -q -t ed25519 -N "" -C tests -f id_ed25519
    printf "* %s\n" "$(cut -d " " -f 1-2 /etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts
    useradd --create-home --shell /bin/bash admin
    install -D -m 644 id_ed25519.pub ~admin/.ssh/authorized_keys
    echo "admin ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/admin
    echo "PermitRootLogin no" >/etc/ssh/sshd_config.d/root.conf'
export administrator

say() { printf '%s\n' "$*" >&2; }

cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}
root=$cache/machine-$(sha256sum "$0" | cut -c 1-12)
mkdir -p "$cache"
exec 9>"$root.lock"
flock 9
if [ ! -d "$root" ]; then
    command -v mmdebstrap >/dev/null || { say "mmdebstrap is missing: run ops/dev/install.sh ops"; exit 69; }
    say "Making the machines' root file system, once: 1 to 3 minutes."
    rm -rf "$root.made"
    # `apt-get update` gives up at once and keeps its lists, and only packages that were downloaded are installed.
    mmdebstrap --quiet --mode=root --variant=minbase --include="$(IFS=, && echo "${packages[*]}")" --skip=cleanup/apt \
        --customize-hook='chroot "$1" apt-get clean' \
        --customize-hook='printf "%s\n" "Acquire::Retries 0;" "APT::Install-Recommends 0;" >"$1/etc/apt/apt.conf.d/99tests"' \
        --customize-hook="chroot \"\$1\" apt-get install --yes -qq --download-only ${downloads[*]}" \
        --customize-hook='mkdir -p "$1/var/log/journal"' \
        --customize-hook='chroot "$1" sh -ec "$administrator"' \
        --customize-hook='systemctl --quiet --root="$1" enable systemd-networkd' \
        bookworm "$root.made" >&2
    # The machines ask no name server of this one's.
    rm -f "$root.made/etc/resolv.conf"
    mv "$root.made" "$root"
fi
printf '%s\n' "$root"
