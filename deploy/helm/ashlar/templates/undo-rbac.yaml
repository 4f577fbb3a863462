# What the controllers need to restore a claim from the trash, and to rewind one.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-undo
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
rules:
  # Only the claims of expired branches are deleted.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [create, delete]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # Under a storage quota, a claim gets no more data than it requests.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  # A rewind or a replacement deletes the claim's pods, and the attachments that they leave behind.
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [delete]
  # A Job's pod is deleted only if the Job has retries left.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get]
  # A rewind scales a workload only to have an encrypted volume staged again. The scale subresource cannot change what a workload runs.
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets]
    verbs: [get]
  - apiGroups: [apps]
    resources: [deployments/scale, replicasets/scale, statefulsets/scale]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-undo
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-undo}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
