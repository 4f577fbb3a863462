# A bucket, nightly backups of one namespace, and a class that makes a VolumeSnapshot a backup. See docs/guides/backup.md.
apiVersion: ashlar.io/v1alpha1
kind: AshlarBackupTarget
metadata: {name: offsite}
spec:
  url: s3://backups/production
  endpoint: https://s3.example.invalid
  secret: ashlar-backup
---
apiVersion: ashlar.io/v1alpha1
kind: AshlarSchedule
metadata: {name: nightly}
spec:
  cron: "30 2 * * *"
  target: offsite
  namespace: shop
  keep: 14
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: ashlar-backup}
driver: csi.ashlar.io
# With Delete, deleting a namespace deletes its backups.
deletionPolicy: Retain
parameters: {ashlar.io/backup-target: offsite}
