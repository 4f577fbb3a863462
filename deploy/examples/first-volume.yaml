# A volume of the chart's class, and a pod that writes to it every second.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: first-volume
spec:
  storageClassName: ashlar
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: v1
kind: Pod
metadata:
  name: first-volume
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: writer
      image: busybox:stable
      command: [sh, -c, "while date >>/data/dates; do sync /data/dates; sleep 1; done"]
      readinessProbe:
        exec: {command: [sh, -c, "test -s /data/dates"]}
      volumeMounts:
        - {name: data, mountPath: /data}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: first-volume}
