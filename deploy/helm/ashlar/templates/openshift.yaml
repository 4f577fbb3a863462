{{- include "ashlar.completeValues" . -}}
{{- /* Always rendered: other clusters ignore these rights, and helm template cannot detect OpenShift. */}}
{{- $accounts := dict
  "anyuid" (list "ashlar-bench")
  "privileged" (list "ashlar-node" "ashlar-device-holder" "ashlar-nfs-gateway")
  "nonroot-v2" (list "ashlar-controller") }}
{{- if .Values.drainProtection.enabled }}
{{- $_ := set $accounts "nonroot-v2" (list "ashlar-controller" "ashlar-drain-guard") }}
{{- end }}
{{- if .Values.controller.hostNetwork }}
{{- $_ := set $accounts "privileged" (append $accounts.privileged "ashlar-controller") }}
{{- end }}
{{- range $constraint, $names := $accounts }}
---
# OpenShift's default security context constraint allows neither host access nor a fixed user ID.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-scc-{{ $constraint }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
rules:
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [{{ $constraint }}]
    verbs: [use]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-scc-{{ $constraint }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ashlar-scc-{{ $constraint }}}
subjects:
  {{- range $names }}
  - {kind: ServiceAccount, name: {{ . }}, namespace: {{ $.Release.Namespace }}}
  {{- end }}
{{- end }}
