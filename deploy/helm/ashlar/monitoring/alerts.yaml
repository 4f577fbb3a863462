# A Prometheus rule file, which the chart wraps in a PrometheusRule.
# Controller series are aggregated, so that a change of leader does not restart an alert.
groups:
  - name: ashlar-volumes
    rules:
      - alert: AshlarVolumeDegraded
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Degraded"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A volume has reduced redundancy
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has a missing, stale or unreachable replica, or its node is unreachable.
          runbook_url: docs/reference/findings.md#volumedegraded
      - alert: AshlarVolumeBlocked
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Blocked"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Writes to a volume are blocked
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has fewer in-sync replicas than its failure mode needs.
          runbook_url: docs/reference/findings.md#volumeblocked
      - alert: AshlarVolumeFenceStuck
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Fencing"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A volume cannot fail over
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            cannot be attached until its previous node is fenced.
          runbook_url: docs/reference/findings.md#volumefencing
      - alert: AshlarVolumeOutOfSpace
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="OutOfSpace"})
        labels: {severity: critical}
        annotations:
          summary: Writes wait for space
          description: >-
            A pool with a replica of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            is full.
          runbook_url: docs/reference/findings.md#outofspace
      - alert: AshlarVolumeDataLost
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="DataLost"})
        labels: {severity: critical}
        annotations:
          summary: A volume has lost data
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has lost every in-sync replica, or some of its blocks have no intact replica.
          runbook_url: docs/reference/findings.md#datalost
      - alert: AshlarVolumeCorrupt
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="CorruptBlocks"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Corrupt blocks are not being repaired
          description: >-
            A replica of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has corrupt blocks that no other replica has repaired.
          runbook_url: docs/reference/findings.md#corruptblocks
      - alert: AshlarVolumeQuarantined
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Quarantined"})
        labels: {severity: critical}
        annotations:
          summary: A volume or one of its replicas is quarantined
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has crashed a node daemon repeatedly, or its record is invalid.
          runbook_url: docs/reference/findings.md#volumequarantined
      - alert: AshlarVolumeReplicasDiffer
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="ReplicasDiffer"})
        labels: {severity: critical}
        annotations:
          summary: The replicas of a volume differ
          description: >-
            The replicas of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            hold different data.
          runbook_url: docs/reference/findings.md#replicasdiffer
      - alert: AshlarVolumeUnverified
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Unverified"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The state of a replica is unknown
          description: >-
            A node with a replica of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            sends heartbeats, but does not report its replicas.
          runbook_url: docs/reference/findings.md#replicasunverified
      - alert: AshlarVolumeDeadMount
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="DeadMount"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A pod cannot use its volume
          description: >-
            The mount of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            lost its device or turned read-only.
          runbook_url: docs/reference/findings.md#deadmount
  - name: ashlar-nodes
    rules:
      - alert: AshlarPoolFilling
        expr: 1 - ashlar_pool_free_bytes / ashlar_pool_bytes > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A pool is over 80% full
          description: >-
            The pool of {{ or $labels.node $labels.instance }} is {{ $value | humanizePercentage }} full.
          runbook_url: docs/reference/findings.md#poolnearlyfull
      - alert: AshlarPoolFull
        expr: 1 - ashlar_pool_free_bytes / ashlar_pool_bytes > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pool is over 95% full
          description: >-
            The pool of {{ or $labels.node $labels.instance }} is {{ $value | humanizePercentage }} full. Writes are about to fail.
          runbook_url: docs/reference/findings.md#poolnearlyfull
      - alert: AshlarPoolFullSoon
        expr: predict_linear(ashlar_pool_free_bytes[6h], 24 * 3600) < 0 and 1 - ashlar_pool_free_bytes / ashlar_pool_bytes > 0.6
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A pool will be full within a day
          description: >-
            At the rate of the last six hours, the pool of {{ or $labels.node $labels.instance }} fills up within 24 hours.
          runbook_url: docs/reference/findings.md#poolnearlyfull
      - alert: AshlarRebuildNeedsSpace
        expr: max(ashlar_rebuild_missing_bytes) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Replicas cannot be rebuilt for lack of space
          description: >-
            {{ $value | humanize1024 }}B of free space is missing to rebuild all replicas.
          runbook_url: docs/reference/findings.md#rebuildneedsspace
      - alert: AshlarNoSpaceToRebuild
        expr: max by (kind) (ashlar_rebuild_forecast_missing_bytes) > 0 unless on () max(ashlar_rebuild_missing_bytes) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The loss of a node or zone could not be rebuilt
          description: >-
            After the loss of one {{ $labels.kind }}, the other nodes would lack up to {{ $value | humanize1024 }}B to rebuild its replicas.
          runbook_url: docs/reference/findings.md#nospacetorebuild
      - alert: AshlarDiskFull
        expr: 1 - ashlar_disk_free_bytes / ashlar_disk_bytes > 0.95 and ashlar_disk_failed == 0 and on (instance) 1 - ashlar_pool_free_bytes / ashlar_pool_bytes <= 0.95
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A disk is over 95% full
          description: >-
            Disk {{ $labels.disk }} of {{ or $labels.node $labels.instance }} is {{ $value | humanizePercentage }} full, although its pool has space.
          runbook_url: docs/reference/findings.md#diskfull
      - alert: AshlarDiskFailed
        expr: ashlar_disk_failed == 1
        labels: {severity: critical}
        annotations:
          summary: A disk has failed
          description: >-
            Disk {{ $labels.disk }} of {{ or $labels.node $labels.instance }} has failed.
          runbook_url: docs/reference/findings.md#diskfailed
      - alert: AshlarDiskCorruption
        expr: increase(ashlar_disk_corrupt_blocks_total[1h]) + increase(ashlar_disk_lost_map_nodes_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A disk returns corrupt data
          description: >-
            Disk {{ $labels.disk }} of {{ or $labels.node $labels.instance }} failed checksums in the last hour.
          runbook_url: docs/reference/findings.md#corruptblocks
      - alert: AshlarNodeUnreachable
        expr: max by (node) (ashlar_node_reachable) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A node is unreachable
          description: >-
            No controller receives heartbeats from {{ $labels.node }}.
          runbook_url: docs/reference/findings.md#nodeunreachable
      - alert: AshlarStorageNetworkDown
        expr: max by (node) (ashlar_node_unreachable_peers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The storage network fails
          description: >-
            {{ $labels.node }} cannot reach the replication port of nodes that send heartbeats.
          runbook_url: docs/reference/findings.md#storagenetworkdown
      - alert: AshlarLinkUnreliable
        expr: max by (node, peer) (ashlar_link_loss_ratio >= 0.01 or ashlar_link_outages >= 3)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A link loses packets or flaps
          description: >-
            The link from {{ $labels.node }} to {{ $labels.peer }} is unreliable.
          runbook_url: docs/reference/findings.md#linkunreliable
  - name: ashlar-progress
    rules:
      - alert: AshlarVolumeStalled
        expr: max by (volume, namespace, claim) (ashlar_volume_problem{problem="Stalled"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: I/O of a volume cannot complete
          description: >-
            Requests of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            wait, or a disk under an in-sync replica hangs.
          runbook_url: docs/reference/findings.md#volumestalled
      - alert: AshlarOperationStalled
        expr: max by (operation, phase) (ashlar_operation_stalled)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: An operation makes no progress
          description: >-
            Operation {{ $labels.operation }} is stalled in the phase {{ $labels.phase }}. 'ashlar status' says what it waits for.
          runbook_url: docs/reference/findings.md#operationstalled
      - alert: AshlarDiskStalled
        expr: max by (node, name) (ashlar_dependency_problem{code="DiskStalled"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk hangs
          description: >-
            A disk hangs{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#diskstalled
      - alert: AshlarDiskFailing
        expr: max by (node, name) (ashlar_dependency_problem{code="DiskFailing"})
        labels: {severity: warning}
        annotations:
          summary: A disk predicts its failure
          description: >-
            A disk predicts its failure{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#diskfailing
      - alert: AshlarDiskSlow
        expr: max by (node, name) (ashlar_dependency_problem{code="DiskSlow"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A disk is slow
          description: >-
            A disk is slow{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#diskslow
      - alert: AshlarLinkSlow
        expr: max by (node, name) (ashlar_dependency_problem{code="LinkSlow"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A replication link is slow
          description: >-
            A replication link is slow{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#linkslow
      - alert: AshlarStateDirectoryUnhealthy
        expr: max by (node, name) (ashlar_dependency_problem{code="StateDirectoryUnhealthy"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A state directory is slow, hangs or fails
          description: >-
            A state directory is slow, hangs or fails{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#statedirectoryunhealthy
      - alert: AshlarMetadataStoreUnhealthy
        expr: max by (node, name) (ashlar_dependency_problem{code="MetadataStoreUnhealthy"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The metadata store is slow, hangs or fails
          description: >-
            The metadata store is slow, hangs or fails{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#metadatastoreunhealthy
      - alert: AshlarBackupTargetUnhealthy
        expr: max by (node, name) (ashlar_dependency_problem{code="BackupTargetUnhealthy"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A backup target is slow, hangs or fails
          description: >-
            A backup target is slow, hangs or fails{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#backuptargetunhealthy
      - alert: AshlarKeyServiceUnhealthy
        expr: max by (node, name) (ashlar_dependency_problem{code="KeyServiceUnhealthy"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The key service is slow, hangs or refuses
          description: >-
            The key service is slow, hangs or refuses{{ with $labels.name }} ({{ . }}){{ end }}, as seen by {{ or $labels.node "a controller" }}.
          runbook_url: docs/reference/findings.md#keyserviceunhealthy
  - name: ashlar-controllers
    rules:
      - alert: AshlarNoLeader
        expr: absent(ashlar_leader == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No controller is leading
          description: >-
            Failover and repair are not running, or Prometheus cannot scrape the leader. Volume alerts cannot fire.
          runbook_url: docs/guides/troubleshooting.md#no-controller-is-leading
      - alert: AshlarRecordUnreadable
        expr: max(ashlar_records_unreadable) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A metadata record is unreadable
          description: >-
            The controllers cannot decode {{ $value }} of the metadata records.
          runbook_url: docs/reference/findings.md#recordunreadable
  - name: ashlar-backups
    rules:
      - alert: AshlarBackupOverdue
        expr: max by (volume, namespace, claim, schedule) (ashlar_backup_overdue_seconds) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last good backup is too old
          description: >-
            Volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.volume }}{{ end }}
            has no good backup from the last two runs of schedule {{ $labels.schedule }}.
          runbook_url: docs/guides/troubleshooting.md#backups-are-overdue
      - alert: AshlarBackupTargetUnavailable
        expr: max by (target) (ashlar_backup_target_available) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A backup target is unavailable
          description: >-
            Backups to {{ $labels.target }} and restores from it fail.
          runbook_url: docs/reference/findings.md#backuptargetunavailable
      - alert: AshlarBackupDamaged
        expr: max by (volume, name, namespace, claim, target) (ashlar_backups_damaged) > 0
        labels: {severity: warning}
        annotations:
          summary: Backups cannot be restored
          description: >-
            Target {{ $labels.target }} has lost objects that {{ $value }} of the backups of volume
            {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.name }}{{ end }} need.
          runbook_url: docs/reference/findings.md#backupfailed
      - alert: AshlarDrillFailed
        expr: max by (volume, name, namespace, claim, schedule) (ashlar_drill_failed) > 0
        labels: {severity: warning}
        annotations:
          summary: A backup failed its restore drill
          description: >-
            The last drilled backup of volume {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.name }}{{ end }}
            could not be restored, or its file system has errors.
          runbook_url: docs/reference/findings.md#drillfailed
      - alert: AshlarDrillOverdue
        expr: max by (volume, name, namespace, claim, schedule) (ashlar_drill_overdue) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The last proven restore is too old
          description: >-
            Two drills of schedule {{ $labels.schedule }} were due since a backup of volume
            {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.name }}{{ end }} last passed one.
          runbook_url: docs/reference/findings.md#drilloverdue
      - alert: AshlarStandbyOld
        expr: max by (volume, name, namespace, claim) (ashlar_standby_overdue_seconds) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A standby holds old data
          description: >-
            Standby {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.name }}{{ end }}
            is older than its source's backup interval explains.
          runbook_url: docs/reference/findings.md#standbyold
      - alert: AshlarStandbyStuck
        expr: max by (volume, name, namespace, claim) (ashlar_standby_stuck) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A standby cannot apply newer backups
          description: >-
            Standby {{ if $labels.claim }}{{ $labels.namespace }}/{{ $labels.claim }}{{ else }}{{ $labels.name }}{{ end }}
            does not follow its source.
          runbook_url: docs/reference/findings.md#standbystuck
      - alert: AshlarMirrorLagging
        expr: max by (mirror, namespace) (ashlar_mirror_overdue_seconds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A mirror holds old data
          description: Mirror {{ $labels.mirror }} lags more than its source's backup interval explains.
          runbook_url: docs/reference/findings.md#mirrorlagging
      - alert: AshlarMirrorStuck
        expr: max by (mirror, namespace) (ashlar_mirror_stuck) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A mirror needs attention
          description: Mirror {{ $labels.mirror }} cannot follow its source, or cannot change its role.
          runbook_url: docs/reference/findings.md#mirrorstuck
      - alert: AshlarCertificateExpiring
        expr: >-
          min by (certificate, node) (ashlar_certificate_expiry_seconds{certificate="authority"}) < 90 * 86400
          or min by (certificate, node) (ashlar_certificate_expiry_seconds) < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A certificate expires soon
          description: >-
            The {{ $labels.certificate }} certificate{{ if $labels.node }} of {{ $labels.node }}{{ end }}
            has {{ $value | humanizeDuration }} left.
          runbook_url: docs/reference/findings.md#certificateexpiring
