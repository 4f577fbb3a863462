# Replicas stay on SSD nodes in two zones, one in each. Pods can run in any zone.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-zonal
provisioner: csi.ashlar.io
parameters:
  ashlar.io/fixed-topology: "true"
  ashlar.io/node-selector: disk=ssd
allowedTopologies:
  - matchLabelExpressions:
      - key: topology.kubernetes.io/zone
        values: [a, b]
# With WaitForFirstConsumer, name the zones in the node-selector instead.
volumeBindingMode: Immediate
allowVolumeExpansion: true
