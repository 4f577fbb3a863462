# Copies the claim "old-data" of any driver to a new Ashlar claim, and compares them. Stop the application first.
# "kubectl ashlar migrate" does this under the same claim name: see docs/guides/migrate.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: new-data}
spec:
  storageClassName: ashlar
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: batch/v1
kind: Job
metadata: {name: move-claim}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: copy
          image: busybox:stable
          command:
            - sh
            - -ec
            - |
              sums() { (cd "$1" && find . -type f -exec sha256sum {} + >"$2"); }
              cp -a /old/. /new/
              sync -f /new
              sums /old /tmp/old
              sums /new /tmp/new
              sort /tmp/old >/tmp/expected
              sort /tmp/new | cmp /tmp/expected -
          volumeMounts:
            - {name: old, mountPath: /old, readOnly: true}
            - {name: new, mountPath: /new}
      volumes:
        - {name: old, persistentVolumeClaim: {claimName: old-data}}
        - {name: new, persistentVolumeClaim: {claimName: new-data}}
