{{- include "ashlar.completeValues" . -}}
{{- if .Values.protectRecords }}
# A record that is changed by hand takes data along. This ends with the installation, and the guards stay.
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
      # The guards decide these.
      - {apiGroups: [ashlar.io], apiVersions: ["*"], operations: [DELETE], resources: [ashlarvolumes, ashlarnodes, ashlarclusters]}
  validations:
    # Others may change only annotations, such as the one that lifts the guards.
    - expression: >-
        request.userInfo.username == "system:serviceaccount:{{ .Release.Namespace }}:ashlar-controller" ||
        (request.operation == "UPDATE" && object.?spec == oldObject.?spec && object.?status == oldObject.?status &&
        object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences)
      message: >-
        records of Ashlar are written by its controllers only: use the PersistentVolumeClaim or "kubectl ashlar" instead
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
