#!/usr/bin/env bash
# Hosts with sshd, and a laptop behind NAT that reaches only their SSH ports. Each is a network
# namespace, and so is their router, so no packet leaves this machine. Needs root.
# Usage: ssh-hosts.sh DIRECTORY ACTION ARGUMENT...
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
lab=$1
net=cusinart-$(cat "$lab/owner" 2>/dev/null || echo "$PPID")

on() { ip netns exec "$net-$1" "${@:2}"; }

space() {
  ip netns add "$net-$1"
  on "$1" ip link set lo up
}

create() {
  mkdir -p "$lab/bin" "$lab/laptop"
  echo "$PPID" >"$lab/owner"
  ssh-keygen -q -t ed25519 -N '' -f "$lab/user-key"
  ssh-keygen -q -t ed25519 -N '' -f "$lab/host-key"
  echo "* $(cat "$lab/host-key.pub")" >"$lab/known_hosts"
  printf '%s\n' "IdentityFile $lab/user-key" 'IdentitiesOnly yes' 'IdentityAgent none' \
    "UserKnownHostsFile $lab/known_hosts" 'UpdateHostKeys no' >"$lab/ssh_config"
  printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$lab/ssh_config" >"$lab/bin/ssh"
  chmod +x "$lab/bin/ssh"

  space router
  space laptop
  on router ip link add lan type bridge
  on router ip address add 198.18.0.1/24 dev lan
  on router ip link set lan up
  on router ip link add wifi type veth peer name eth0 netns "$net-laptop"
  on router ip address add 198.19.0.1/24 dev wifi
  on router ip link set wifi up
  on laptop ip address add 198.19.0.2/24 dev eth0
  on laptop ip link set eth0 up
  on laptop ip route add 198.18.0.0/24 via 198.19.0.1
  on router sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
  on router nft -f - <<END
table ip router {
  chain outage { type filter hook forward priority -1; }
  chain forward { type filter hook forward priority 0; iifname wifi tcp dport != 22 drop; }
  chain source { type nat hook postrouting priority 100; ip saddr 198.19.0.0/24 masquerade; }
}
END
}

# Each sshd has mounts of its own, which its sessions inherit.
add_host() { # NAME NUMBER
  local home=$lab/$1 address=198.18.0.$2
  mkdir "$home"
  printf 'Host %s\n  HostName %s\n' "$1" "$address" >>"$lab/ssh_config"
  space "$1"
  on router ip link add "$1-port" type veth peer name eth0 netns "$net-$1"
  on router ip link set "$1-port" master lan up
  on "$1" ip address add "$address/24" dev eth0
  on "$1" ip link set eth0 up
  cat >"$lab/$1.sshd_config" <<END
ListenAddress $address
HostKey $lab/host-key
AuthorizedKeysFile $lab/user-key.pub
PidFile $lab/$1.pid
PasswordAuthentication no
StrictModes no
UsePAM no
SetEnv HOME=$home JAVA_HOME=$JAVA_HOME "JAVA_TOOL_OPTIONS=${HOST_JAVA_OPTIONS--Xshare:auto -XX:TieredStopAtLevel=1}"
END
  boot "$1"
}

boot() { # HOST
  on router ip link set "$1-port" master lan
  rm -f "$lab/$1.pid"
  # shellcheck disable=SC2016
  on "$1" sh -c 'mount -t tmpfs run /run && mkdir -m 755 /run/sshd && exec "$@"' sh \
    "$(command -v sshd)" -f "$lab/$1.sshd_config" -E "$lab/$1.sshd.log"
  until [[ -s $lab/$1.pid ]]; do sleep 0.1; done
  [[ ! -e $lab/$1.bare ]] || hide_java "$1"
}

# Gives a host the home of another one.
share_home() { # HOST OWNER
  power_off "$1"
  sed -i "s|HOME=$lab/$1 |HOME=$lab/$2 |" "$lab/$1.sshd_config"
  boot "$1"
}

# The option takes precedence over earlier ones.
set_sshd_option() { # HOST OPTION
  power_off "$1"
  sed -i "1i $2" "$lab/$1.sshd_config"
  boot "$1"
}

count_logins() { grep -c '^Accepted' "$lab/$1.sshd.log"; } # HOST

inside() { nsenter -t "$(cat "$lab/$1.pid")" -m -n "${@:2}"; } # HOST COMMAND...

hide_java() {
  local each
  touch "$lab/$1.bare"
  for each in "$JAVA_HOME" /usr/lib/jvm /usr/java /opt/java /opt/jdk*; do
    inside "$1" test ! -d "$each" || inside "$1" mount -t tmpfs none "$each"
  done
}

# The disk has enough bytes to pass the check, but too few inodes for an installation.
shrink_disk() { inside "$1" mount -t tmpfs -o size=1g,nr_inodes=24 none "$lab/$1"; }
restore_disk() { inside "$1" umount "$lab/$1"; }

block_port() { # HOST PORT
  on "$1" nft "add table ip wall; add chain ip wall input { type filter hook input priority 0; };
    add rule ip wall input iifname eth0 tcp dport $2 drop"
}
allow_only_ports() { block_port "$1" "!= { $2 } tcp flags == syn"; } # HOST PORT,...
open_ports() { on "$1" nft delete table ip wall; }

disconnect_laptop() { on router nft 'add rule ip router outage iifname wifi drop; add rule ip router outage oifname wifi drop'; }
connect_laptop() { on router nft flush chain ip router outage; }

kill_processes() { ip netns pids "$1" | xargs -r kill -9 2>/dev/null || true; }

power_off() {
  on router ip link set "$1-port" nomaster
  while [[ -n $(ip netns pids "$net-$1") ]]; do kill_processes "$net-$1"; done
}

laptop() { # COMMAND...
  exec ip netns exec "$net-laptop" env PATH="$lab/bin:$PATH" XDG_CONFIG_HOME="$lab/laptop" \
    XDG_STATE_HOME="$lab/laptop" \
    CUSINART_OPTS="${LAPTOP_JAVA_OPTIONS--Xshare:auto -XX:TieredStopAtLevel=1}" "$@"
}

laptop_processes() { ip netns pids "$net-laptop" | xargs -r ps -o comm= -p || true; }

destroy() {
  local each
  for each in $(ip netns list | awk -v prefix="$net-" 'index($1, prefix) == 1 { print $1 }'); do
    while [[ -n $(ip netns pids "$each") ]]; do kill_processes "$each"; done
    ip netns delete "$each"
  done
}

"${@:2}"
