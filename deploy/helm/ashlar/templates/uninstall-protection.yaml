{{- include "ashlar.completeValues" . -}}
{{- if include "ashlar.checksUninstall" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: ashlar-uninstall-check
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Helm 3.18 and newer then print the pods' names.
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Less than Helm's timeout, so that a pod that cannot start is removed.
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "uninstall-check") | nindent 6 }}
    spec:
      serviceAccountName: ashlar-controller
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      affinity: {{- include "ashlar.affinity" (dict "root" . "affinity" (pick .Values.controller.affinity "nodeAffinity")) | nindent 8 }}
      {{- with .Values.controller.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.controller.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: check
          {{- include "ashlar.image" . | nindent 10 }}
          workingDir: /opt/ashlar/lib
          command:
            - bash
            - -c
            - >-
              exec ../jre/bin/java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
              -cp "$(tr '\n' : <controller.classpath)" io.ashlar.controller.kubernetes.UninstallCheckMain "$0" "$@"
            - {{ quote .Release.Namespace }}
            - {{ quote .Release.Name }}
            - {{ quote .Release.Revision }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
{{- end }}
