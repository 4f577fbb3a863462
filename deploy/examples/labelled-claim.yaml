# A claim whose labels say more than its class: they win. Editing a label changes the volume; removing it does not.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: scratch
  labels:
    # One copy only: as fast as the disk, and lost with it.
    ashlar.io/replicas: "0"
spec:
  storageClassName: ashlar
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
