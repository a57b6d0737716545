# Three brokers. From the host they are localhost:7400, localhost:7410 and localhost:7420; inside the network they are
# broker-1:7400, broker-2:7400 and broker-3:7400. The Java SDK and the command line learn the others from any one of them.
# Give all three to clients of the simple API, such as the packages for Python and Node.js.
#
# For Kafka's clients they are localhost:9092, :9093 and :9094 on the host, and broker-1:9092 and so on inside: brokers have a
# listener for each side, and tell a client the addresses of the side that it came by.
#
# The schema registry is at http://localhost:7404, :7414 and :7424 on the host, and at http://broker-1:8081 and so on inside.
# Records over plain HTTP are at http://localhost:7405, :7415 and :7425, and at http://broker-1:8082 and so on inside.
#
#   docker compose -f docker/docker-compose.yml up --wait
#   bin/lograft cluster health
#
# "--profile monitoring" before "up" adds Prometheus at localhost:9090 and Grafana at localhost:3000. The brokers are open
# to all, so ports are published on loopback unless PUBLISH_ADDRESS says otherwise. docs/book/install.md lists the variables.
#
# "--profile secure" gives them certificates; they need TLS, an identity and rights from then on:
#
#   docker compose -f docker/docker-compose.yml --profile secure up --wait --force-recreate
#   docker compose -f docker/docker-compose.yml cp certificates:/var/lib/lograft/security .
#   bin/lograft cluster health --security security
#
# "--profile remote-storage" adds SeaweedFS, and the brokers use it for tiered topics from then on.

# The volumes are named after the project, so a cluster would start empty under another name.
name: lograft

# Docker keeps a container's output without a limit by default.
x-logging: &logging
  driver: json-file
  options: { max-size: 20m, max-file: "5" }

x-broker: &broker
  image: lograft/broker:${LOGRAFT_VERSION:-latest}
  # The image is built here; one of the same name in a registry is not ours.
  pull_policy: never
  restart: unless-stopped
  logging: *logging
  stop_grace_period: 60s
  ulimits:
    nofile: 20000
  depends_on:
    certificates: { condition: service_completed_successfully, required: false }
    store: { condition: service_healthy, required: false }
  # Derives the settings that depend on the profiles and the published ports.
  entrypoint: [/opt/lograft/image/compose-broker]
  command: [broker, start]

x-environment: &environment
  LOGRAFT_METADATA_VOTERS: 1@broker-1:7401,2@broker-2:7401,3@broker-3:7401
  LOGRAFT_LISTENERS: grpc://:7400,raft://:7401,http://:7402,kafka://:9092,kafka://:19092,registry://:8081,rest://:8082
  LOGRAFT_CONSOLE_REMOTE_CHANGES_ENABLE: ${CONSOLE_CHANGES:-}
  # For the entrypoint, with CONSOLE_PORT: where the host has the ports.
  PUBLISHED_AT: ${PUBLISH_ADDRESS:-127.0.0.1}
  OUTSIDE: ${KAFKA_ADVERTISED_HOST:-localhost}
  GRPC_PORTS: &grpc-ports ${BROKER_1_PORT:-7400} ${BROKER_2_PORT:-7410} ${BROKER_3_PORT:-7420}

services:
  broker-1:
    <<: *broker
    # One build makes the image of all three.
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        BUILDER: ${BUILDER_IMAGE:-maven:3.10-eclipse-temurin-25}
        BASE: ${BASE_IMAGE:-debian:13-slim}
        LOGRAFT_AOT: ${LOGRAFT_AOT:-on}
        MAVEN_SETTINGS: ${MAVEN_SETTINGS:-}
    hostname: broker-1
    environment:
      <<: *environment
      CONSOLE_PORT: ${BROKER_1_HTTP_PORT:-7402}
      LOGRAFT_BROKER_ID: 1
      LOGRAFT_ADVERTISED_ADDRESS: broker-1:7400
      LOGRAFT_ADVERTISED_LISTENERS: kafka://broker-1:9092,kafka://${KAFKA_ADVERTISED_HOST:-localhost}:${BROKER_1_KAFKA_PORT:-9092}
    ports:
      - "${BROKER_1_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7400}:7400"
      - "${BROKER_1_HTTP_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7402}:7402"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_1_KAFKA_PORT:-9092}:19092"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_1_REGISTRY_PORT:-7404}:8081"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_1_REST_PORT:-7405}:8082"
    volumes: ["broker-1:/var/lib/lograft", "keys:/keys:ro"]
  broker-2:
    <<: *broker
    hostname: broker-2
    environment:
      <<: *environment
      CONSOLE_PORT: ${BROKER_2_HTTP_PORT:-7412}
      LOGRAFT_BROKER_ID: 2
      LOGRAFT_ADVERTISED_ADDRESS: broker-2:7400
      LOGRAFT_ADVERTISED_LISTENERS: kafka://broker-2:9092,kafka://${KAFKA_ADVERTISED_HOST:-localhost}:${BROKER_2_KAFKA_PORT:-9093}
    ports:
      - "${BROKER_2_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7410}:7400"
      - "${BROKER_2_HTTP_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7412}:7402"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_2_KAFKA_PORT:-9093}:19092"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_2_REGISTRY_PORT:-7414}:8081"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_2_REST_PORT:-7415}:8082"
    volumes: ["broker-2:/var/lib/lograft", "keys:/keys:ro"]
  broker-3:
    <<: *broker
    hostname: broker-3
    environment:
      <<: *environment
      CONSOLE_PORT: ${BROKER_3_HTTP_PORT:-7422}
      LOGRAFT_BROKER_ID: 3
      LOGRAFT_ADVERTISED_ADDRESS: broker-3:7400
      LOGRAFT_ADVERTISED_LISTENERS: kafka://broker-3:9092,kafka://${KAFKA_ADVERTISED_HOST:-localhost}:${BROKER_3_KAFKA_PORT:-9094}
    ports:
      - "${BROKER_3_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7420}:7400"
      - "${BROKER_3_HTTP_PORT:-${PUBLISH_ADDRESS:-127.0.0.1}:7422}:7402"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_3_KAFKA_PORT:-9094}:19092"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_3_REGISTRY_PORT:-7424}:8081"
      - "${PUBLISH_ADDRESS:-127.0.0.1}:${BROKER_3_REST_PORT:-7425}:8082"
    volumes: ["broker-3:/var/lib/lograft", "keys:/keys:ro"]

  # Makes the authority once, renews the certificates at each later run, and gives each broker its own files alone.
  certificates:
    profiles: [secure]
    image: lograft/broker:${LOGRAFT_VERSION:-latest}
    pull_policy: never
    # A new volume is root's.
    user: root
    healthcheck: { disable: true }
    environment:
      OUTSIDE: ${KAFKA_ADVERTISED_HOST:-localhost}
      GRPC_PORTS: *grpc-ports
    entrypoint: [/opt/lograft/image/compose-certificates]
    volumes: ["certificates:/var/lib/lograft", "broker-1:/1", "broker-2:/2", "broker-3:/3"]

  # A store with S3's interface. It makes its keys at the first start, and publishes no port.
  store:
    profiles: [remote-storage]
    image: ${STORE_IMAGE:-chrislusf/seaweedfs:4.18}
    restart: unless-stopped
    logging: *logging
    user: root
    entrypoint:
      - sh
      - -ec
      - |
        [ -s /keys/store ] || echo "lograft:$$(od -An -N24 -tx1 /dev/urandom | tr -d ' \n')" > /keys/store
        export AWS_ACCESS_KEY_ID=lograft AWS_SECRET_ACCESS_KEY="$$(cut -d : -f 2 /keys/store)"
        exec weed server -dir=/data -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
          -master.volumeSizeLimitMB=1024 -volume.max=0 -filer -s3 -s3.ip.bind=0.0.0.0 -s3.port.iceberg=0
    # Healthy once the bucket exists. The check creates it, as only a running server can.
    healthcheck:
      test: >-
        echo s3.bucket.list | weed shell -master=127.0.0.1:9333 | grep -q history
        || { echo s3.bucket.create -name history | weed shell -master=127.0.0.1:9333; false; }
      interval: 5s
      timeout: 60s
      start_period: 15m
      retries: 24
    volumes: ["store:/data", "keys:/keys"]

  prometheus:
    profiles: [monitoring]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    restart: unless-stopped
    logging: *logging
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["../config/prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
  grafana:
    profiles: [monitoring]
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    restart: unless-stopped
    logging: *logging
    depends_on: [prometheus]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/lograft.json
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ../config/grafana/provisioning:/etc/grafana/provisioning:ro
      - ../config/grafana/dashboards:/etc/grafana/dashboards:ro
      - grafana:/var/lib/grafana

networks:
  default:
    driver_opts:
      # BROKER_1_PORT and its like may be ADDRESS:PORT or a port alone, which gets this address.
      com.docker.network.bridge.host_binding_ipv4: ${PUBLISH_ADDRESS:-127.0.0.1}

volumes:
  broker-1:
  broker-2:
  broker-3:
  certificates:
  keys:
  store:
  prometheus:
  grafana:
