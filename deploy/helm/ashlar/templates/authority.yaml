# The certificate authority of the daemons. The first controller creates it. If a deployment tool empties these objects, the
# controllers refill them from the Secret ashlar-ca-copy, which is not part of the chart.
apiVersion: v1
kind: Secret
metadata:
  name: ashlar-ca
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar-ca
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
