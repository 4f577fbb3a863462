{{- include "ashlar.completeValues" . -}}
{{- /*
Pod Security accepts a DaemonSet and then rejects its pods, so an installation would hang. A namespace's label can be looked
up, but the cluster's default shows only when a pod is created. Helm reports a rejected hook with the path of its template,
which is why this file's path names the label. Without a cluster (helm template), lookup finds nothing.
*/}}
{{- if and .Release.IsInstall .Values.podSecurityCheck.enabled (lookup "v1" "Namespace" "" "kube-system") }}
{{- $label := "pod-security.kubernetes.io/enforce" }}
{{- $level := dig "metadata" "labels" $label "" (lookup "v1" "Namespace" "" .Release.Namespace) }}
{{- if not $level }}
# A new namespace may not have its default service account yet.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-pod-security-check
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
---
apiVersion: v1
kind: Pod
metadata:
  name: ashlar-needs-a-privileged-namespace
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  serviceAccountName: ashlar-pod-security-check
  automountServiceAccountToken: false
  {{- include "ashlar.pullSecrets" . | nindent 2 }}
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  # Only the privileged level allows this.
  hostNetwork: true
  affinity: {{- include "ashlar.nodeAffinity" . | nindent 4 }}
  nodeSelector:
    kubernetes.io/os: linux
    {{- with .Values.controller.nodeSelector }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.controller.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: check
      {{- include "ashlar.image" . | nindent 6 }}
      command: [sleep, "0"]
      {{- include "ashlar.unprivileged" . | nindent 6 }}
      resources:
        requests: {cpu: 1m, memory: 4Mi}
{{- else if ne $level "privileged" }}
{{- fail (printf "Namespace %s enforces the Pod Security level %s, which rejects Ashlar's node daemons. Run: kubectl label --overwrite namespace %s %s=privileged" .Release.Namespace $level .Release.Namespace $label) }}
{{- end }}
{{- end }}
