{{- include "ashlar.completeValues" . -}}
{{- $namespace := .Release.Namespace }}
{{- $suffix := printf "%s.%s" .Release.Name $namespace }}
{{- $remedy := "To give that data up, first run: kubectl annotate ashlarvolumes,ashlarbackuptargets --all --overwrite ashlar.io/allow-deletion=true" }}
{{- /* Any namespace's, because these policies also apply to a later installation elsewhere. RBAC still decides who may delete. */}}
{{- $notController := `!request.userInfo.username.matches("^system:serviceaccount:[^:]+:ashlar-controller$")` }}

{{- define "ashlar.guardMetadata" -}}
name: {{ .name }}
labels:
  {{- include "ashlar.labels" .root | nindent 2 }}
  app.kubernetes.io/component: guard
annotations:
  ashlar.io/namespace: {{ quote .root.Release.Namespace }}
  helm.sh/resource-policy: keep
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
  kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{- /* Helm would not remove a kept policy, so protectRecords=false turns it off in place. */}}
{{- $actions := ternary "[Deny]" "[Audit]" .Values.protectRecords }}

{{- range $guard := list
  (dict "name" "ashlar-definitions" "kind" "AshlarVolume" "data" "volumes")
  (dict "name" "ashlar-backups" "kind" "AshlarBackupTarget" "data" "backups") }}
{{- $metadata := include "ashlar.guardMetadata" (dict "root" $ "name" (printf "%s.%s" $guard.name $suffix)) }}
---
# Guards what Ashlar's {{ $guard.data }} depend on, and outlives the release as they do. Every {{ $guard.kind }} is a parameter, so
# the policy applies only while one exists that is not annotated.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $metadata | nindent 2 }}
spec:
  # It cannot be evaluated once the parameter's definition is gone.
  failurePolicy: Ignore
  paramKind: {apiVersion: ashlar.io/v1alpha1, kind: {{ $guard.kind }}}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $namespace }}}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces, secrets]}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: ["*"], operations: [DELETE], resources: [customresourcedefinitions]}
      - {apiGroups: [ashlar.io], apiVersions: ["*"], operations: [DELETE], resources: [ashlarnodes, ashlarclusters]}
  matchConditions:
    - name: holds-keys-or-metadata
      expression: >-
        request.resource.resource == "secrets" ? oldObject.metadata.name == "ashlar-cluster-key" :
        request.resource.resource == "customresourcedefinitions" ? oldObject.spec.group == "ashlar.io" :
        request.resource.resource == "namespaces" || {{ $notController }}
  validations:
    # A refusal in a namespace whose deletion was admitted would leave it terminating.
    - expression: >-
        oldObject.metadata.?annotations[?"ashlar.io/allow-deletion"].orValue("") == "true" ||
        params.metadata.?annotations[?"ashlar.io/allow-deletion"].orValue("") == "true" ||
        (request.resource.resource == "secrets" ? namespaceObject.status.phase == "Terminating" : has(oldObject.metadata.deletionTimestamp))
      messageExpression: >-
        "Ashlar's {{ $guard.data }} depend on " +
        (request.resource.group == "" ? "the cluster key in this " : "the metadata in this ") + request.kind.kind +
        ". {{ $remedy }}"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec:
  policyName: {{ $guard.name }}.{{ $suffix }}
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: {{ $actions }}
{{- end }}
{{- $metadata := include "ashlar.guardMetadata" (dict "root" . "name" (printf "ashlar-volumes.%s" $suffix)) }}
---
# A volume's own record needs no parameters, which would be evaluated one by one for every volume that the controllers delete.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $metadata | nindent 2 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.io], apiVersions: ["*"], operations: [DELETE], resources: [ashlarvolumes]}
  matchConditions:
    - name: not-by-a-controller
      expression: {{ squote $notController }}
  validations:
    - expression: oldObject.metadata.?annotations[?"ashlar.io/allow-deletion"].orValue("") == "true"
      message: >-
        The data of an Ashlar volume depends on this record. {{ $remedy }}
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec:
  policyName: ashlar-volumes.{{ $suffix }}
  validationActions: {{ $actions }}
