{{- include "ashlar.completeValues" . -}}
{{- if .Values.nfsGateway.enabled }}
{{- $port := .Values.nfsGateway.port }}
# Runs the NFS servers of shared volumes and relays their traffic. An upgrade does not replace it, so that they keep running.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-nfs-gateway
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-nfs-gateway
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: nfs-gateway}
  updateStrategy: {type: OnDelete}
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "nfs-gateway" "values" .Values.nfsGateway) | nindent 6 }}
    spec:
      serviceAccountName: ashlar-nfs-gateway
      automountServiceAccountToken: false
      priorityClassName: {{ .Values.priorityClassName.node }}
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      # The kernel's NFS client connects to it on the node's loopback device.
      hostNetwork: true
      terminationGracePeriodSeconds: 5
      {{- include "ashlar.onStorageNodes" . | nindent 6 }}
      containers:
        - name: nfs-gateway
          {{- include "ashlar.image" . | nindent 10 }}
          args:
            - nfs-gateway
            - --node-id=$(NODE_NAME)
            - --listen=$(HOST_IP):{{ $port }}
            - --run-dir={{ .Values.node.runDir }}
            - --state-dir={{ .Values.node.dataDir }}/node
            - --tls-ca=/var/run/secrets/ashlar.io/ca.crt
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
          ports:
            - {name: relay, containerPort: {{ $port }}, hostPort: {{ $port }}}
          # Creates network namespaces. Ganesha opens files by handle, and reads the file system's UUID from its device.
          securityContext:
            privileged: true
            readOnlyRootFilesystem: true
          resources: {{- toYaml .Values.nfsGateway.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: {{ .Values.node.dataDir }}, mountPropagation: HostToContainer}
            - {name: run, mountPath: {{ .Values.node.runDir }}}
            - {name: dev, mountPath: /dev}
            - {name: authority, mountPath: /var/run/secrets/ashlar.io, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          hostPath: {path: {{ .Values.node.dataDir }}, type: DirectoryOrCreate}
        - name: run
          hostPath: {path: {{ .Values.node.runDir }}, type: DirectoryOrCreate}
        - name: dev
          hostPath: {path: /dev, type: Directory}
        - name: authority
          configMap: {name: ashlar-ca, items: [{key: ca.crt, path: ca.crt}]}
        - {name: tmp, emptyDir: {}}
{{- end }}
