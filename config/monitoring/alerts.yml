# Thresholds are places to begin from: what is late depends on what the data are for (docs/operations.md).
groups:
  - name: connectors
    rules:
      - alert: SourceLags
        expr: defradb_connector_streaming_seq_behind_source > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} has {{ $value }} entries of the node's log before it"
      - alert: SourceDisconnected
        expr: defradb_connector_streaming_connected == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} has no answer from its node"
      - alert: SinkLags
        # The age is that of the last batch, and stays where nothing follows.
        expr: >-
          defradb_connector_sink_milli_seconds_behind_topic > 60000
          and rate(defradb_connector_sink_total_number_of_records_stored[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} stores records that are {{ $value }} ms old"
      - alert: SinkDisconnected
        expr: defradb_connector_sink_connected == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} has no answer from its node"
      - alert: SinkStalled
        # A node that answers, but stores nothing, counts as connected.
        expr: >-
          defradb_connector_sink_position_lag > 0
          and increase(defradb_connector_sink_total_number_of_batches[10m]) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} stores nothing"
      - alert: DeadLetters
        expr: increase(kafka_connect_dead_letters[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} has put records into its dead letter queue"
      - alert: TaskFailed
        expr: kafka_connect_failed_tasks > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }}: {{ $value }} tasks have failed"
  - name: nodes
    rules:
      - alert: ReplicatorLags
        expr: defradb_replicator_lag > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} commits ahead of {{ $labels.peer }}"
      - alert: OwedDocuments
        expr: defradb_replicator_owed > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} owes {{ $labels.peer }} {{ $value }} documents"
      - alert: ReplicatorDisconnected
        expr: defradb_replicator_connected == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach {{ $labels.peer }}"
      - alert: CommitsWait
        expr: defradb_peer_wants > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} waits for {{ $value }} blocks or keys"
      - alert: StoreError
        # The reason is full, failed or corrupt. The first two end by themselves with their cause.
        expr: defradb_store_error == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The store of {{ $labels.instance }} does not work: {{ $labels.reason }}"
      - alert: RequestsFail
        expr: rate(defradb_http_faults_total[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers requests with errors of its own"
