{{- /* A service account that exists while a hook runs. Takes the root, a name, the hook, and the rules of a Role and a ClusterRole. */}}
{{- define "ashlar.hookAccount" }}
{{- $annotations := dict "helm.sh/hook" .hook "helm.sh/hook-weight" "-2" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $global := dict "name" .name "labels" (include "ashlar.labels" .root | fromYaml) "annotations" $annotations }}
{{- $namespaced := set (deepCopy $global) "namespace" .root.Release.Namespace }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- toYaml $namespaced | nindent 2 }}
{{- range $kind, $rules := .rules }}
{{- $metadata := deepCopy (ternary $namespaced $global (eq $kind "Role")) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{- toYaml $metadata | nindent 2 }}
rules: {{- toYaml $rules | nindent 2 }}
---
{{- $_ := set $metadata.annotations "helm.sh/hook-weight" "-1" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $.name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $.name }}, namespace: {{ $.root.Release.Namespace }}}
{{- end }}
{{- end }}
