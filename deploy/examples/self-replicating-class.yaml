# A class for applications that replicate themselves, such as Kafka, ZooKeeper and MongoDB: one copy for each member.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-self-replicating
provisioner: csi.ashlar.io
parameters:
  ashlar.io/replicas: "0"
  # A drain then copies nothing, but a member's data is lost if its drained machine is deleted.
  # ashlar.io/stay-on-drain: "true"
  csi.storage.k8s.io/fstype: xfs
reclaimPolicy: Delete
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
mountOptions: [noatime]
