# Encrypted volumes under a wrapping key of your own; docs/guides/encryption.md shows how to create its Secret.
# Without the secret parameters, volumes use the generated cluster key and need no set-up.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-encrypted
provisioner: csi.ashlar.io
parameters:
  ashlar.io/encryption: "true"
  # For the controller, which makes each volume's own key, and for the node that uses it.
  csi.storage.k8s.io/provisioner-secret-name: ashlar-encryption
  csi.storage.k8s.io/provisioner-secret-namespace: ashlar
  csi.storage.k8s.io/node-stage-secret-name: ashlar-encryption
  csi.storage.k8s.io/node-stage-secret-namespace: ashlar
  # For repairing a dead mount after the node has lost the volume's key.
  csi.storage.k8s.io/node-publish-secret-name: ashlar-encryption
  csi.storage.k8s.io/node-publish-secret-namespace: ashlar
reclaimPolicy: Delete
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
