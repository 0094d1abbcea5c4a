# Lists all alerts that fire in each situation. Run it with: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: one of two hubs is dead
    interval: 1m
    input_series:
      - {series: 'up{job="nodes",instance="b"}', values: 1x10 0x60}
      - {series: 'defradb_fleet_description{instance="a"}', values: 1x70}
      - {series: 'defradb_fleet_description{instance="b"}', values: 1x10 stale}
      - {series: 'defradb_replicator_connected{instance="a"}', values: 1x10 0x60}
      - {series: 'defradb_fleet_member_version{member="a",role="hub"}', values: 1x70}
      - {series: 'defradb_fleet_member_version{member="b",role="hub"}', values: 1x70}
      - {series: 'defradb_fleet_member_last_contact_seconds{member="b"}', values: 0+60x10 600x60}
      - {series: 'defradb_fleet_member_state{member="a",state="failing"}', values: _x11 1x60}
      - {series: 'defradb_fleet_member_state{member="pump",state="lagging"}', values: _x11 1x60}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: [{labels: '{alertname="HubDown",member="b"}', value: 1}]
  - name: no hub responds
    interval: 1m
    input_series:
      - {series: 'up{job="nodes",instance="a"}', values: 1x10 0x60}
      - {series: 'defradb_fleet_description{instance="a"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: [{labels: '{alertname="TargetDown"}', value: 1}]
  - name: a device may be offline
    interval: 1m
    input_series:
      - {series: 'defradb_fleet_member_last_contact_seconds{member="night"}', values: 1x200}
      - {series: 'defradb_fleet_member_offline_allowed_seconds{member="night"}', values: 7200x200}
      - {series: 'defradb_fleet_member_last_contact_seconds{member="pump"}', values: 1x200}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: [{labels: '{alertname="FleetMemberSilent",member="pump"}', value: 1}]
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 180m
        exp_samples: [{labels: '{alertname="FleetMemberSilent",member="pump"}', value: 1}, {labels: '{alertname="FleetMemberSilent",member="night"}', value: 1}]
  - name: a hub has lost writes
    interval: 1m
    input_series:
      - {series: 'defradb_fleet_description{instance="a"}', values: 1x30}
      - {series: 'defradb_account_undelivered{instance="a",state="lost"}', values: 3x30}
      - {series: 'defradb_fleet_member_undelivered{instance="a",member="a",state="lost"}', values: 3x30}
      - {series: 'defradb_fleet_member_undelivered{instance="b",member="a",state="lost"}', values: 3x30}
      - {series: 'defradb_fleet_member_state{member="a",state="failing"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="FleetWritesLost",member="a"}', value: 1}]
  - name: a buffer fills
    interval: 1m
    input_series:
      - {series: 'defradb_fleet_member_room_percent{member="pump"}', values: 90-1x90}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples: [{labels: '{alertname="BufferFills",member="pump"}', value: 1}]
  - name: a full disk fails requests
    interval: 1m
    input_series:
      - {series: 'defradb_store_error{instance="a",reason="full"}', values: 1x20 0x20}
      - {series: 'defradb_http_faults_total{instance="a"}', values: 0+9x20 180x20}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StoreError"}', value: 1}]
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 23m
        exp_samples: []
  - name: the disk of one of two hubs is full
    interval: 1m
    input_series:
      - {series: 'defradb_store_error{instance="a",reason="full"}', values: 1x20 0x20}
      - {series: 'defradb_fleet_member_version{instance="a",member="a",role="hub"}', values: 1x40}
      - {series: 'defradb_fleet_member_version{instance="a",member="b",role="hub"}', values: 1x40}
      - {series: 'defradb_fleet_member_state{member="a",state="failing"}', values: 1x20 stale}
      - {series: 'defradb_fleet_member_state{member="b",state="failing"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StoreError"}', value: 1}]
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="FleetMemberFails",member="b"}', value: 1}]
  - name: backups stop, and a key nears its end
    interval: 1m
    input_series:
      - {series: 'defradb_backup_last_sent_seconds{instance="a"}', values: 60x1700}
      - {series: 'defradb_api_key_expiry_seconds{instance="a"}', values: 691200x1700}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 23h
        exp_samples: []
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 28h
        exp_samples: [{labels: '{alertname="BackupOld"}', value: 1}, {labels: '{alertname="ApiKeyExpires"}', value: 1}]
