{{- include "ashlar.completeValues" . -}}
{{- $monitoring := .Values.monitoring }}
{{- $labels := merge (include "ashlar.labels" . | fromYaml) $monitoring.labels }}
{{- if ($monitoring.podMonitors).enabled }}
{{- range list "controller" "node" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: ashlar-{{ . }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: {{ . }}}
  podMetricsEndpoints:
    - port: http
      interval: {{ $monitoring.podMonitors.interval }}
      # Keeps the claim's namespace, which the pod's would replace.
      honorLabels: true
      {{- if eq . "node" }}
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node}
      {{- end }}
      {{- with $monitoring.podMonitors.metricRelabelings }}
      metricRelabelings: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- if ($monitoring.alerts).enabled }}
{{- $docs := $monitoring.alerts.docsUrl | default "docs" | trimSuffix "/" }}
{{- $file := .Files.Get "monitoring/alerts.yaml" | replace "runbook_url: docs" (print "runbook_url: " $docs) }}
{{- $disabled := $monitoring.alerts.disabled }}
{{- range $disabled }}
{{- if not (contains (printf "alert: %s\n" .) $file) }}
{{- fail (printf "monitoring.alerts.disabled: there is no alert %q. See docs/reference/events.md for the names." .) }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ashlar
  namespace: {{ .Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  groups:
    {{- range (fromYaml $file).groups }}
    {{- $rules := list }}
    {{- range .rules }}
    {{- if not (has .alert $disabled) }}{{ $rules = append $rules . }}{{ end }}
    {{- end }}
    - name: {{ .name }}
      rules: {{- toYaml $rules | nindent 8 }}
    {{- end }}
{{- end }}
{{- if ($monitoring.dashboard).enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar-dashboard
  namespace: {{ $monitoring.dashboard.namespace | default .Release.Namespace }}
  labels: {{- merge (dict) $labels (dict "grafana_dashboard" "1") | toYaml | nindent 4 }}
data:
  ashlar.json: | {{- .Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
