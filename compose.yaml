# Three nodes that form one cluster, and an HTTP gateway:
#
#   docker compose up --detach --wait
#   docker compose exec n1 coterie put carts alice milk
#   TOKEN=$(docker compose exec -T gateway cat /data/token)
#   curl -H "Authorization: Bearer $TOKEN" http://127.0.0.1:7470/v1/buckets/carts/keys/alice
#
# Other containers of this project reach it at COTERIE_CLUSTER=n1:7400,n2:7400,n3:7400, or at http://gateway:7470.
name: coterie

x-node: &node
  image: coterie:0.11.0
  restart: unless-stopped
  # A node finishes its requests before it stops.
  stop_grace_period: 30s
  healthcheck:
    # Ready, and not only alive: so `--wait` waits for the cluster.
    test:
      [
        "CMD",
        "node",
        "-e",
        "fetch('http://127.0.0.1:9400/readyz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))",
      ]
    interval: 10s
    timeout: 5s
    retries: 6

x-settings: &settings # With `init` and the same `join`, the nodes create the cluster together when all of them are there, and never again.
  COTERIE_INIT: "true"
  COTERIE_JOIN: n1:7400,n2:7400,n3:7400
  # Without TLS. Only containers of this project reach the nodes.
  COTERIE_INSECURE: "true"

services:
  n1:
    <<: *node
    # Only one service builds the image, because parallel builds of one tag collide.
    build: .
    environment: { <<: *settings, COTERIE_ID: n1, COTERIE_ADVERTISE: "n1:7400" }
    volumes: ["n1:/data"]
  n2:
    <<: *node
    pull_policy: never
    environment: { <<: *settings, COTERIE_ID: n2, COTERIE_ADVERTISE: "n2:7400" }
    volumes: ["n2:/data"]
  n3:
    <<: *node
    pull_policy: never
    environment: { <<: *settings, COTERIE_ID: n3, COTERIE_ADVERTISE: "n3:7400" }
    volumes: ["n3:/data"]
  gateway:
    <<: *node
    pull_policy: never
    # Without HTTPS. The first start makes the token, and the volume keeps it.
    command: [http, --insecure, "--listen=0.0.0.0:7470", --token-file=/data/token]
    environment: { COTERIE_CLUSTER: "n1:7400,n2:7400,n3:7400" }
    volumes: ["gateway:/data"]
    # Without the address, other machines would reach the port.
    ports: ["127.0.0.1:7470:7470"]
    # A gateway gives its running requests up to 30 seconds.
    stop_grace_period: 40s
    healthcheck:
      test:
        [
          "CMD",
          "node",
          "-e",
          "fetch('http://127.0.0.1:7470/readyz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))",
        ]
      # It listens only when it has reached the cluster.
      start_period: 60s
      interval: 10s
      timeout: 5s
      retries: 6

volumes:
  n1:
  n2:
  n3:
  gateway:
