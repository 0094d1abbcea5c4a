# Thresholds are places to begin from: what is late depends on what the data are for (docs/reference/operations.md).
# Send the severity "critical" to a pager. The group "fleet" covers what the rules of nodes leave out for hubs.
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
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} has no answer from its node {{ $labels.group }}"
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
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} has no answer from its node"
      - alert: SinkStalled
        # A node that answers, but stores nothing, counts as connected.
        expr: >-
          defradb_connector_sink_position_lag > 0
          and increase(defradb_connector_sink_total_number_of_batches[10m]) == 0
          and defradb_connector_sink_connected == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} stores nothing"
          runbook: docs/guide/alerts.md#sinkstalled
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
          runbook: docs/guide/alerts.md#taskfailed
  - name: nodes
    rules:
      - alert: TargetDown
        # HubDown names a dead hub instead, as long as another hub responds.
        expr: >-
          up{job=~"nodes.*|connect"} == 0
          unless on (instance) (last_over_time(defradb_fleet_description[7d]) and on () defradb:silent_hub)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not respond to Prometheus"
          runbook: docs/guide/alerts.md#targetdown
      - alert: BufferFills
        expr: >-
          min by (member) (defradb_fleet_member_room_percent) < 15
          or (defradb_retention_room_percent < 15 unless on (instance) defradb_fleet_description)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }}{{ $labels.instance }} has {{ $value }}% of its room for writes left"
          runbook: docs/guide/alerts.md#bufferfills
      - alert: BackupOld
        expr: >-
          time() - defradb_backup_last_sent_seconds > 26 * 3600
          and (defradb_backup_last_sent_seconds > 0 or defradb_uptime_seconds > 26 * 3600)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has sent no backup for over a day"
      - alert: ApiKeyExpires
        expr: defradb_api_key_expiry_seconds - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An API key of {{ $labels.instance }} expires within a week: see defradb client api-key list"
      - alert: ReplicatorLags
        expr: >-
          defradb_replicator_lag > 10000
          unless on (instance) defradb_fleet_description
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} commits ahead of {{ $labels.peer }}"
      - alert: OwedDocuments
        expr: >-
          defradb_replicator_owed > 0
          unless on (instance) defradb_fleet_description
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} owes {{ $labels.peer }} {{ $value }} documents"
      - alert: WritesWithheld
        expr: >-
          defradb_account_undelivered{state="withheld"} > 0
          unless on (instance) defradb_fleet_description
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} withholds changes of {{ $value }} documents of {{ $labels.collection }} ({{ $labels.reason }}): see defradb client p2p account"
      - alert: WritesLost
        expr: >-
          defradb_account_undelivered{state="lost"} > 0
          unless on (instance) defradb_fleet_description
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost changes of {{ $value }} documents of {{ $labels.collection }} ({{ $labels.reason }}): see defradb client p2p account"
          runbook: docs/guide/alerts.md#writeslost
      - alert: UniqueIndexViolated
        expr: defradb_account_warnings{cause="unique_index"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} documents of {{ $labels.collection }} on {{ $labels.instance }} violate a unique index: see defradb client p2p account"
      - alert: StrayLens
        expr: defradb_account_warnings{cause="stray_lens"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.collection }} on {{ $labels.instance }} has the lens of another type, which can erase its values: the node's log has the remedy"
      - alert: ReplicatorDisconnected
        expr: >-
          defradb_replicator_connected == 0
          unless on (instance) defradb_fleet_description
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
          runbook: docs/guide/alerts.md#storeerror
      - alert: CollectionFull
        expr: defradb_retention_full == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects writes to {{ $labels.collection }}: see defradb client retention status"
      - alert: UnconfirmedDataDropped
        expr: increase(defradb_retention_dropped_documents_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has removed documents of {{ $labels.collection }} that no keeper had confirmed"
      - alert: KeeperLostData
        expr: >-
          defradb_retention_alarm == 1
          unless on (instance) defradb_fleet_description
        labels: {severity: warning}
        annotations:
          summary: "No reachable keeper has documents of {{ $labels.collection }} that {{ $labels.instance }} has evicted"
      - alert: MqttFailing
        expr: defradb_mqtt_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not store the messages of its MQTT broker: see defradb client mqtt status"
          runbook: docs/guide/alerts.md#mqttfailing
      - alert: MqttMessagesRejected
        expr: defradb_mqtt_rejected_kept > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has rejected MQTT messages: see defradb client mqtt rejected"
      - alert: CertificateExpires
        expr: defradb_tls_certificate_expiry_seconds - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires within a week"
      - alert: BackgroundTaskFails
        expr: increase(defradb_task_failures_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.task }} keeps failing on {{ $labels.instance }}"
      - alert: RequestsFail
        expr: >-
          rate(defradb_http_faults_total[5m]) > 0
          unless on (instance) max_over_time(defradb_retention_full[10m]) == 1
          unless on (instance) max_over_time(defradb_store_error[10m]) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers requests with errors of its own"
  # Every hub reports every member. Each rule merges the reports, so a member raises one alert.
  - name: fleet
    rules:
      - record: defradb:silent_hub
        expr: >-
          time() - max by (member) (defradb_fleet_member_last_contact_seconds) > 60
          and on (member) defradb_fleet_member_version{role="hub"}
          unless on (member) defradb_fleet_member_state{state!~"silent|unknown"}
      - alert: HubDown
        expr: defradb:silent_hub
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No other hub has contact with {{ $labels.member }}"
          runbook: docs/guide/alerts.md#hubdown
      - alert: FleetMemberSilent
        # A label such as offline=14h allows a device a longer time.
        expr: >-
          time() - max by (member) (defradb_fleet_member_last_contact_seconds) > 900
          unless on (member) time() - defradb_fleet_member_last_contact_seconds < defradb_fleet_member_offline_allowed_seconds
          unless on (member) defradb_fleet_member_version{role="hub"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No hub has had contact with {{ $labels.member }} for {{ $value | humanizeDuration }}"
      - alert: FleetMemberLags
        expr: >-
          max by (member) (defradb_fleet_member_state{state="lagging"})
          unless on () defradb:silent_hub
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} has an old description, overdue changes in either direction, or an overdue report"
      - alert: FleetMemberFails
        expr: >-
          max by (member) (defradb_fleet_member_state{state="failing"})
          unless on (member) defradb_fleet_member_undelivered > 0
          unless on (member) defradb_fleet_member_room_percent == 0
          unless on (member) (defradb_fleet_member_version{role="hub"} and on () defradb:silent_hub)
          unless on (member) (defradb_fleet_member_version{role="hub"} and on ()
            (defradb_store_error == 1 and on (instance) defradb_fleet_member_version{role="hub"}))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} reports a problem: see defradb fleet status"
      - alert: FleetWritesWithheld
        expr: max by (member, collection, reason) (defradb_fleet_member_undelivered{state="withheld"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} withholds changes of {{ $value }} documents of {{ $labels.collection }} ({{ $labels.reason }}): see defradb fleet status"
      - alert: FleetWritesLost
        expr: max by (member, collection, reason) (defradb_fleet_member_undelivered{state="lost"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has lost changes of {{ $value }} documents of {{ $labels.collection }} ({{ $labels.reason }}): see defradb fleet status"
          runbook: docs/guide/alerts.md#fleetwriteslost
      - alert: FleetMemberCloned
        expr: max by (member) (defradb_fleet_member_state{state="cloned"})
        labels: {severity: critical}
        annotations:
          summary: "Two nodes use the key of {{ $labels.member }}"
          runbook: docs/guide/alerts.md#fleetmembercloned
      - alert: FleetMemberDiskLow
        expr: min by (member) (defradb_fleet_member_free_disk_bytes) < 500000000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} has {{ $value | humanize }}B of free disk space"
  # These rules need `defradb-compare --every`, scraped as the job "compare" (docs/connect/lake.md).
  - name: lake
    rules:
      - alert: LakeDiffers
        expr: defradb_compare_rows{state=~"missing|stale|surplus"} > 0
        labels: {severity: warning}
        annotations:
          summary: "The table of {{ $labels.collection }} has {{ $value }} {{ $labels.state }} rows: see defradb-compare"
      - alert: LakeNotCompared
        # The time of the last success is 0 until the first run has ended.
        expr: time() - defradb_compare_last_success_timestamp_seconds > 2 * defradb_compare_interval_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not completed a comparison for too long: see its output"
      - alert: LakeComparisonDown
        expr: up{job="compare"} == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "defradb-compare at {{ $labels.instance }} does not respond"
  - name: iceberg
    rules:
      - alert: TableBehind
        # Keep the limit well above iceberg.control.commit.interval-ms.
        expr: defradb_connector_iceberg_milli_seconds_behind_topic > 600000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A table of {{ $labels.connector }} lacks records that are {{ $value }} ms old"
