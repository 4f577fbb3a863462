{{- include "ashlar.completeValues" . -}}
{{- /*
"helm upgrade" forgets the earlier values unless it is told to reuse them. This refuses to reset one whose default would harm the
running installation. A value that is given may change, so values.yaml has these defaults only as comments.
It renders nothing, and finds nothing without a cluster (helm template, Argo CD).
*/}}
{{- $namespace := .Release.Namespace }}
{{- $node := lookup "apps/v1" "DaemonSet" $namespace "ashlar-node" }}
{{- if and .Release.IsUpgrade $node }}
{{- $pod := $node.spec.template.spec }}
{{- $controller := dig "spec" "template" "spec" "containers" (list dict) (lookup "apps/v1" "Deployment" $namespace "ashlar-controller") }}

{{- /* The running daemons' flags, environment variables and host paths. */}}
{{- $now := dict }}
{{- $diskClasses := list }}
{{- $claims := 0 }}
{{- range concat (first $pod.containers).args ((first $controller).args | default list) }}
{{- $flag := splitn "=" 2 . }}
{{- $_ := set $now $flag._0 $flag._1 }}
{{- if eq $flag._0 "--disk-class" }}{{ $diskClasses = append $diskClasses $flag._1 }}{{ end }}
{{- if eq $flag._0 "--pool-claim" }}{{ $claims = add1 $claims }}{{ end }}
{{- end }}
{{- range (first $pod.containers).env }}
{{- $_ := set $now .name .value }}
{{- end }}
{{- range $pod.volumes }}
{{- $_ := set $now .name (.hostPath).path }}
{{- end }}

{{- $running := dict
  "node.dataDir" $now.data
  "node.kubeletDir" $now.kubelet
  "node.runDir" $now.run
  "node.deviceDir" (get $now "--device-dir")
  "node.storageNetwork" $now.ASHLAR_STORAGE_NETWORK
  "node.computeOnly" ($now.ASHLAR_COMPUTE_ONLY_NODES | default "" | splitList "," | compact)
  "node.nodeSelector" (omit ($pod.nodeSelector | default dict) "kubernetes.io/os")
  "pool.deviceFilter" (get $now "--device-filter")
  "pool.classes" $diskClasses
  "backup.hostPath" $now.backup
  "vault.address" (dig "data" "address" "" (lookup "v1" "ConfigMap" $namespace "ashlar-vault"))
  "maxFeatureLevel" (get $now "--max-feature-level" | int) }}

{{- /* pool.fileSize is not among them: without it, a file stays as it is. */}}
{{- if not (has (get $now "--keep-deleted") (list "24h" "1d")) }}
{{- $_ := set $running "trash.keepDeleted" (get $now "--keep-deleted") }}
{{- end }}
{{- if $claims }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $namespace "ashlar-pool-0" }}
{{- $_ := set $running "pool.claimTemplate.storageClassName" (dig "spec" "storageClassName" "another driver's class" $claim) }}
{{- if .Values.pool.claimTemplate.storageClassName }}
{{- $_ := set $running "pool.claimTemplate.size" (dig "spec" "resources" "requests" "storage" "" $claim) }}
{{- $_ := set $running "pool.claimTemplate.count" $claims }}
{{- end }}
{{- end }}
{{- range (lookup "rbac.authorization.k8s.io/v1" "Role" $namespace "ashlar-controller").rules }}
{{- if and (eq (toJson .resources) `["secrets"]`) (eq (toJson .verbs) `["get"]`) (without .resourceNames "ashlar-encryption") }}
{{- $_ := set $running "backup.secretNames" .resourceNames }}
{{- end }}
{{- end }}
{{- if .Values.storageClass.create }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- if and (eq .provisioner "csi.ashlar.io") (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name) }}
{{- $_ := set $running "storageClass.name" .metadata.name }}
{{- end }}
{{- end }}
{{- end }}

{{- $forgotten := list }}
{{- range $name, $value := $running }}
{{- $given := $.Values.given }}
{{- $next := $.Values }}
{{- range splitList "." $name }}
{{- $given = index ($given | default dict) . }}
{{- $next = index $next . }}
{{- end }}
{{- if and $value (kindIs "invalid" $given) (ne (toJson $value) (toJson $next)) }}
{{- $forgotten = append $forgotten (printf "%s from %s to %s" $name (toJson $value) (toJson $next)) }}
{{- end }}
{{- end }}
{{- if $forgotten }}
{{- fail (printf "This upgrade lacks earlier values, and would reset %s. To keep them, add --reset-then-reuse-values. To change one, set it explicitly." (join "; " $forgotten)) }}
{{- end }}
{{- end }}
