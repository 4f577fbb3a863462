{{- include "ashlar.completeValues" . -}}
{{- if .Values.vault.address }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar-vault
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
data:
  address: {{ .Values.vault.address | quote }}
  auth-mount: {{ .Values.vault.authMount | quote }}
  namespace: {{ .Values.vault.namespace | quote }}
  ca.crt: {{ .Values.vault.ca | quote }}
{{- end }}
