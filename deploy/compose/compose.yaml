# Three nodes on one host, for development and tests. Build the image first; see
# docs/how-to/operate/containers.md.
#
#     docker compose up --wait
#     curl localhost:7401/v1/status
#
# The cluster has no TLS or authentication, so its ports are published only on loopback.
name: gamut

x-node: &node
  image: ${GAMUT_IMAGE:-gamut}
  environment:
    GAMUT_SEEDS: gamut-1,gamut-2,gamut-3
  restart: unless-stopped
  stop_grace_period: 60s
  mem_limit: 1g
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  gamut-1:
    <<: *node
    command: [serve, --host, gamut-1]
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7401:7401"]
    volumes: ["data-1:/data"]
  gamut-2:
    <<: *node
    command: [serve, --host, gamut-2]
    ports: ["127.0.0.1:7402:7400", "127.0.0.1:7403:7401"]
    volumes: ["data-2:/data"]
  gamut-3:
    <<: *node
    command: [serve, --host, gamut-3]
    ports: ["127.0.0.1:7404:7400", "127.0.0.1:7405:7401"]
    volumes: ["data-3:/data"]

volumes:
  data-1:
  data-2:
  data-3:
