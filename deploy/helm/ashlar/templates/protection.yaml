{{- if .Values.protectRecords }}
# A record that is changed or deleted by hand takes data along. This ends with the installation; the records stay.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-records
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [ashlar.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: ["*"]
    # Users write these.
    excludeResourceRules:
      - apiGroups: [ashlar.io]
        apiVersions: ["*"]
        operations: ["*"]
        resources: [ashlarbackuptargets, ashlarschedules, ashlarmirrors, {{ include "ashlar.declaredKinds" . }}]
  validations:
    - expression: request.userInfo.username == "system:serviceaccount:{{ .Release.Namespace }}:ashlar-controller"
      message: >-
        records of Ashlar are written by its controllers only: change or delete the PersistentVolumeClaim instead
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-records
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  policyName: ashlar-records
  validationActions: [Deny]
{{- end }}
