#!/bin/sh
# The proof `machines`. It builds the Dockerfile, and runs compose.yaml and the systemd units in an emulated Debian
# machine that has no network. See test/README.md for what it needs.
set -eu
node='' compose='' parts='units image'
while [ $# -gt 1 ]; do
  case $1 in
    --node) node=$2 ;;
    --compose) compose=$2 ;;
    --only) parts=$2 ;;
  esac
  shift 2
done
if [ ! -x "$node/bin/node" ] || [ ! -x "$compose" ]; then
  echo "skipped: this proof needs --node with the directory of a Node.js 26, and --compose with a static docker-compose 2" >&2
  exit 2
fi
work=$PWD/.coterie/machines
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
mkdir -p "$work"

build() { buildah --root "$work/images" --runroot "$work/run" --storage-driver vfs "$@"; }
debian() { mmdebstrap --quiet --variant=minbase --dpkgopt='path-exclude=/usr/share/doc/*' --include="$2" bookworm "$1" "$mirror"; }

# A stand-in for node:26-bookworm-slim, so that no registry of images is needed. Like that image, it is a minimal Debian
# with Node in /usr/local and a user 1000. It trusts the authorities of this machine, in case npm is behind a mirror.
make_base() {
  echo "making a stand-in for the base image"
  rm -rf "$work/base"
  debian "$work/base" ca-certificates
  cp -a "$node/." "$work/base/usr/local"
  cp -L /etc/ssl/certs/ca-certificates.crt "$work/base/etc/ssl/trusted.crt"
  chroot "$work/base" useradd --uid 1000 --create-home node
  container=$(build from scratch)
  build add --quiet "$container" "$work/base" /
  build config --env PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin --env NODE_EXTRA_CA_CERTS=/etc/ssl/trusted.crt "$container"
  build commit --quiet --rm "$container" base >/dev/null
}

make_image() {
  echo "building the Dockerfile"
  build build --format docker --isolation chroot --tag coterie --build-arg NODE_IMAGE=localhost/base \
    --build-arg npm_config_registry="$(npm config get registry)" . >"$work/build.log" 2>&1 || { tail -n 40 "$work/build.log"; exit 1; }
}

make_guest() {
  echo "making the guest"
  rm -rf "$work/guest"
  debian "$work/guest" systemd-sysv,udev,dbus,linux-image-cloud-amd64,iproute2,iptables,curl,docker.io,apparmor
  cp -a "$node/." "$work/guest/usr/local"
  install -D "$compose" "$work/guest/usr/local/bin/docker-compose"
  echo '127.0.0.1 localhost' >"$work/guest/etc/hosts"
  : >"$work/guest/etc/resolv.conf"
  systemctl --quiet --root="$work/guest" disable docker.service containerd.service
  systemctl --quiet --root="$work/guest" mask serial-getty@ttyS0.service getty@tty1.service systemd-udev-trigger.service
  touch "$work/guest.done"
}

# The guest gets the image, and the same installation for its units.
fill_guest() {
  home=$work/guest/root
  rm -rf "$home/image.tar" "$home/systemd" "$work/guest/opt/coterie"
  build push --quiet coterie "docker-archive:$home/image.tar:$(sed -n 's/^ *image: //p' compose.yaml)"
  container=$(build from coterie)
  cp -a "$(build mount "$container")/opt/coterie" "$work/guest/opt"
  build rm "$container" >/dev/null
  ln -sf /opt/coterie/bin/coterie "$work/guest/usr/local/bin"
  cp -r packaging/systemd compose.yaml test/proof/machines/in-guest.sh "$home"
  cat >"$work/guest/etc/systemd/system/proof.service" <<END
[Unit]
SuccessAction=poweroff
FailureAction=poweroff
[Service]
WorkingDirectory=/root
Environment=HOME=/root
ExecStart=sh -c 'sh in-guest.sh $parts >/dev/ttyS0 2>&1'
[Install]
WantedBy=multi-user.target
END
  systemctl --quiet --root="$work/guest" enable proof
  mkfs.ext4 -q -F -d "$work/guest" "$work/disk" 8G >/dev/null
}

build inspect base >/dev/null 2>&1 || make_base
make_image
[ -e "$work/guest.done" ] || make_guest
fill_guest

# With -icount, the guest's time passes by its instructions, so timeouts do not notice the emulation. With fixed addresses,
# QEMU translates a program once.
echo "booting the guest"
qemu-system-x86_64 -nodefaults -display none -nic none -no-reboot -cpu Nehalem -m 3072 -icount shift=0,sleep=off -serial stdio \
  -kernel "$work/guest/vmlinuz" -initrd "$work/guest/initrd.img" -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" \
  -append 'root=/dev/vda rw console=ttyS0 quiet norandmaps mitigations=off cryptomgr.notests' </dev/null | tee "$work/output"
grep -q '^all checks have passed' "$work/output"
