# A namespace opts in to snapshot hooks with a RoleBinding of this role to the service account ashlar-controller.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-hooks
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
rules:
  - apiGroups: [""]
    resources: [pods/exec]
    verbs: [get, create]
  # A label marks the pods whose post-snapshot hook is due.
  - apiGroups: [""]
    resources: [pods]
    verbs: [patch]
