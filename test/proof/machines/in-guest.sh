#!/bin/sh
# What the proof `machines` checks, as root in its guest. The arguments name the parts: units, image.
set -u
failed=0

# check SENTENCE COMMAND: the command must succeed.
check() {
  if said=$(eval "$2" 2>&1); then echo "ok: $1"; else
    failed=1
    printf 'FAILED: %s\n%s\n' "$1" "$said"
  fi
}

# Repeats a command for up to a minute.
soon() {
  for _ in $(seq 20); do eval "$1" && return; sleep 3; done
  return 1
}

# The first node has the shipped unit and settings. Two copies of them stand for the other machines.
install_nodes() {
  useradd --system coterie
  coterie certs ca --cluster-name shop && coterie certs node n1 n2 n3 && coterie certs client admin --admin && coterie certs client backup
  install -D --mode 644 --target-directory /etc/coterie certs/*.crt
  install --owner coterie --mode 600 certs/n?.key certs/backup.key /etc/coterie
  install --mode 644 systemd/node.yaml /etc/coterie
  install --mode 644 systemd/*.service /etc/systemd/system
  for n in 1 2 3; do ip address add "10.0.0.$n/32" dev lo; done
  for n in 2 3; do
    sed "s/n1/n$n/; /listen/s/0\.1:/0.$n:/; s|lib/coterie|&$n|" systemd/node.yaml >"/etc/coterie/node$n.yaml"
    sed "s/node\.yaml/node$n.yaml/; s/Directory=coterie/&$n/; s|lib/coterie|&$n|" systemd/coterie.service >"/etc/systemd/system/coterie$n.service"
  done
  systemctl daemon-reload
}

units() {
  export COTERIE_CLUSTER=10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400 COTERIE_TLS_CERT=certs/admin.crt
  install_nodes >/dev/null 2>&1
  check "new nodes count as started while they wait for init" 'systemctl start coterie coterie2 coterie3'
  check "three nodes with TLS take a write" 'coterie init && soon "coterie put carts alice milk"'

  install -d --owner coterie /var/backups/coterie
  check "the backup's unit follows the cluster as a user who may only do that" \
    'coterie user set backup --backup && systemctl start coterie-backup && soon "journalctl -q -t coterie-backup | grep following:"'
  systemctl stop coterie-backup

  echo 'lissen: 1' >>/etc/coterie/node.yaml
  check "a restart with a wrong setting fails" '! systemctl restart coterie'
  check "the journal has the cause as an error of coterie" 'soon "journalctl -q -t coterie -p err | grep lissen"'
  sed -i /lissen/d /etc/coterie/node.yaml

  mv /etc/coterie/n1.crt .
  check "a start without the certificate fails" '! systemctl start coterie'
  mv n1.crt /etc/coterie
  check "the node starts by itself when the certificate is there" 'soon "curl -fsS http://10.0.0.1:9400/readyz"'

  systemctl set-property --runtime coterie MemoryMax=256M
  check "a node warns of a memory limit that is too low" \
    'systemctl restart coterie && soon "journalctl -q -t coterie -p warning | grep \"may use 256 MiB\""'
  check "the write is still there" 'coterie get carts alice --r 3 | grep milk'
  check "the nodes stop cleanly" 'systemctl stop coterie coterie2 coterie3 && ! systemctl is-failed coterie coterie2 coterie3'
  unset COTERIE_CLUSTER COTERIE_TLS_CERT
}

image() {
  check "Docker loads the image" 'docker load --input image.tar'
  check "compose.yaml starts three nodes and a gateway" 'docker-compose up --detach --wait --no-build'
  check "a command in a container writes" 'docker-compose exec -T n1 coterie put carts alice milk'
  check "the gateway reads" 'curl -fsS -H "Authorization: Bearer $(docker-compose exec -T gateway cat /data/token)" http://127.0.0.1:7470/v1/buckets/carts/keys/alice | grep milk'
  check "a node stops with code 0" 'docker-compose stop n1 && docker inspect --format "{{.State.ExitCode}}" coterie-n1-1 | grep -x 0'
  check "new containers have the data" \
    'docker-compose down && docker-compose up --detach --wait --no-build && curl -fsS -H "Authorization: Bearer $(docker-compose exec -T gateway cat /data/token)" http://127.0.0.1:7470/v1/buckets/carts/keys/alice | grep milk'
  [ $failed = 0 ] || docker-compose logs --tail 15
}

for part in "$@"; do "$part"; done
if [ $failed = 0 ]; then echo "all checks have passed"; else journalctl -q -t coterie -t coterie-backup -n 40; fi
