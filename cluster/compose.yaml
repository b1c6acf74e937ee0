# A flock on one machine: nodes behind nginx, TimescaleDB, Redis, and simulated devices.
#
#     cluster/tools/make-secrets compose
#     docker compose -f cluster/compose.yaml up --build
#     docker compose -f cluster/compose.yaml up --detach --scale node=5
#
#   HTTP_ADDRESS  address of the dashboard and the API (127.0.0.1:80)
#   DEVICES       number of simulated devices (10)
#   NODES         number of nodes (3)
#
# The dashboard asks for a key: cluster/secrets/read-key has one.
#
# Put the variables in cluster/.env to apply them to every command. A command without them reverts to the defaults.

name: starling

x-careful: &careful
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    options: {max-size: 10m, max-file: "3"}

services:
  proxy:
    <<: *careful
    image: nginx:1.30-trixie
    user: "101:101"
    entrypoint: [nginx, -g, "daemon off;"]
    # Keys travel in clear text. Give nginx a certificate before exposing it (docs/operate/security.md).
    ports: ["${HTTP_ADDRESS:-127.0.0.1:80}:8080"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    tmpfs: [/tmp]
    healthcheck:
      test: [CMD, curl, --fail, --silent, --output, /dev/null, "http://127.0.0.1:8080/nginx-health"]
      interval: 5s
      timeout: 3s
      start_period: 10s
    depends_on:
      node: {condition: service_healthy}

  node:
    <<: *careful
    image: starling
    build:
      context: ..
      dockerfile: cluster/Dockerfile
    deploy:
      replicas: ${NODES:-3}
    environment:
      STARLING_HTTP: 0.0.0.0:8080
      # Each replica advertises its container's address.
      STARLING_GOSSIP: 0.0.0.0:7946
      # The service's name resolves to all replicas. Nodes resolve it again periodically.
      STARLING_JOIN: node:7946
      STARLING_CLUSTER_KEY_FILE: /run/secrets/cluster-key
      STARLING_STORE_FILE: /run/secrets/store-url
      STARLING_LEASE_FILE: /run/secrets/lease-url
      # Digests of the valid API keys. Nodes reload the file when it changes.
      STARLING_API_KEYS_FILE: /run/starling/api-keys
      LOG_LEVEL: ${LOG_LEVEL:-info}
    secrets: [cluster-key, store-url, lease-url]
    # The keys are mounted as a folder. With a single-file secret, a container keeps the old file when an editor
    # replaces it.
    volumes:
      - {type: bind, source: ./secrets/nodes, target: /run/starling, read_only: true, bind: {create_host_path: false}}
    # The ingest log is in /data, an anonymous volume declared by the image. Each replica gets its own and keeps it when
    # it is recreated. A named volume would be shared by all replicas.
    # A node needs less than five seconds to store pending readings and hand over its slots.
    stop_grace_period: 15s
    depends_on:
      database: {condition: service_healthy}
      redis: {condition: service_healthy}

  database:
    <<: *careful
    image: timescale/timescaledb:2.32.2-pg17
    user: "70:70"
    command: [postgres, -c, max_connections=250, -c, timezone=UTC]
    environment:
      POSTGRES_USER: postgres
      POSTGRES_PASSWORD_FILE: /run/secrets/database-superuser-password
      POSTGRES_INITDB_ARGS: --data-checksums --encoding=UTF8 --locale=C
      DATABASE_PASSWORD_FILE: /run/secrets/database-password
      TIMESCALEDB_TELEMETRY: "off"
    secrets: [database-superuser-password, database-password]
    volumes:
      - database:/var/lib/postgresql/data
      - ./init-database.sh:/docker-entrypoint-initdb.d/100-starling.sh:ro
    tmpfs: [/tmp, "/var/run/postgresql:mode=1777"]
    shm_size: 256m
    # Check over TCP, because the server listens only on its Unix socket during initialisation.
    healthcheck:
      test: [CMD, pg_isready, --quiet, --host=127.0.0.1, --username=starling, --dbname=starling]
      interval: 5s
      timeout: 3s
      retries: 5
      start_period: 60s
    stop_grace_period: 60s

  redis:
    <<: *careful
    image: redis:7.2-bookworm
    user: "999:999"
    command: [redis-server, /run/secrets/redis.conf]
    secrets: [redis.conf, redis-password]
    volumes: ["redis:/data"]
    healthcheck:
      test: [CMD-SHELL, 'REDISCLI_AUTH="$$(cat /run/secrets/redis-password)" redis-cli ping | grep -qx PONG']
      interval: 5s
      timeout: 3s
      retries: 5
      start_period: 10s
    stop_grace_period: 15s

  # Every start simulates the same devices: names and values derive from the device's number.
  simulator:
    <<: *careful
    # The node service builds this image, and no registry has it. A second, concurrent build would conflict.
    image: starling
    pull_policy: never
    command: [simulate, --server, "http://proxy:8080", --devices, "${DEVICES:-10}"]
    environment:
      STARLING_API_KEY_FILE: /run/secrets/ingest-key
    secrets: [ingest-key]
    healthcheck:
      disable: true
    depends_on:
      proxy: {condition: service_healthy}

volumes:
  database:
  redis:

secrets:
  cluster-key: {file: ./secrets/cluster-key}
  store-url: {file: ./secrets/store-url}
  lease-url: {file: ./secrets/lease-url}
  ingest-key: {file: ./secrets/ingest-key}
  database-superuser-password: {file: ./secrets/database-superuser-password}
  database-password: {file: ./secrets/database-password}
  redis-password: {file: ./secrets/redis-password}
  redis.conf: {file: ./secrets/redis.conf}
