{{- include "ashlar.completeValues" . -}}
{{- with .Values.ingress }}
{{- if .enabled }}
# The web UI and the JSON API, for users without kubectl. Always with TLS, because requests carry tokens.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ashlar
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ required "ingress.enabled needs ingress.host, such as ashlar.example.com" .host | quote }}]
      {{- with .tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ .service | default "ashlar-api" | quote }}
                port: {name: {{ .servicePortName | default "api" | quote }}}
{{- end }}
{{- end }}
