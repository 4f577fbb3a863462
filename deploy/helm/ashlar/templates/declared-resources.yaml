{{- /* The kinds whose definitions are generated from the controller's types. */}}
{{- define "ashlar.declaredKinds" }}ashlaroperations, ashlarclaimschedules, ashlarschedulepolicies{{ end }}
{{- $kinds := include "ashlar.declaredKinds" . | splitList ", " }}
# The controllers read what users declare, and write only its status.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-controller-resources
  labels: {{- include "ashlar.labels" . | nindent 4 }}
rules:
  - apiGroups: [ashlar.io]
    resources: [{{ join ", " $kinds }}]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.io]
    resources: [{{ join "/status, " $kinds }}/status]
    verbs: [update]
  # Helm does not add definitions in an upgrade, so the controllers do.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [{{ join ".ashlar.io, " $kinds }}.ashlar.io]
    verbs: [get, create, patch]
  # An operation runs only if this policy has checked its creator.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [ashlar-operations]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-controller-resources
  labels: {{- include "ashlar.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-controller-resources}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
{{- range $role, $verbs := dict "view" "get, list, watch" "edit" "get, list, watch, create, update, patch, delete, deletecollection" }}
---
# Kubernetes adds this to its built-in role {{ $role }}, and to those that include it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-resources-{{ $role }}
  labels:
    {{- include "ashlar.labels" $ | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
rules:
  - apiGroups: [ashlar.io]
    resources: [ashlaroperations, ashlarclaimschedules]
    verbs: [{{ $verbs }}]
{{- end }}
---
# Only admission knows who creates an operation. This asks for the rights that the API asks for; the spec is immutable.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-operations
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.io], apiVersions: ["*"], operations: [CREATE], resources: [ashlaroperations]}
  variables:
    - {name: admin, expression: 'authorizer.group("ashlar.io").resource("api").check("update").allowed()'}
  validations:
    {{- /* One right in each expression: the cost limit allows only two checks. */}}
    {{- range $right := list
      "any list persistentvolumeclaims request.namespace"
      "any create persistentvolumeclaims request.namespace"
      "any update persistentvolumeclaims request.namespace"
      "branch create pods request.namespace"
      "branch create persistentvolumeclaims object.spec.branch.into"
      "branch update persistentvolumeclaims object.spec.branch.into"
      "restoreClaims create pods request.namespace"
      "restoreClaims create persistentvolumeclaims object.spec.restoreClaims.into"
      "restoreClaims update persistentvolumeclaims object.spec.restoreClaims.into" }}
    {{- with splitList " " $right }}
    - expression: >-
        {{ if ne (first .) "any" }}!object.spec.?{{ first . }}.?into.hasValue() || {{ end }}variables.admin ||
        authorizer.group("").resource("{{ index . 2 }}").namespace({{ last . }}).check("{{ index . 1 }}").allowed()
      messageExpression: >-
        "user " + request.userInfo.username +
        " has neither the admin role nor the right to {{ index . 1 }} {{ index . 2 }} in namespace " + {{ last . }}
      reason: Forbidden
    {{- end }}
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-operations
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  policyName: ashlar-operations
  validationActions: [Deny]
