{{- include "ashlar.completeValues" . -}}
# The JSON API and web UI. Unlike ashlar-controller, this Service lists only ready controllers.
apiVersion: v1
kind: Service
metadata:
  name: ashlar-api
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  {{- with .Values.controller.api.serviceAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  ports:
    - {name: api, port: {{ .Values.controller.api.port }}, targetPort: api, appProtocol: https}
{{- range $role, $verbs := dict "viewer" "get" "admin" "get, update" "tenant" "" }}
---
# Grant this with a ClusterRoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-{{ $role }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
rules:
  {{- if $verbs }}
  # The role itself, which the controllers check with a SubjectAccessReview.
  - apiGroups: [ashlar.io]
    resources: [api]
    verbs: [{{ $verbs }}]
  {{- end }}
  # kubectl ashlar finds the controllers, proves the user's identity, and connects.
  - apiGroups: [storage.k8s.io]
    resources: [csidrivers]
    resourceNames: [csi.ashlar.io]
    verbs: [get]
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [create]
  - apiGroups: [""]
    resources: [services/proxy]
    resourceNames: ["https:ashlar-api:api"]
    verbs: [get, create, update, patch, delete]
{{- end }}
