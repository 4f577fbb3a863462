apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.ashlar.io
  # Where kubectl ashlar finds the controllers.
  annotations:
    ashlar.io/namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  attachRequired: true
  podInfoOnMount: false
  storageCapacity: {{ .Values.storageCapacity | default false }}
  fsGroupPolicy: File
  # Mounts with a label need the machine's SELinux configuration in the pod: the kubelet labels the files instead.
  seLinuxMount: false
  requiresRepublish: false
  volumeLifecycleModes: [Persistent]
{{- if .Values.storageClass.create }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .Values.storageClass.name }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    storageclass.kubernetes.io/is-default-class: {{ .Values.storageClass.default | quote }}
provisioner: csi.ashlar.io
parameters:
  ashlar.io/replicas: {{ .Values.storageClass.replicas | quote }}
  csi.storage.k8s.io/fstype: {{ .Values.storageClass.fsType }}
reclaimPolicy: {{ .Values.storageClass.reclaimPolicy }}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
{{- end }}
