{{- include "ashlar.completeValues" . -}}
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
  storageCapacity: {{ .Values.storageCapacity }}
  fsGroupPolicy: File
  # Shared volumes ignore the kubelet's context option. NFS 4.1 has no labels, so they were never relabelled either.
  seLinuxMount: {{ .Values.seLinuxMount }}
  requiresRepublish: false
  volumeLifecycleModes: [Persistent]
{{- if .Values.storageClass.create }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .Values.storageClass.name }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
    {{- with include "ashlar.isDefaultClass" . }}
  annotations:
    storageclass.kubernetes.io/is-default-class: {{ quote . }}
    {{- else }}
    # The controllers mark it as the default unless the cluster has one.
    ashlar.io/default-class: auto
    {{- end }}
provisioner: csi.ashlar.io
parameters: {{- include "ashlar.classParameters" . | nindent 2 }}
reclaimPolicy: {{ .Values.storageClass.reclaimPolicy }}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
{{- end }}
