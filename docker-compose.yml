# The whole system in containers: a fleet of three edges and two hubs.
# Records enter at an edge, replicate to the hubs, leave them for Kafka, and become a lake.
# An object store, Prometheus with alerts, Grafana with a dashboard. How to start it: docs/guide/compose.md.
#
# Edges 9181, 9184, 9185, hubs 9182, 9183, Kafka 9092, Connect 8083, S3 8333, Prometheus 9090, Grafana 3000: on this machine only.
#
# Callers outside a node's container need a login. All nodes accept the key that the first hub creates:
#   docker compose exec hub cat admin.key
#
# Services that mount files of the clone run as root: with umask 077, only the files' owner and root can read them.
x-node: &node
  image: ${DEFRADB_IMAGES:-}defradb:${DEFRADB_VERSION:-latest}
  environment: &secret
    DEFRA_KEYRING_SECRET: ${DEFRA_KEYRING_SECRET:?set a secret for the nodes' keyrings}
  restart: on-failure
  healthcheck:
    test: ["CMD", "defradb-health"]
    interval: 5s
    timeout: 5s
    retries: 24

x-member: &member
  <<: *node
  depends_on:
    fleet:
      condition: service_completed_successfully

services:
  hub:
    <<: *node
    build: # here alone: two builds of one image, side by side, are in each other's way
      context: .
      dockerfile: tools/distribution/src/images/node.Dockerfile
    ports:
      - "127.0.0.1:9182:9181"
    volumes:
      - hub-data:/var/lib/defradb

  # Applies config/fleet.yaml, and writes a token for each other member into the volume invitations.
  # The other members, the connectors and Prometheus get the hub's key.
  fleet:
    <<: *node
    user: root
    restart: "no"
    network_mode: service:hub # without access control, only the hub's machine may change the fleet
    entrypoint: ["sh", "/opt/begin.sh"]
    command: ["hub:hub-b", "device:edge", "device:edge-2", "device:edge-3"]
    volumes:
      - ./config/docker/begin.sh:/opt/begin.sh:ro
      - ./config/fleet.yaml:/opt/fleet.yaml:ro
      - invitations:/invitations
      - hub-data:/hub:ro
      - login:/login
    environment:
      HUB: http://127.0.0.1:9181
      FLEET: /opt/fleet.yaml
      INVITATIONS: /invitations
      HUB_KEY: /hub/admin.key
      SHARED_KEY: /login/admin.key
    healthcheck:
      disable: true
    depends_on:
      hub:
        condition: service_healthy

  hub-b:
    <<: *member
    environment:
      <<: *secret
      DEFRA_SECRETFILE: /invitations/hub-b
    ports:
      - "127.0.0.1:9183:9181"
    volumes:
      - hub-b-data:/var/lib/defradb
      - invitations:/invitations:ro

  edge:
    <<: *member
    environment:
      <<: *secret
      DEFRA_SECRETFILE: /invitations/edge
    ports:
      - "127.0.0.1:9181:9181"
    volumes:
      - edge-data:/var/lib/defradb
      - invitations:/invitations:ro

  edge-2:
    <<: *member
    environment:
      <<: *secret
      DEFRA_SECRETFILE: /invitations/edge-2
    ports:
      - "127.0.0.1:9184:9181"
    volumes:
      - edge-2-data:/var/lib/defradb
      - invitations:/invitations:ro

  edge-3:
    <<: *member
    environment:
      <<: *secret
      DEFRA_SECRETFILE: /invitations/edge-3
    ports:
      - "127.0.0.1:9185:9181"
    volumes:
      - edge-3-data:/var/lib/defradb
      - invitations:/invitations:ro

  kafka:
    image: apache/kafka:4.4.0
    environment:
      KAFKA_OPTS: --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INSIDE://:9093,OUTSIDE://:9092,CONTROLLER://:9094
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:9093,OUTSIDE://127.0.0.1:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9094
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
    ports:
      - "127.0.0.1:9092:9092"
    volumes:
      - kafka-data:/var/lib/kafka/data
    healthcheck: # the broker opens its port when it is ready; Kafka's own tools would start a JVM each time
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/kafka/9093"]
      interval: 5s
      timeout: 5s
      retries: 60

  connect:
    build:
      context: .
      dockerfile: tools/distribution/src/images/connect.Dockerfile
    image: &connect ${DEFRADB_IMAGES:-}defradb-connect:${DEFRADB_VERSION:-latest}
    environment:
      CONNECT_BOOTSTRAP_SERVERS: kafka:9093
    ports:
      - "127.0.0.1:8083:8083"
    volumes:
      - login:/login:ro
    depends_on:
      kafka:
        condition: service_healthy
    healthcheck:
      test: ["CMD", "wget", "-Y", "off", "-q", "-O", "-", "http://connect:8083/connectors"]
      interval: 5s
      timeout: 5s
      retries: 24

  connectors:
    image: *connect
    user: root
    entrypoint: ["sh", "/opt/connect-begin.sh"]
    command: ["/opt/airports-sink.json", "/opt/airports-source.json"]
    volumes:
      - ./config/docker/connect-begin.sh:/opt/connect-begin.sh:ro
      - ./config/docker/airports-sink.json:/opt/airports-sink.json:ro
      - ./config/docker/airports-source.json:/opt/airports-source.json:ro
    environment:
      CONNECT: http://connect:8083
    depends_on:
      connect:
        condition: service_healthy
      edge:
        condition: service_healthy
      hub-b:
        condition: service_healthy

  lake:
    build:
      context: .
      dockerfile: config/docker/lake.Dockerfile
    image: defradb-lake
    volumes:
      - lake-data:/lake
    depends_on:
      kafka:
        condition: service_healthy

  # S3 for the Iceberg connector, and for engines that want the lake there. Its version is the one in .ci/install, which the tests use.
  # The lake's writer needs a file system: it renames a file when it is whole.
  # Whole files never change, so any mirror will do, such as:
  #   docker compose cp lake:/lake .
  #   export AWS_ACCESS_KEY_ID=lake AWS_SECRET_ACCESS_KEY=${LAKE_S3_SECRET:-lake-secret}
  #   aws s3 mb --endpoint-url http://127.0.0.1:8333 s3://lake
  #   aws s3 sync --endpoint-url http://127.0.0.1:8333 --exclude '*' --include '*.parquet' lake s3://lake
  objects:
    image: chrislusf/seaweedfs:4.18
    command: ["server", "-s3", "-dir=/data", "-ip.bind=0.0.0.0", "-master.volumePreallocate=false"]
    environment:
      AWS_ACCESS_KEY_ID: lake
      AWS_SECRET_ACCESS_KEY: ${LAKE_S3_SECRET:-lake-secret}
    ports:
      - "127.0.0.1:8333:8333"
    volumes:
      - objects-data:/data

  prometheus:
    image: prom/prometheus:v3.5.0
    user: root
    ports:
      - "127.0.0.1:9090:9090"
    volumes:
      - ./config/monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./config/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus-data:/prometheus
      - login:/login:ro

  grafana:
    image: grafana/grafana:12.2.0
    user: root
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/defradb.json
    ports:
      - "127.0.0.1:3000:3000"
    volumes:
      - ./config/monitoring/grafana/datasources.yml:/etc/grafana/provisioning/datasources/defradb.yml:ro
      - ./config/monitoring/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/defradb.yml:ro
      - ./config/monitoring/grafana/defradb.json:/var/lib/grafana/dashboards/defradb.json:ro
    depends_on:
      - prometheus

volumes:
  edge-data:
  edge-2-data:
  edge-3-data:
  hub-data:
  hub-b-data:
  invitations:
  kafka-data:
  lake-data:
  login:
  objects-data:
  prometheus-data:
