{{- /* Non-empty if the SnapshotMetadata sidecar is wanted. */}}
{{- define "ashlar.snapshotMetadata.enabled" -}}
{{- if .Values.sidecars.snapshotMetadata.enabled }}yes{{ end }}
{{- end }}

{{- define "ashlar.snapshotMetadata.secret" -}}
{{ .Values.sidecars.snapshotMetadata.tlsSecret | default "ashlar-snapshot-metadata" }}
{{- end }}

{{- /*
Ends the controller's containers with the sidecar, and begins its volumes with the sidecar's certificate. The sidecar has no
probe, since one that fails would take the whole controller out of service.
*/}}
{{- define "ashlar.snapshotMetadata.containerThenVolumes" -}}
{{- if include "ashlar.snapshotMetadata.enabled" . }}
  - name: csi-snapshot-metadata
    image: {{ .Values.sidecars.snapshotMetadata.image }}
    imagePullPolicy: {{ .Values.sidecars.pullPolicy }}
    args:
      - --csi-address=/csi/csi.sock
      - --port=50051
      - --tls-cert=/tls/tls.crt
      - --tls-key=/tls/tls.key
      - --max-streaming-duration-min=60
    ports:
      - {name: snapshot-meta, containerPort: 50051}
    {{- include "ashlar.unprivileged" . | nindent 4 }}
    resources: {{- toYaml .Values.sidecars.resources | nindent 6 }}
    volumeMounts:
      - {name: csi, mountPath: /csi}
      - {name: snapshot-metadata, mountPath: /tls, readOnly: true}
volumes:
  - {name: snapshot-metadata, secret: {secretName: {{ include "ashlar.snapshotMetadata.secret" . }}, defaultMode: 0440}}
{{- else }}
volumes:
{{- end }}
{{- end }}
