{{- if include "ashlar.enabled" .Values.drainProtection }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# The controller runs this pod on every node with replicas, and removes it when the node can be drained safely.
apiVersion: v1
kind: PodTemplate
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
template:
  metadata:
    labels:
      {{- include "ashlar.labels" . | nindent 6 }}
      app.kubernetes.io/component: drain-guard
  spec:
    serviceAccountName: ashlar-drain-guard
    automountServiceAccountToken: false
    enableServiceLinks: false
    priorityClassName: {{ .Values.priorityClassName.node }}
    {{- include "ashlar.pullSecrets" . | nindent 4 }}
    terminationGracePeriodSeconds: 0
    # Karpenter does not wait for pods that tolerate its NoSchedule taint. The guard bypasses the scheduler instead.
    tolerations: [{operator: Exists, effect: NoExecute}]
    securityContext:
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile: {type: RuntimeDefault}
    containers:
      - name: guard
        {{- include "ashlar.image" . | nindent 8 }}
        command: [sleep, infinity]
        {{- include "ashlar.unprivileged" . | nindent 8 }}
        resources:
          requests: {cpu: 1m, memory: 4Mi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ashlar-drain-guard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  maxUnavailable: 0
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: drain-guard}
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
        (object == null ? oldObject : object).metadata.name.startsWith("ashlar-drain-guard-")
      message: the Ashlar controller may manage only drain guards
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
{{- end }}
