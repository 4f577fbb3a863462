# For "promtool test rules": every alert fires, and routine events fire none.
rule_files: [../../../../deploy/helm/ashlar/monitoring/alerts.yaml]
tests:
  - name: a short reboot, a follower and a compute-only node are quiet
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x120'}
      - {series: 'ashlar_leader{instance="follower"}', values: '0x120'}
      - {series: 'ashlar_volume_problem{volume="v", namespace="shop", claim="db", problem="Degraded"}', values: '1x3 stale'}
      - {series: 'ashlar_node_reachable{node="a"}', values: '0x3 1x116'}
      - {series: 'ashlar_node_unreachable_peers{node="a"}', values: '1x3 0x116'}
      - {series: 'ashlar_pool_bytes{instance="a"}', values: '0x120'}
      - {series: 'ashlar_pool_free_bytes{instance="a"}', values: '0x120'}
      - {series: 'ashlar_backup_overdue_seconds{volume="v", namespace="shop", claim="db"}', values: '0x120'}
      - {series: 'ashlar_backups_damaged{volume="v", name="db", target="s3"}', values: '0x120'}
      - {series: 'ashlar_drill_failed{volume="v", name="db", schedule="daily"}', values: '0x120'}
      - {series: 'ashlar_drill_overdue{volume="v", name="db", schedule="daily"}', values: '1x3 0x116'}
      - {series: 'ashlar_standby_overdue_seconds{volume="s", name="standby"}', values: '0x120'}
      - {series: 'ashlar_standby_stuck{volume="s", name="standby"}', values: '1x3 0x116'}
      - {series: 'ashlar_mirror_overdue_seconds{mirror="shop"}', values: '9x3 0x116'}
      - {series: 'ashlar_mirror_stuck{mirror="shop"}', values: '1x3 0x116'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples: []

  - name: stalls and unhealthy dependencies
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x20'}
      - {series: 'ashlar_volume_problem{volume="v", problem="Stalled"}', values: '1x20'}
      - {series: 'ashlar_operation_stalled{operation="o", phase="p"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="DiskStalled", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="DiskFailing", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="DiskSlow", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="LinkSlow", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="StateDirectoryUnhealthy", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="MetadataStoreUnhealthy", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="BackupTargetUnhealthy", node="a", name="n"}', values: '1x20'}
      - {series: 'ashlar_dependency_problem{code="KeyServiceUnhealthy", node="a", name="n"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="AshlarVolumeStalled"}', value: 1}
          - {labels: '{alertname="AshlarOperationStalled"}', value: 1}
          - {labels: '{alertname="AshlarDiskStalled"}', value: 1}
          - {labels: '{alertname="AshlarDiskFailing"}', value: 1}
          - {labels: '{alertname="AshlarDiskSlow"}', value: 1}
          - {labels: '{alertname="AshlarLinkSlow"}', value: 1}
          - {labels: '{alertname="AshlarStateDirectoryUnhealthy"}', value: 1}
          - {labels: '{alertname="AshlarMetadataStoreUnhealthy"}', value: 1}
          - {labels: '{alertname="AshlarBackupTargetUnhealthy"}', value: 1}
          - {labels: '{alertname="AshlarKeyServiceUnhealthy"}', value: 1}

  - name: volume problems, across a change of leader
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x120'}
      - {series: 'ashlar_volume_problem{volume="v", namespace="shop", claim="db", problem="Degraded", instance="old"}', values: '1x2 stale'}
      - {series: 'ashlar_volume_problem{volume="v", namespace="shop", claim="db", problem="Degraded", instance="new"}', values: '_x3 1x5'}
      - {series: 'ashlar_volume_problem{volume="w", problem="Blocked"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="Fencing"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="OutOfSpace"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="DataLost"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="DeadMount"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="CorruptBlocks"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="Unverified"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="ReplicasDiffer"}', values: '1x6'}
      - {series: 'ashlar_volume_problem{volume="w", problem="Quarantined"}', values: '1x6'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="AshlarVolumeDegraded"}', value: 1}
          - {labels: '{alertname="AshlarVolumeBlocked"}', value: 1}
          - {labels: '{alertname="AshlarVolumeFenceStuck"}', value: 1}
          - {labels: '{alertname="AshlarVolumeOutOfSpace"}', value: 1}
          - {labels: '{alertname="AshlarVolumeDataLost"}', value: 1}
          - {labels: '{alertname="AshlarVolumeDeadMount"}', value: 1}
          - {labels: '{alertname="AshlarVolumeCorrupt"}', value: 1}
          - {labels: '{alertname="AshlarVolumeUnverified"}', value: 1}
          - {labels: '{alertname="AshlarVolumeReplicasDiffer"}', value: 1}
          - {labels: '{alertname="AshlarVolumeQuarantined"}', value: 1}

  - name: a pool fills up
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x120'}
      - {series: 'ashlar_pool_bytes{instance="a"}', values: '400x120'}
      - {series: 'ashlar_pool_free_bytes{instance="a"}', values: '140-1x130'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="AshlarPoolFullSoon"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 123m
        exp_samples:
          - {labels: '{alertname="AshlarPoolFullSoon"}', value: 1}
          - {labels: '{alertname="AshlarPoolFilling"}', value: 1}
          - {labels: '{alertname="AshlarPoolFull"}', value: 1}

  - name: a node could not be rebuilt, and then fails
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x120'}
      - {series: 'ashlar_rebuild_forecast_missing_bytes{kind="node", name="a"}', values: '100x60'}
      - {series: 'ashlar_rebuild_forecast_missing_bytes{kind="node", name="b"}', values: '200x60'}
      - {series: 'ashlar_rebuild_forecast_missing_bytes{kind="zone", name="z"}', values: '0x60'}
      - {series: 'ashlar_rebuild_missing_bytes', values: '0x40 100x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="AshlarNoSpaceToRebuild"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="AshlarRebuildNeedsSpace"}', value: 1}

  - name: bad disks in a pool with space
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x120'}
      - {series: 'ashlar_pool_bytes{instance="a"}', values: '400x20'}
      - {series: 'ashlar_pool_free_bytes{instance="a"}', values: '300x20'}
      - {series: 'ashlar_disk_bytes{instance="a", disk="d"}', values: '100x20'}
      - {series: 'ashlar_disk_free_bytes{instance="a", disk="d"}', values: '1x20'}
      - {series: 'ashlar_disk_failed{instance="a", disk="d"}', values: '0x16 1'}
      - {series: 'ashlar_disk_corrupt_blocks_total{instance="a", disk="d"}', values: '0 2x19'}
      - {series: 'ashlar_disk_lost_map_nodes_total{instance="a", disk="d"}', values: '0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="AshlarDiskFull"}', value: 1}
          - {labels: '{alertname="AshlarDiskCorruption"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="AshlarDiskFailed"}', value: 1}
          - {labels: '{alertname="AshlarDiskCorruption"}', value: 1}

  - name: drills
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '1x70'}
      - {series: 'ashlar_drill_failed{volume="v", name="db", schedule="daily"}', values: '1x70'}
      - {series: 'ashlar_drill_overdue{volume="v", name="db", schedule="daily"}', values: '1x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="AshlarDrillFailed"}', value: 1}
          - {labels: '{alertname="AshlarDrillOverdue"}', value: 1}

  - name: control plane and backups
    interval: 1m
    input_series:
      - {series: 'ashlar_leader', values: '0x20'}
      - {series: 'ashlar_node_reachable{node="a"}', values: '0x20'}
      - {series: 'ashlar_node_unreachable_peers{node="b"}', values: '1x20'}
      - {series: 'ashlar_link_loss_ratio{node="b", peer="c"}', values: '0.03x20'}
      - {series: 'ashlar_records_unreadable', values: '1x20'}
      - {series: 'ashlar_backup_overdue_seconds{volume="v", namespace="shop", claim="db", schedule="daily"}', values: '0+60x20'}
      - {series: 'ashlar_backup_target_available{target="s3"}', values: '0x20'}
      - {series: 'ashlar_backups_damaged{volume="v", name="db", target="s3"}', values: '2x20'}
      - {series: 'ashlar_standby_overdue_seconds{volume="s", name="standby"}', values: '0+60x20'}
      - {series: 'ashlar_standby_stuck{volume="s", name="standby"}', values: '1x20'}
      - {series: 'ashlar_mirror_overdue_seconds{mirror="shop"}', values: '0+60x20'}
      - {series: 'ashlar_mirror_stuck{mirror="shop"}', values: '1x20'}
      - {series: 'ashlar_certificate_expiry_seconds{certificate="authority"}', values: '3000000x20'}
      - {series: 'ashlar_certificate_expiry_seconds{certificate="node", node="a"}', values: '3000000x20'}
      - {series: 'ashlar_certificate_expiry_seconds{certificate="node", node="b"}', values: '3000x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="AshlarNoLeader"}', value: 1}
          - {labels: '{alertname="AshlarNodeUnreachable"}', value: 1}
          - {labels: '{alertname="AshlarStorageNetworkDown"}', value: 1}
          - {labels: '{alertname="AshlarLinkUnreliable"}', value: 1}
          - {labels: '{alertname="AshlarRecordUnreadable"}', value: 1}
          - {labels: '{alertname="AshlarBackupOverdue"}', value: 1}
          - {labels: '{alertname="AshlarBackupTargetUnavailable"}', value: 1}
          - {labels: '{alertname="AshlarBackupDamaged"}', value: 1}
          - {labels: '{alertname="AshlarStandbyOld"}', value: 1}
          - {labels: '{alertname="AshlarStandbyStuck"}', value: 1}
          - {labels: '{alertname="AshlarMirrorLagging"}', value: 1}
          - {labels: '{alertname="AshlarMirrorStuck"}', value: 1}
          - {labels: '{alertname="AshlarCertificateExpiring"}', value: 2}
