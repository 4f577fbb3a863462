# A claim for pods on several nodes, whose kernels need an NFS 4.1 client (docs/guides/shared-volumes.md).
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shared
spec:
  accessModes: [ReadWriteMany]
  storageClassName: ashlar
  resources:
    requests: {storage: 1Gi}
