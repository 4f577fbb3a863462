{{- include "ashlar.completeValues" . -}}
{{- if .Values.podPlacement.enabled }}
# Unlike ashlar-controller, this Service leaves out controllers that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: ashlar-pod-placement
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  ports:
    - {name: webhook, port: 443, targetPort: webhook}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: ashlar-pod-placement
  labels: {{- include "ashlar.labels" . | nindent 4 }}
webhooks:
  - name: pod-placement.ashlar.io
    admissionReviewVersions: [v1]
    sideEffects: None
    # Pod creation never depends on the controllers.
    failurePolicy: Ignore
    timeoutSeconds: 1
    # The controllers fill in caBundle.
    clientConfig:
      service: {name: ashlar-pod-placement, namespace: {{ .Release.Namespace }}, path: /mutate-pods}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], scope: Namespaced}
      # A controller's dry run of this shows whether the API server reaches the webhook, and needs no right to create pods.
      - {apiGroups: [ashlar.io], apiVersions: ["*"], operations: [CREATE], resources: [ashlarcontrollers], scope: Cluster}
    # No namespaceSelector: AKS rewrites that field, which then conflicts with a server-side apply.
    objectSelector:
      matchExpressions:
        - {key: ashlar.io/pod-placement, operator: NotIn, values: ["false"]}
    matchConditions:
      - name: unscheduled-with-a-claim
        expression: >-
          request.resource.group == "ashlar.io" ? request.dryRun :
          !has(object.spec.nodeName) && has(object.spec.volumes) &&
          object.spec.volumes.exists(v, has(v.persistentVolumeClaim) || has(v.ephemeral))
{{- end }}
