{{- include "ashlar.completeValues" . -}}
# Keeps the devices of a node alive while its daemon is replaced. Replaced by hand only, on a node without attached
# volumes: their devices would fail.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-device-holder
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-device-holder
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: device-holder}
  updateStrategy: {type: OnDelete}
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "device-holder" "values" .Values.deviceHolder) | nindent 6 }}
    spec:
      serviceAccountName: ashlar-device-holder
      automountServiceAccountToken: false
      priorityClassName: {{ .Values.priorityClassName.node }}
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      securityContext:
        seccompProfile: {type: RuntimeDefault}
        # Its socket is in a folder of the machine, to which SELinux lets no ordinary container write.
        seLinuxOptions: {type: spc_t}
      terminationGracePeriodSeconds: 5
      {{- include "ashlar.onStorageNodes" . | nindent 6 }}
      containers:
        - name: device-holder
          {{- include "ashlar.image" . | nindent 10 }}
          args: [device-holder, --socket, {{ .Values.node.runDir }}/holder.sock]
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          resources: {{- toYaml .Values.deviceHolder.resources | nindent 12 }}
          volumeMounts:
            - {name: run, mountPath: {{ .Values.node.runDir }}}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: run
          hostPath: {path: {{ .Values.node.runDir }}, type: DirectoryOrCreate}
        - {name: tmp, emptyDir: {}}
