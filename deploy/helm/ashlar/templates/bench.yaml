# For the Job of "kubectl ashlar bench", which runs as user 0. It has no rights in the API.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-bench
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
automountServiceAccountToken: false
