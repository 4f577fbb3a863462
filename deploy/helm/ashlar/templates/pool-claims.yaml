{{- include "ashlar.completeValues" . -}}
{{- $template := .Values.pool.claimTemplate }}
{{- range $name := include "ashlar.poolClaims" . | fromJsonArray }}
{{- with $ }}
---
# Holds data, so no deployment tool may delete it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
    ashlar.io/pool-claim: {{ $name }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    {{- with $template.nodeSelector }}
    {{- $labels := list }}
    {{- range $key, $value := . }}
    {{- $labels = append $labels (printf "%s=%s" $key $value) }}
    {{- end }}
    ashlar.io/node-selector: {{ join "," $labels | quote }}
    {{- end }}
spec:
  storageClassName: {{ quote $template.storageClassName }}
  {{- with $template.volumeAttributesClassName }}
  volumeAttributesClassName: {{ quote . }}
  {{- end }}
  volumeMode: Block
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: {{ $template.size }}}
---
# Keeps the claim attached to the node that the controller has labelled. A drain skips the pods of a DaemonSet, so the
# disk stays until that Node is deleted.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: pool-claim, ashlar.io/pool-claim: {{ $name }}}
  updateStrategy: {type: OnDelete}
  template:
    {{- $values := dict "podLabels" (dict "ashlar.io/pool-claim" $name) }}
    metadata: {{- include "ashlar.podMetadata" (dict "root" . "component" "pool-claim" "values" $values) | nindent 6 }}
    spec:
      serviceAccountName: ashlar-device-holder
      automountServiceAccountToken: false
      enableServiceLinks: false
      priorityClassName: {{ .Values.priorityClassName.node }}
      {{- include "ashlar.pullSecrets" . | nindent 6 }}
      securityContext:
        seccompProfile: {type: RuntimeDefault}
        # SELinux lets no ordinary container write to a directory of the machine.
        seLinuxOptions: {type: spc_t}
      terminationGracePeriodSeconds: 3600
      nodeSelector: {ashlar.io/pool-claim: {{ $name }}}
      tolerations: [{operator: Exists}]
      containers:
        - name: holder
          {{- include "ashlar.image" . | nindent 10 }}
          command:
            - bash
            - -ec
            - |
              # Announces the device to the node daemon. Asked to stop, it waits until the daemon has not used it for a minute.
              printf -v numbers %d:%d "0x$(stat -Lc %t /pool)" "0x$(stat -Lc %T /pool)"
              file=/claims/$0 stopping=
              trap stopping=1 TERM
              until [ -n "$stopping" ] && (( EPOCHSECONDS - $(stat -c %Y "$file.used" 2>/dev/null || echo 0) > 60 )); do
                echo "$numbers" >"$file.new" && mv "$file.new" "$file.device" || true
                sleep 3 || true
              done
              rm -f "$file.device" "$file.used"
            - {{ $name }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          resources:
            requests: {cpu: 5m, memory: 8Mi}
          volumeDevices:
            - {name: pool, devicePath: /pool}
          volumeMounts:
            - {name: claims, mountPath: /claims}
      volumes:
        - name: pool
          persistentVolumeClaim: {claimName: {{ $name }}}
        - name: claims
          hostPath: {path: {{ .Values.node.runDir }}/claims, type: DirectoryOrCreate}
{{- end }}
{{- end }}
