{{- include "ashlar.completeValues" . -}}
{{- /*
An installation that follows one in another namespace takes its records over, so it needs that namespace's key and authority.
They are hooks, so that they are no part of the release, and outlive it.
*/}}
{{- with $former := include "ashlar.formerNamespace" . }}
{{- if lookup "v1" "PersistentVolumeClaim" $former "ashlar-pool-0" }}
{{- fail (printf "The pool claims with Ashlar's data are in the namespace %s, and cannot move. Install with --namespace %s." $former $former) }}
{{- end }}
{{- range $name := list "ashlar-cluster-key" "ashlar-ca-copy" }}
{{- $secret := lookup "v1" "Secret" $former $name }}
{{- if and $secret.data (not (lookup "v1" "Secret" $.Release.Namespace $name)) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  annotations:
    helm.sh/hook: pre-install
    # After the other hooks, whose success is known by then. Helm's default policy would replace an existing Secret.
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: hook-failed
data: {{- toYaml $secret.data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
