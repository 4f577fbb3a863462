{{- include "ashlar.completeValues" . -}}
{{- if include "ashlar.snapshotMetadata.enabled" . }}
{{- $values := .Values.sidecars.snapshotMetadata }}
{{- if not (include "ashlar.snapshots" .) }}
{{- fail "sidecars.snapshotMetadata needs snapshots: install the snapshot CRDs, or set sidecars.snapshotter.enabled=true" }}
{{- end }}
{{- if and (lookup "v1" "Namespace" "" "kube-system") (not (.Capabilities.APIVersions.Has "cbt.storage.k8s.io/v1beta1")) }}
{{- fail "sidecars.snapshotMetadata needs the CRD snapshotmetadataservices.cbt.storage.k8s.io (v1beta1): install it from kubernetes-csi/external-snapshot-metadata" }}
{{- end }}
{{- if ne (empty $values.tlsSecret) (empty $values.caCert) }}
{{- fail "sidecars.snapshotMetadata: set both tlsSecret and caCert, or neither" }}
{{- end }}
{{- $host := printf "ashlar-snapshot-metadata.%s.svc" .Release.Namespace }}
{{- $caCert := $values.caCert | default "" | b64enc }}
{{- if not $values.tlsSecret }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace "ashlar-snapshot-metadata").data }}
{{- if not $data }}
{{- $ca := genCA "ashlar-snapshot-metadata-ca" 3650 }}
{{- $server := genSignedCert "ashlar-snapshot-metadata" nil (list $host) 3650 $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $server.Cert) "tls.key" (b64enc $server.Key) }}
{{- end }}
{{- $caCert = get $data "ca.crt" }}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: ashlar-snapshot-metadata
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
data: {{- toYaml $data | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: ashlar-snapshot-metadata
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  ports:
    - {name: grpc, port: 6443, targetPort: snapshot-meta}
---
# Backup tools look this up by the driver's name.
apiVersion: cbt.storage.k8s.io/v1beta1
kind: SnapshotMetadataService
metadata:
  name: csi.ashlar.io
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  address: {{ $host }}:6443
  audience: ashlar-snapshot-metadata
  caCert: {{ $caCert }}
---
# The sidecar's other rights, to review callers and to read snapshots, are those of ashlar-controller.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-snapshot-metadata
  labels: {{- include "ashlar.labels" . | nindent 4 }}
rules:
  - apiGroups: [cbt.storage.k8s.io]
    resources: [snapshotmetadataservices]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-snapshot-metadata
  labels: {{- include "ashlar.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-snapshot-metadata}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
{{- end }}
