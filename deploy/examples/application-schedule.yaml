# An administrator lets a namespace use the target of backup.yaml.
apiVersion: ashlar.io/v1alpha1
kind: AshlarSchedulePolicy
metadata: {name: teams}
spec:
  namespaces: [default]
  targets: [offsite]
---
# The application then ships this with its claims.
apiVersion: ashlar.io/v1alpha1
kind: AshlarClaimSchedule
metadata: {name: nightly, namespace: default}
spec:
  cron: "30 2 * * *"
  group: true
  target: offsite
  keep: 14
