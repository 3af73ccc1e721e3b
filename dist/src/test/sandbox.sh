#!/usr/bin/env bash
# A Debian system in which images are built and run, and in which systemd boots. It has its own
# mounts, processes, control group and network, which has no route to the outside. Needs root.
# Usage: sandbox.sh ACTION ARGUMENT..., in the directory that the sandbox sees as /work.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
umask 022
namespaces=(--mount --net --pid --uts --ipc --cgroup)

# The following actions run outside the sandbox.

new_cgroup() {
  local hierarchy
  hierarchy=$(findmnt -n -f -t cgroup2 -o TARGET) &&
    mktemp -d -p "$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)" cusinart-XXXXXX
}

overlay() { # LOWER FOLDER
  mkdir -p "$2"/{upper,work,root} &&
    mount -t overlay none -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" "$2/root"
}

# Prints what this machine lacks for a sandbox, if anything.
check() { # DEBIAN
  if ((EUID != 0)); then
    echo "needs root"
  elif ! unshare "${namespaces[@]}" --fork --mount-proc true; then
    echo "needs the right to create namespaces"
  elif ! rmdir "$(new_cgroup)"; then
    echo "needs a writable cgroup2 file system"
  elif [[ ! -d $1/tools ]]; then
    echo "needs the systems that .ci/build-debian creates"
  elif ! unshare --mount bash "$0" overlay "$1/tools" layers; then
    echo "needs a temporary directory that supports overlayfs"
  elif ! unshare --net sh -c 'ip link add type bridge && ip link add type veth'; then
    echo "needs ip, bridges and veth devices"
  fi
} 2>/dev/null

clean_up() {
  local group deadline=$((SECONDS + 60))
  group=$(<cgroup)
  # The commands that have entered the sandbox end shortly after it.
  while grep -q 'populated 1' "$group/cgroup.events" && ((SECONDS < deadline)); do sleep 0.1; done
  rm -rf layers
  find "$group" -depth -type d -delete
}

# Keeps the sandbox until the standard input ends, so that it cannot outlive a killed test.
open() { # DEBIAN INSTALLATION
  new_cgroup >cgroup
  trap clean_up EXIT
  (
    echo $BASHPID >"$(<cgroup)/cgroup.procs"
    exec unshare "${namespaces[@]}" --fork --kill-child bash "$0" init "$@"
  )
}

bind() { # FOLDER TARGET ro|rw
  mkdir -p "layers/root$2"
  mount -o "bind,$3" "$1" "layers/root$2"
}

# Process 1 of the sandbox. When it ends, the kernel kills the others.
init() { # DEBIAN INSTALLATION
  local pid
  read -r pid _ </proc/self/stat
  echo "$pid" >sandbox.pid
  overlay "$1/tools" layers
  mkdir layers/containers
  bind layers/containers /var/lib/containers rw
  bind . /work rw
  bind "$1" /mnt/debian ro
  bind "$JAVA_HOME" /mnt/jdk ro
  install "$0" layers/root/usr/bin/sandbox
  cp -a "$2" layers/root/opt/cusinart
  cd layers/root
  chmod -R u+w opt/cusinart
  mount -t proc none proc
  mount -t sysfs none sys
  mount -t cgroup2 none sys/fs/cgroup
  mount -t tmpfs none run
  mount -t devpts -o newinstance none dev/pts
  pivot_root . media
  hash -r
  umount -l /media
  hostname localhost
  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 up type bridge
  ip address add 198.18.0.1/24 dev pods
  echo "the sandbox is open"
  cat
}

enter() { # COMMAND...
  echo $$ >"$(<cgroup)/cgroup.procs"
  exec nsenter -t "$(<sandbox.pid)" "${namespaces[@]}" /usr/bin/env -i -C /work HOME=/root LANG=C.UTF-8 \
    PATH=/opt/cusinart/bin:/usr/sbin:/usr/bin CUSINART_TRAINING=off STORAGE_DRIVER=overlay "$@"
}

# The following actions run inside the sandbox.

create_base_image() {
  local container
  container=$(buildah from scratch)
  cp -a /mnt/debian/base/. "$(buildah mount "$container")"
  buildah config --env JAVA_HOME=/opt/java/openjdk --env LANG=C.UTF-8 \
    --env PATH=/opt/java/openjdk/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit -q --rm "$container" localhost/eclipse-temurin:25-jre
}

# Leaves the image's files in /srv/NAME, and its configuration in NAME.json.
build_image() { # NAME CONTEXT
  buildah build --pull-never --layers --isolation chroot -t "$1" "$2"
  buildah inspect --type image "$1" >"$1.json"
  ln -s "$(buildah mount "$(buildah from --pull-never "$1")")" "/srv/$1"
}

add_network() { # POD ADDRESS
  ip netns add "$1"
  ip link add "$1" up master pods type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

# Runs a command as process 1 on a read-only root, and ends with its status.
run_container() { # POD IMAGE [--bind|--ro-bind FOLDER TARGET]... COMMAND...
  local pod=$1 root=/srv/$2 mounts=() target
  shift 2
  while [[ $1 == --*bind ]]; do
    target=$(chroot "$root" realpath -m "$3")
    mkdir -p "$root$target"
    mounts+=("$1" "$2" "$target")
    shift 3
  done
  touch "$root/etc/hosts"
  echo $$ >"$pod.pid"
  exec ip netns exec "$pod" bwrap --unshare-pid --as-pid-1 --unshare-uts --hostname "$pod" --unshare-ipc \
    --ro-bind "$root" / --proc /proc --dev /dev --ro-bind /sys /sys --ro-bind hosts /etc/hosts "${mounts[@]}" "$@"
}

# Boots systemd in a container that shares the sandbox's loopback.
boot() { # NAME
  local folder=/var/lib/containers/$1
  overlay /mnt/debian/tools "$folder"
  cp -a /opt/cusinart "$folder/root/opt"
  echo "$1" >"$folder/root/etc/hostname"
  mkdir "/sys/fs/cgroup/$1"
  echo $$ | tee "$1.pid" >"/sys/fs/cgroup/$1/cgroup.procs"
  exec systemd-nspawn -D "$folder/root" --register=no --keep-unit --link-journal=no --resolv-conf=off \
    --bind-ro=/mnt/jdk --bind-ro=/work --console=read-only --boot
}

first_process() { pgrep -P "$(<"$1.pid")"; } # CONTAINER

in_container() { # CONTAINER COMMAND...
  exec nsenter -t "$(first_process "$1")" --mount --net --pid --uts --ipc "${@:2}"
}

terminate() { kill "$(first_process "$1")"; } # CONTAINER

"$@"
