# What the JMX exporter shows of a Connect worker: the connectors' own beans, and of the framework's what alerts need.
# defradb_connector_<streaming|snapshot|sink>_<attribute in small letters>{connector, task}, and {group} for a group of hubs
lowercaseOutputName: true
includeObjectNames:
  - "io.defradb:type=connector-metrics,*"
  - "kafka.connect:type=task-error-metrics,*"
  - "kafka.connect:type=connect-worker-metrics,*"
rules:
  - pattern: 'io\.defradb<type=connector-metrics, context=(\w+), server=(.+?), task=(\d+)(?:, .*)?, group=([^,>]+)(?:, .*)?><>(\w+)'
    attrNameSnakeCase: true
    name: defradb_connector_$1_$5
    labels:
      connector: "$2"
      task: "$3"
      group: "$4"
  - pattern: 'io\.defradb<type=connector-metrics, context=(\w+), server=(.+?), task=(\d+)(?:, .*)?><>(\w+)'
    attrNameSnakeCase: true
    name: defradb_connector_$1_$4
    labels:
      connector: "$2"
      task: "$3"
  - pattern: 'kafka\.connect<type=task-error-metrics, connector=(.+), task=(\d+)><>deadletterqueue-produce-requests'
    name: kafka_connect_dead_letters
    labels:
      connector: "$1"
      task: "$2"
  - pattern: 'kafka\.connect<type=task-error-metrics, connector=(.+), task=(\d+)><>total-retries'
    name: kafka_connect_retries
    labels:
      connector: "$1"
      task: "$2"
  - pattern: 'kafka\.connect<type=connect-worker-metrics, connector=(.+)><>connector-(failed|running|paused)-task-count'
    name: kafka_connect_$2_tasks
    labels:
      connector: "$1"
