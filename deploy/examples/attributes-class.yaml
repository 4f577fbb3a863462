# Changes a volume in use (Kubernetes 1.34 or later):
#   kubectl patch pvc data -p '{"spec": {"volumeAttributesClassName": "ashlar-important"}}'
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata:
  name: ashlar-important
driverName: csi.ashlar.io
parameters:
  # Copies besides the first.
  ashlar.io/replicas: "2"
  ashlar.io/compression: lz4
