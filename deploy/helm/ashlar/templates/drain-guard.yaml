{{- include "ashlar.completeValues" . -}}
{{- if .Values.drainProtection.enabled }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
automountServiceAccountToken: false
---
# The highest priority that is not critical: a guard takes the next free place on a full node, and displaces no pod.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
value: 1000000000
preemptionPolicy: Never
description: For Ashlar's drain guards only.
---
# The controller runs this pod on every node with replicas, and removes it when the node can be drained safely.
# It is also the placeholder of a pool claim that waits for a node.
apiVersion: v1
kind: PodTemplate
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  {{- if .Values.podPlacement.enabled }}
  annotations:
    ashlar.io/eviction-webhook: ashlar-drain-guard
  {{- end }}
template:
  metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "drain-guard") | nindent 4 }}
  spec:
    serviceAccountName: ashlar-drain-guard
    automountServiceAccountToken: false
    enableServiceLinks: false
    priorityClassName: ashlar-drain-guard
    {{- include "ashlar.pullSecrets" . | nindent 4 }}
    terminationGracePeriodSeconds: 0
    # The controller adds the node's own NoSchedule taints.
    tolerations:
      - {operator: Exists, effect: NoExecute}
      - {key: node.kubernetes.io/memory-pressure, operator: Exists, effect: NoSchedule}
    securityContext:
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile: {type: RuntimeDefault}
    containers:
      - name: guard
        {{- include "ashlar.image" . | nindent 8 }}
        command: [sleep, infinity]
        {{- include "ashlar.unprivileged" . | nindent 8 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [podtemplates]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch, create, patch, delete]
  {{- if .Values.podPlacement.enabled }}
  # No such pod exists. The request tests whether the API server reaches the webhook below.
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: [ashlar-drain-guard-webhook-probe]
    verbs: [create]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ashlar-drain-guard}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
---
# This namespace admits privileged pods, so the right to write Deployments is narrowed to harmless guards.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [deployments]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == "system:serviceaccount:{{ .Release.Namespace }}:ashlar-controller"
  variables:
    - {name: pod, expression: object.spec.template.spec}
  validations:
    - expression: >-
        (object == null ? oldObject : object).metadata.name.matches("^ashlar-(drain-guard|placeholder)-")
      message: the Ashlar controller may manage only drain guards and placeholders
    - expression: >-
        object == null || (
          !has(variables.pod.volumes) && !has(variables.pod.initContainers) &&
          !has(variables.pod.hostPID) && !has(variables.pod.hostIPC) && !has(variables.pod.hostNetwork) &&
          !variables.pod.automountServiceAccountToken &&
          variables.pod.containers.all(c,
            !has(c.env) && !has(c.envFrom) && !c.securityContext.allowPrivilegeEscalation &&
            !has(c.securityContext.capabilities.add)))
      message: a drain guard has no privileges, volumes or credentials
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  policyName: ashlar-drain-guard
  validationActions: [Deny]
{{- if .Values.podPlacement.enabled }}
---
# Tells the controllers which of several cordoned nodes is being drained. The budgets, not this webhook, deny the eviction.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
webhooks:
  - name: drain-guard.ashlar.io
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: Ignore
    timeoutSeconds: 2
    # The controllers fill in caBundle.
    clientConfig:
      service: {name: ashlar-pod-placement, namespace: {{ .Release.Namespace }}, path: /note-evictions}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction], scope: Namespaced}
      # A rollout does not stop a node daemon whose disk hangs, since that could not exit.
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced}
    matchConditions:
      - name: of-a-guard
        expression: request.namespace == "{{ .Release.Namespace }}" && has(request.name) && ((request.operation == "CREATE" && request.name.startsWith("ashlar-drain-guard-")) || (request.operation == "DELETE" && request.name.startsWith("ashlar-node-")))
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [ashlar-drain-guard]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-drain-guard
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-drain-guard}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
{{- end }}
{{- end }}
