{{- include "ashlar.completeValues" . -}}
{{- /*
The kubelet pulls a new pod's image only after the old pod has stopped, and the node's volumes would stall meanwhile. These
hooks pull it first, and record its start-up cache. A Job waits for the pods, and skips nodes that are down.
*/}}
{{- $wanted := toString .Values.imagePrePull.enabled }}
{{- if and .Release.IsUpgrade (eq $wanted "auto") }}
{{- with lookup "apps/v1" "DaemonSet" .Release.Namespace "ashlar-node" }}
{{- $wanted = ne (first .spec.template.spec.containers).image $.Values.image.name | toString }}
{{- end }}
{{- end }}
{{- if eq $wanted "true" }}
{{- /* The hooks have their own account, because Argo CD also runs them before the first installation. */}}
{{- $rules := dict
  "Role" (list
    (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "list"))
    (dict "apiGroups" (list "security.openshift.io") "resources" (list "securitycontextconstraints") "resourceNames" (list "nonroot-v2" "privileged") "verbs" (list "use")))
  "ClusterRole" (list (dict "apiGroups" (list "") "resources" (list "nodes") "verbs" (list "get"))) }}
{{- include "ashlar.hookAccount" (dict "root" . "name" "ashlar-image-pre-pull" "hook" "pre-upgrade" "rules" $rules) }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-image-pre-pull
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: image-pre-pull}
  # Argo CD then does not wait for every pod, so a dead node blocks no sync.
  updateStrategy: {type: OnDelete}
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "image-pre-pull") | nindent 6 }}
    spec:
      serviceAccountName: ashlar-image-pre-pull
      automountServiceAccountToken: false
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      terminationGracePeriodSeconds: 0
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      {{- include "ashlar.onStorageNodes" . | nindent 6 }}
      initContainers:
        - name: record
          {{- include "ashlar.image" . | nindent 10 }}
          args: [node, --node-id=$(NODE_NAME), --state-dir={{ .Values.node.dataDir }}/node, --tls-ca=/var/run/secrets/ashlar.io/ca.crt]
          env:
            - {name: ASHLAR_RECORD_ONLY, value: "1"}
            - {name: ASHLAR_CACHE_DIR, value: {{ .Values.node.dataDir }}/cache}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- with .Values.node.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          # As the daemon, whose directory it writes.
          securityContext: {privileged: true, runAsNonRoot: false, runAsUser: 0, readOnlyRootFilesystem: true}
          volumeMounts:
            - {name: data, mountPath: {{ .Values.node.dataDir }}}
            - {name: identity, mountPath: /var/run/secrets/ashlar.io, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          hostPath: {path: {{ .Values.node.dataDir }}, type: DirectoryOrCreate}
        - name: identity
          configMap: {name: ashlar-ca, optional: true}
        - {name: tmp, emptyDir: {}}
      containers:
        - name: pull
          {{- include "ashlar.image" . | nindent 10 }}
          command: [sleep, infinity]
          {{- include "ashlar.unprivileged" . | nindent 10 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: ashlar-image-pre-pull
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 3
  # Helm leaves a hook behind when it times out.
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 3600
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "image-pre-pull-wait") | nindent 6 }}
    spec:
      serviceAccountName: ashlar-image-pre-pull
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      affinity: {{- include "ashlar.affinity" (dict "root" . "affinity" (pick .Values.controller.affinity "nodeAffinity")) | nindent 8 }}
      nodeSelector:
        kubernetes.io/os: linux
        {{- with .Values.controller.nodeSelector }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.controller.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: wait
          {{- include "ashlar.image" . | nindent 10 }}
          workingDir: /opt/ashlar/lib
          command:
            - bash
            - -c
            - >-
              exec ../jre/bin/java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
              -cp "$(tr '\n' : <controller.classpath)" io.ashlar.controller.kubernetes.PrePullMain "$0" "$@"
            - {{ quote .Release.Namespace }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
{{- end }}
