{{- include "ashlar.completeValues" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
---
# Where nodes find a first controller; it tells them of the others.
apiVersion: v1
kind: Service
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  # Nodes try until one answers; that the pod counts as ready is seconds later.
  publishNotReadyAddresses: true
  ports:
    - {name: control, port: {{ .Values.controller.port }}, targetPort: control}
    - {name: http, port: {{ .Values.controller.httpPort }}, targetPort: http}
    {{- if .Values.controller.api.secret }}
    - {name: api, port: {{ .Values.controller.api.port }}, targetPort: api}
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.controller.replicas }}
  {{- if .Values.controller.hostNetwork }}
  # A node has the ports only once, and there may be no spare node.
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  template:
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "controller" "values" .Values.controller) | nindent 6 }}
    spec:
      serviceAccountName: ashlar-controller
      priorityClassName: {{ .Values.priorityClassName.controller }}
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      {{- if .Values.controller.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      {{- $affinity := include "ashlar.affinity" (dict "root" . "affinity" .Values.controller.affinity) }}
      affinity:
        {{- $affinity | nindent 8 }}
        {{- if not (hasKey (fromYaml $affinity) "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                # The pods of the release before are about to go.
                matchLabelKeys: [pod-template-hash]
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
        {{- end }}
      {{- with .Values.controller.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.controller.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- with .Values.controller.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        # Pod failover needs a controller, so one on a lost node is replaced sooner than the default five minutes.
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      containers:
        - name: controller
          {{- include "ashlar.image" . | nindent 10 }}
          args:
            - controller
            - --store=kubernetes
            - --csi-endpoint=unix:///csi/csi.sock
            - --control-listen=$(POD_IP):{{ .Values.controller.port }}
            - --http-listen=$(POD_IP):{{ .Values.controller.httpPort }}
            - --tls-secret=ashlar-ca
            - --node-service-account=ashlar-node
            - --cluster-key-secret=ashlar-cluster-key
            {{- if .Values.podPlacement.enabled }}
            - --webhook-listen=$(POD_IP):{{ include "ashlar.webhookPort" . }}
            {{- range $key, $value := .Values.node.nodeSelector }}
            - --plugin-node-label={{ $key }}={{ $value }}
            {{- end }}
            {{- /* Labels cannot express taints or affinity, but the kubelet sets this one where the plugin has registered. */}}
            {{- if or .Values.node.affinity (not (has (dict "operator" "Exists") (.Values.node.tolerations | default list))) }}
            - --plugin-node-label=topology.ashlar.io/node
            {{- end }}
            {{- end }}
            {{- if not .Values.podFailover.enabled }}
            - --pod-failover=false
            {{- end }}
            {{- if .Values.drainProtection.enabled }}
            - --drain-guard-template=ashlar-drain-guard
            {{- end }}
            {{- range include "ashlar.poolClaims" . | fromJsonArray }}
            - --pool-claim={{ . }}
            {{- end }}
            {{- with .Values.trash.keepDeleted }}
            - --keep-deleted={{ . }}
            {{- end }}
            {{- if not .Values.rebalance.enabled }}
            - --rebalance=false
            {{- end }}
            {{- with .Values.pool.overProvisioning }}
            - --over-provisioning={{ . }}
            {{- end }}
            {{- with .Values.upgradeFromLevel }}
            - --upgrade-from-level={{ . }}
            {{- end }}
            {{- with .Values.maxFeatureLevel }}
            - --max-feature-level={{ . }}
            {{- end }}
            - --api-listen=$(POD_IP):{{ .Values.controller.api.port }}
            {{- if .Values.controller.api.secret }}
            - --api-tls-dir=/api
            - --api-token-file=/api/token
            {{- end }}
            {{- if .Values.vault.address }}
            - --vault-login-dir=/vault
            {{- end }}
            {{- range .Values.controller.extraArgs }}
            - {{ . }}
            {{- end }}
          env:
            - {name: ASHLAR_HEAP, value: {{ .Values.controller.heap }}}
            - {name: ASHLAR_FEATURE_LEVEL_SOAK, value: {{ .Values.featureLevelSoak }}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- with .Values.controller.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: control, containerPort: {{ .Values.controller.port }}}
            - {name: http, containerPort: {{ .Values.controller.httpPort }}}
            {{- if .Values.podPlacement.enabled }}
            - {name: webhook, containerPort: {{ include "ashlar.webhookPort" . }}}
            {{- end }}
            - {name: api, containerPort: {{ .Values.controller.api.port }}}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          # The launcher brings a daemon back by itself; the kubelet steps in for one that hangs.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            # A controller that is short of CPU is slow to respond, and a restart would need ten CPU seconds more.
            timeoutSeconds: 15
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 3
            timeoutSeconds: 5
          resources: {{- toYaml .Values.controller.resources | nindent 12 }}
          volumeMounts:
            - {name: csi, mountPath: /csi}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.vault.address }}
            - {name: vault, mountPath: /vault, readOnly: true}
            {{- end }}
            # Has the socket that "ashlar volume" and the like ask on.
            - {name: state, mountPath: /var/lib/ashlar/controller}
            {{- if .Values.controller.api.secret }}
            - {name: api, mountPath: /api, readOnly: true}
            {{- end }}
        {{- /* A pod with a new claim starts once the scheduler has seen the capacity of the claim's class at the pod's node:
          one object a node and class, of which the provisioner writes one a second unless it is told otherwise. */}}
        {{- include "ashlar.sidecar" (dict "root" . "name" "csi-provisioner" "values" .Values.sidecars.provisioner
          "args" (list "--extra-create-metadata" "--default-fstype=ext4" "--enable-capacity" "--capacity-ownerref-level=2"
            "--kube-api-capacity-qps=20" "--kube-api-capacity-burst=100")) | nindent 8 }}
        {{- include "ashlar.sidecar" (dict "root" . "name" "csi-attacher" "values" .Values.sidecars.attacher "args" list) | nindent 8 }}
        {{- include "ashlar.sidecar" (dict "root" . "name" "csi-resizer" "values" .Values.sidecars.resizer
          "args" (list "--handle-volume-inuse-error=false")) | nindent 8 }}
        {{- if include "ashlar.snapshots" . }}
        {{- /* Without the kinds of group snapshots it would end. */}}
        {{- $gates := list }}
        {{- if .Capabilities.APIVersions.Has "groupsnapshot.storage.k8s.io/v1" }}
        {{- $gates = list "--feature-gates=CSIVolumeGroupSnapshot=true" }}
        {{- end }}
        {{- include "ashlar.sidecar" (dict "root" . "name" "csi-snapshotter" "values" .Values.sidecars.snapshotter "args" $gates) | nindent 8 }}
        {{- end }}
      {{- include "ashlar.snapshotMetadata.containerThenVolumes" . | replace "\n" "\n      " }}
        - {name: csi, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        {{- if .Values.vault.address }}
        {{- include "ashlar.vaultVolume" . | nindent 8 }}
        {{- end }}
        - {name: state, emptyDir: {}}
        {{- with .Values.controller.api.secret }}
        - {name: api, secret: {secretName: {{ . }}, defaultMode: 0440}}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
