{{- include "ashlar.completeValues" . -}}
{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
# Egress stays open: the controllers call the nodes, the API server and key services, whose addresses the chart does not know.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
    - ports: [{port: control}, {port: webhook}, {port: http}, {port: api}, {port: snapshot-meta}]
      {{- with $policy.clusterFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with $policy.apiFrom }}
    - ports: [{port: api}, {port: snapshot-meta}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with $policy.metricsFrom }}
    - ports: [{port: http}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
---
# These pods use no network.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ashlar-isolated
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ashlar}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [device-holder, drain-guard, image-pre-pull, pool-claim]}
  policyTypes: [Ingress, Egress]
{{- end }}
