# A machine's disk that shares the blocks of the imported image "debian" (docs/guides/virtual-machines.md).
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: web1
spec:
  storageClassName: ashlar-vm
  accessModes: [ReadWriteMany]
  volumeMode: Block
  resources: {requests: {storage: 20Gi}}
  dataSource: {kind: PersistentVolumeClaim, name: debian}
