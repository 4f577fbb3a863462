# Refuses the objects of a release that does not support the cluster's feature level, before any daemon is stopped for it.
# A hook cannot do this: a rollback runs the hooks of the older release.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-rollback
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
spec:
  # Without the level, nothing is known to be too old.
  failurePolicy: Ignore
  paramKind: {apiVersion: ashlar.io/v1alpha1, kind: AshlarCluster}
  matchConstraints:
    objectSelector:
      matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/instance: {{ quote .Release.Name }}}
    # Helm continues after a refused object, so all of them are refused.
    resourceRules:
      - apiGroups: ["", apps, policy, rbac.authorization.k8s.io, storage.k8s.io, admissionregistration.k8s.io, monitoring.coreos.com]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: ["*"]
    # Kubernetes copies the labels to these.
    excludeResourceRules:
      - {apiGroups: ["", apps], apiVersions: ["*"], operations: ["*"], resources: [pods, endpoints, replicasets, controllerrevisions]}
  variables:
    # The first two releases have no label for their level.
    {{- range $name, $object := dict "supported" "object" "supportedBefore" "oldObject" }}
    - name: {{ $name }}
      expression: >-
        int({{ $object }}.metadata.labels[?"ashlar.io/supported-feature-level"].orValue(
          {"0.1.0": "1", "0.2.0": "2"}[{{ $object }}.metadata.labels["app.kubernetes.io/version"]]))
    {{- end }}
  validations:
    - expression: >-
        variables.supported >= params.status.record.level ||
        (oldObject != null && variables.supported >= variables.supportedBefore)
      messageExpression: >-
        "too late to roll back: the cluster is at feature level " + string(params.status.record.level) +
        ", and this Ashlar release supports only " + string(variables.supported) + ". Return to the newer release"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-rollback
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
spec:
  policyName: ashlar-rollback
  paramRef: {name: features, parameterNotFoundAction: Allow}
  validationActions: [Deny]
