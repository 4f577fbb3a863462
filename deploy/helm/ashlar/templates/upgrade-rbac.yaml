apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-upgrade
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
rules:
  # An upgrade leaves device holders and NFS gateways running. The controllers label them as up to date, or "helm --wait"
  # and Flux would wait for their replacement.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # In a rollout, they also label a node's two pods, or delete the old one if both do not fit.
  - apiGroups: [""]
    resources: [pods]
    verbs: [patch, delete]
  # A cluster that is older than this Role was installed when the chart's class was always the default.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    resourceNames: [ashlar-upgrade]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-upgrade
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ashlar-upgrade}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
---
# This namespace has privileged pods, so the right to patch pods is narrowed to those labels, and to the annotation
# that keeps Cluster Autoscaler from evicting them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-upgrade
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == "system:serviceaccount:{{ .Release.Namespace }}:ashlar-controller"
  variables:
    - {name: before, expression: "oldObject.metadata.?labels.orValue({})"}
    - {name: after, expression: "object.metadata.?labels.orValue({})"}
  validations:
    - expression: >-
        object.spec == oldObject.spec &&
        [object, oldObject].all(pod, pod.metadata.?annotations.orValue({}).all(key,
        key == "cluster-autoscaler.kubernetes.io/enable-ds-eviction" ||
        object.metadata.?annotations[?key] == oldObject.metadata.?annotations[?key])) &&
        variables.before.all(key, key in variables.after || key == "ashlar.io/overlap") &&
        variables.after.all(key, key in ["pod-template-generation", "ashlar.io/overlap"] || variables.before[?key] == variables.after[?key])
      message: the Ashlar controller may change only the labels pod-template-generation and ashlar.io/overlap, and the annotation enable-ds-eviction of a pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-upgrade
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
spec:
  policyName: ashlar-upgrade
  validationActions: [Deny]
