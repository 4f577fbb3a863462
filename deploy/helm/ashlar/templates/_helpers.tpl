{{- define "ashlar.labels" -}}
app.kubernetes.io/name: ashlar
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
ashlar.io/supported-feature-level: {{ index .Chart.Annotations "ashlar.io/supported-feature-level" | quote }}
{{- end }}

{{- /* The metadata of a pod. Takes the root, the component's name, and its section of the values. */}}
{{- define "ashlar.podMetadata" -}}
{{- $own := set (include "ashlar.labels" .root | fromYaml) "app.kubernetes.io/component" .component }}
{{- $values := .values | default dict -}}
labels: {{- toYaml (mergeOverwrite dict .root.Values.podLabels ($values.podLabels | default dict) $own) | nindent 2 }}
{{- /* Cluster Autoscaler would evict these together with the pods that still use their volumes. */}}
{{- $serving := has .component (list "node" "device-holder" "nfs-gateway" "pool-claim") }}
{{- $defaults := ternary (dict "cluster-autoscaler.kubernetes.io/enable-ds-eviction" "false") dict $serving }}
{{- with mergeOverwrite $defaults .root.Values.podAnnotations ($values.podAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /*
Whether rollouts start a node's new pod beside the old one: "true" or "false". Two of either sidecar would collide, and
Kubernetes 1.34 would be slow to retry a pod that has a second required anti-affinity.
*/}}
{{- define "ashlar.overlaps" -}}
{{- $node := .Values.node }}
{{- $avoidsPods := dig "podAntiAffinity" "requiredDuringSchedulingIgnoredDuringExecution" list ($node.affinity | default dict) }}
{{- not (or (eq (toString $node.overlapUpgrades) "false") $node.registrar.enabled $node.livenessProbe.enabled $avoidsPods) }}
{{- end }}

{{- define "ashlar.image" -}}
image: {{ .Values.image.name }}
{{- /* ashlar.io names images that were loaded into the nodes. The domain is not the project's. */}}
imagePullPolicy: {{ hasPrefix "ashlar.io/" .Values.image.name | ternary "Never" .Values.image.pullPolicy }}
{{- end }}

{{- /* Keeps a pod off the nodes that cannot run the image, and off virtual nodes, where it would stay pending. */}}
{{- define "ashlar.nodeAffinity" -}}
{{- if not .Values.image.architectures }}
{{- $found := list }}
{{- range (lookup "v1" "Node" "" "").items }}
{{- $found = append $found (dig "metadata" "labels" "kubernetes.io/arch" "" .) }}
{{- end }}
{{- $_ := set .Values.image "architectures" (and (has "arm64" $found) (not (has "amd64" $found)) | ternary "arm64" "amd64" | list) }}
{{- end -}}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms:
      - matchExpressions:
          - {key: kubernetes.io/arch, operator: In, values: {{ .Values.image.architectures | toJson }}}
          - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
          - {key: type, operator: NotIn, values: [virtual-kubelet]}
{{- end }}

{{- /* A pod's affinity. Takes the root and the user's affinity, whose required node terms narrow those of the chart. */}}
{{- define "ashlar.affinity" -}}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $affinity := deepCopy (.affinity | default dict) }}
{{- $terms := list }}
{{- range $own := dig "nodeAffinity" $required "nodeSelectorTerms" list (include "ashlar.nodeAffinity" .root | fromYaml) }}
{{- range dig "nodeAffinity" $required "nodeSelectorTerms" list $affinity | default (list dict) }}
{{- $terms = append $terms (set (deepCopy .) "matchExpressions" (concat $own.matchExpressions (.matchExpressions | default list))) }}
{{- end }}
{{- end }}
{{- toYaml (set $affinity "nodeAffinity" (set ($affinity.nodeAffinity | default dict) $required (dict "nodeSelectorTerms" $terms))) }}
{{- end }}

{{- /* Puts a DaemonSet's pods where the node daemons run. */}}
{{- define "ashlar.onStorageNodes" -}}
affinity: {{- include "ashlar.affinity" (dict "root" . "affinity" .Values.node.affinity) | nindent 2 }}
{{ include "ashlar.storageNodeSelector" . }}
{{- end }}

{{- define "ashlar.storageNodeSelector" -}}
nodeSelector:
  kubernetes.io/os: linux
  {{- with .Values.node.nodeSelector }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
tolerations: {{- toYaml .Values.node.tolerations | nindent 2 }}
{{- end }}

{{- /*
Whether the chart's class is the default: "true" or "false". Empty for auto without a cluster to look at (helm template,
Argo CD), which leaves the decision to the controllers.
*/}}
{{- define "ashlar.isDefaultClass" -}}
{{- $mark := "storageclass.kubernetes.io/is-default-class" }}
{{- if ne (toString .Values.storageClass.default) "auto" }}
{{- .Values.storageClass.default }}
{{- else if lookup "v1" "Namespace" "" "kube-system" }}
{{- $current := "" }}
{{- $alone := true }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- $annotations := .metadata.annotations | default dict }}
{{- if and (eq .provisioner "csi.ashlar.io") (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) }}
{{- $current = get $annotations $mark }}
{{- else if has "true" (list (get $annotations $mark) (get $annotations "storageclass.beta.kubernetes.io/is-default-class")) }}
{{- $alone = false }}
{{- end }}
{{- end }}
{{- $current | default (toString $alone) }}
{{- end }}
{{- end }}

{{- define "ashlar.pullSecrets" -}}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
{{- range . }}
  - name: {{ . }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Of containers that need nothing of the machine. */}}
{{- define "ashlar.unprivileged" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- /* A sidecar of the controllers: its values, then its own arguments. */}}
{{- define "ashlar.sidecar" -}}
- name: {{ .name }}
  image: {{ .values.image }}
  imagePullPolicy: {{ .root.Values.sidecars.pullPolicy }}
  args:
    - --csi-address=/csi/csi.sock
    - --leader-election
    {{- /* A sidecar that ends does not give its lease up, and a new one waits for that: by default 15 s. */}}
    {{- $lease := .root.Values.sidecars.leaseSeconds }}
    - --leader-election-lease-duration={{ int $lease }}s
    - --leader-election-renew-deadline={{ div (mul $lease 2) 3 }}s
    - --leader-election-retry-period=1s
    - --timeout={{ .root.Values.sidecars.timeout }}
    {{- /* By default up to 5 min, which is how long a claim would wait after a trouble that is over. */}}
    - --retry-interval-max=20s
    {{- range .args }}
    - {{ . }}
    {{- end }}
  env:
    - name: NAMESPACE
      valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
    - name: POD_NAME
      valueFrom: {fieldRef: {fieldPath: metadata.name}}
    {{- /* By default, client-go keeps a connection to a dead API server for 45 s. */}}
    - {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "2"}
    - {name: HTTP2_PING_TIMEOUT_SECONDS, value: "5"}
  {{- include "ashlar.unprivileged" . | nindent 2 }}
  resources: {{- toYaml .root.Values.sidecars.resources | nindent 4 }}
  volumeMounts:
    - {name: csi, mountPath: /csi}
{{- end }}

{{- /* Whether there are snapshots for users: a text, or none. */}}
{{- define "ashlar.snapshots" -}}
{{- $enabled := .Values.sidecars.snapshotter.enabled }}
{{- if eq (toString $enabled) "auto" }}
{{- if .Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1" }}yes{{ end }}
{{- else if $enabled }}yes{{ end }}
{{- end }}

{{- define "ashlar.webhookPort" -}}
{{- /* On the host's network, the kubelet has 10250. */}}
{{- and .Values.controller.hostNetwork (eq (int .Values.podPlacement.port) 10250) | ternary 7430 .Values.podPlacement.port }}
{{- end }}

{{- /* The volume for --vault-login-dir. The API server rejects tokens with this audience. */}}
{{- define "ashlar.vaultVolume" -}}
- name: vault
  projected:
    sources:
      - serviceAccountToken: {path: token, audience: ashlar-vault, expirationSeconds: 3600}
      - configMap: {name: ashlar-vault}
{{- end }}

{{- /* Non-empty if "helm uninstall" gets its check. A rendered manifest would run the Job when it is applied. */}}
{{- define "ashlar.checksUninstall" -}}
{{- $enabled := toString .Values.uninstallProtection.enabled }}
{{- if or (eq $enabled "true") (and (eq $enabled "auto") (lookup "v1" "Namespace" "" "kube-system")) }}yes{{ end }}
{{- end }}

{{- /* At an installation: the other namespace that has the key of the existing records, if any. Its guards name it. */}}
{{- define "ashlar.formerNamespace" -}}
{{- if and .Release.IsInstall (.Capabilities.APIVersions.Has "ashlar.io/v1alpha1/AshlarCluster") }}
{{- if (lookup "ashlar.io/v1alpha1" "AshlarCluster" "" "").items }}
{{- $former := "" }}
{{- $newest := "" }}
{{- range (lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" "").items }}
{{- if hasPrefix "ashlar-definitions." .metadata.name }}
{{- $namespace := last (splitList "." .metadata.name) }}
{{- $created := dig "metadata" "creationTimestamp" "" (lookup "v1" "Secret" $namespace "ashlar-cluster-key") }}
{{- if and (ne $namespace $.Release.Namespace) (gt $created $newest) }}
{{- $former = $namespace }}
{{- $newest = $created }}
{{- end }}
{{- end }}
{{- end }}
{{- $former }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The parameters of the chart's class, as YAML. They are immutable, so an existing class keeps its replicas. */}}
{{- define "ashlar.classParameters" -}}
{{- $values := .Values.storageClass }}
{{- $existing := lookup "storage.k8s.io/v1" "StorageClass" "" $values.name }}
{{- $parameters := dict "csi.storage.k8s.io/fstype" $values.fsType }}
{{- with $values.replicas | default (dig "parameters" "ashlar.io/replicas" "" $existing) }}
{{- $_ := set $parameters "ashlar.io/replicas" . }}
{{- end }}
{{- $parameters = mergeOverwrite $parameters $values.parameters }}
{{- /* The API server would refuse it too, but only after Helm has changed the other objects. */}}
{{- if and .Release.IsUpgrade $existing }}
{{- $changed := list }}
{{- if ne $existing.reclaimPolicy $values.reclaimPolicy }}
{{- $changed = append $changed (printf "storageClass.reclaimPolicy from %s to %s" $existing.reclaimPolicy $values.reclaimPolicy) }}
{{- end }}
{{- $before := $existing.parameters | default dict }}
{{- range $key := keys $parameters $before | uniq | sortAlpha }}
{{- if ne (get $before $key) (get $parameters $key) }}
{{- $name := get (dict "ashlar.io/replicas" "replicas" "csi.storage.k8s.io/fstype" "fsType") $key | default (printf "parameters.%s" $key) }}
{{- $changed = append $changed (printf "storageClass.%s from %q to %q" $name (get $before $key) (get $parameters $key)) }}
{{- end }}
{{- end }}
{{- if $changed }}
{{- fail (printf "This upgrade would change %s, but a StorageClass is immutable. To keep the earlier values, add --reset-then-reuse-values. To change the class for new volumes, first run: kubectl delete storageclass %s" (join "; " $changed) $values.name) }}
{{- end }}
{{- end }}
{{- toYaml $parameters }}
{{- end }}

{{/* For objects that an older chart lacks. Argo CD would prune them before it applies that chart, which may then be refused. */}}
{{- define "ashlar.pruneLast" -}}
{argocd.argoproj.io/sync-options: PruneLast=true}
{{- end }}


{{/* The names of the pool claims, as a JSON array. */}}
{{- define "ashlar.poolClaims" -}}
{{- $template := .Values.pool.claimTemplate }}
{{- $names := list }}
{{- if $template.storageClassName }}
{{- if .Values.pool.deviceFilter }}
{{- fail "pool.claimTemplate and pool.deviceFilter exclude each other: clear one of them" }}
{{- end }}
{{- if eq $template.storageClassName .Values.storageClass.name }}
{{- fail "pool.claimTemplate.storageClassName names Ashlar's own class: use that of another driver" }}
{{- end }}
{{- range until (int $template.count) }}
{{- $names = append $names (printf "ashlar-pool-%d" .) }}
{{- end }}
{{- end }}
{{- toJson $names }}
{{- end }}
