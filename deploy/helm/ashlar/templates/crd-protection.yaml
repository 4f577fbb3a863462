{{- if .Values.protectRecords }}
{{- $name := printf "ashlar-definitions.%s.%s" .Release.Name .Release.Namespace }}
# Deleting a definition deletes its records. The policy outlives the release, as the records do, and applies only while a
# volume exists: volumes are its parameters.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  # It cannot be evaluated once the definition of volumes is gone.
  failurePolicy: Ignore
  paramKind: {apiVersion: ashlar.io/v1alpha1, kind: AshlarVolume}
  matchConstraints:
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: ["*"]
        operations: [DELETE]
        resources: [customresourcedefinitions]
  matchConditions:
    - name: ashlar
      expression: oldObject.spec.group == "ashlar.io"
  validations:
    - expression: oldObject.metadata.?annotations[?"ashlar.io/allow-deletion"].orValue("") == "true"
      message: >-
        Ashlar volumes exist, and this definition holds their metadata. Delete the volumes first, or annotate the
        definition with ashlar.io/allow-deletion=true
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: {{ $name }}
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
