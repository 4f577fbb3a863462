# GKE admits pods of these priorities only where a quota covers them. It limits nothing.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: ashlar-critical
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  hard: {pods: "1G"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}
