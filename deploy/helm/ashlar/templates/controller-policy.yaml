{{- include "ashlar.completeValues" . -}}
{{- /*
RBAC cannot select objects by their content, so these policies confine the account of the controllers and their sidecars.
A policy sees only the object of the request: it cannot follow a pod to its claim, or a claim to its volume.
*/}}
{{- define "ashlar.controllerPolicies" }}
volumes:
  rules:
    - {apiGroups: [""], resources: [persistentvolumes], operations: [CREATE, UPDATE, DELETE]}
  validations:
    - expression: variables.subject.spec.?csi.?driver.orValue("") == "csi.ashlar.io"
      message: the Ashlar controller may manage only PersistentVolumes of csi.ashlar.io
attachments:
  rules:
    - {apiGroups: [storage.k8s.io], resources: [volumeattachments, volumeattachments/status], operations: [UPDATE, DELETE]}
  validations:
    - expression: oldObject.spec.attacher == "csi.ashlar.io"
      message: the Ashlar controller may manage only VolumeAttachments of csi.ashlar.io
claims:
  rules:
    - {apiGroups: [""], resources: [persistentvolumeclaims, persistentvolumeclaims/status], operations: [CREATE, UPDATE, DELETE]}
  unchanged: [spec.volumeName, metadata.ownerReferences]
  validations:
    # A pre-bound claim names no provisioner.
    - expression: >-
        variables.subject.metadata.?annotations[?"volume.kubernetes.io/storage-provisioner"].orValue("csi.ashlar.io") == "csi.ashlar.io"
      message: the Ashlar controller may not manage the claims of another provisioner
    - expression: request.operation != "CREATE" || has(object.spec.volumeName)
      message: the Ashlar controller may create only pre-bound claims
    - expression: request.operation != "DELETE" || oldObject.metadata.?annotations[?"ashlar.io/expires"].hasValue()
      message: the Ashlar controller may delete only claims with the annotation ashlar.io/expires
    - expression: >-
        request.operation != "UPDATE" ||
        object.metadata.?annotations[?"ashlar.io/expires"] == oldObject.metadata.?annotations[?"ashlar.io/expires"]
      message: the Ashlar controller may not change when a claim expires
pods:
  rules:
    - {apiGroups: [""], resources: [pods], operations: [UPDATE, DELETE]}
  unchanged: [spec, metadata.ownerReferences, metadata.finalizers]
  validations:
    - expression: >-
        request.operation != "UPDATE" ||
        [object, oldObject].all(pod, pod.metadata.?annotations.orValue({}).all(key,
        (key == "cluster-autoscaler.kubernetes.io/enable-ds-eviction" && request.namespace == {{ quote .Release.Namespace }}) ||
        object.metadata.?annotations[?key] == oldObject.metadata.?annotations[?key]))
      message: the Ashlar controller may not change metadata.annotations
    - expression: >-
        request.operation != "DELETE" ||
        oldObject.spec.?volumes.orValue([]).exists(v, has(v.persistentVolumeClaim) || has(v.ephemeral)) ||
        (request.namespace == {{ quote .Release.Namespace }} &&
        oldObject.metadata.?labels[?"app.kubernetes.io/name"].orValue("") == "ashlar" &&
        oldObject.metadata.?labels[?"app.kubernetes.io/component"].orValue("") in ["controller", "node"])
      message: the Ashlar controller may delete only pods that use a claim, other controllers and node daemons
    - expression: >-
        request.operation != "UPDATE" ||
        [object, oldObject].all(pod, pod.metadata.?labels.orValue({}).all(key,
        key in ["ashlar.io/post-snapshot-due", "ashlar.io/overlap", "pod-template-generation"] ||
        object.metadata.?labels[?key] == oldObject.metadata.?labels[?key]))
      message: the Ashlar controller may change only its own labels of a pod
pod-status:
  rules:
    - {apiGroups: [""], resources: [pods/status], operations: [UPDATE]}
  unchanged: [metadata.labels, metadata.annotations, metadata.finalizers, status.podIPs, status.containerStatuses]
  validations:
    - expression: >-
        has(oldObject.metadata.deletionTimestamp) && object.status.phase == "Failed" &&
        oldObject.spec.?volumes.orValue([]).exists(v, has(v.persistentVolumeClaim) || has(v.ephemeral))
      message: the Ashlar controller may only fail a deleted pod that uses a claim
nodes:
  rules:
    - {apiGroups: [""], resources: [nodes, nodes/status], operations: [UPDATE]}
  unchanged: [metadata.annotations, metadata.ownerReferences, metadata.finalizers, spec.unschedulable, spec.podCIDRs, spec.providerID,
    status.addresses, status.allocatable, status.capacity, status.conditions, status.daemonEndpoints, status.volumesAttached]
  validations:
    - expression: >-
        [object, oldObject].all(node, node.metadata.?labels.orValue({}).all(key,
        key == "ashlar.io/pool-claim" || object.metadata.?labels[?key] == oldObject.metadata.?labels[?key]))
      message: the Ashlar controller may change no labels of a node but ashlar.io/pool-claim
    - expression: >-
        object.?spec.?taints.orValue([]).filter(t, t.key != "ashlar.io/unreachable" || t.effect != "NoSchedule") ==
        oldObject.?spec.?taints.orValue([]).filter(t, t.key != "ashlar.io/unreachable" || t.effect != "NoSchedule")
      message: the Ashlar controller may change only the taint ashlar.io/unreachable:NoSchedule
    - expression: >-
        object.?status.?volumesInUse.orValue([]).filter(v, !v.startsWith("kubernetes.io/csi/csi.ashlar.io^")) ==
        oldObject.?status.?volumesInUse.orValue([]).filter(v, !v.startsWith("kubernetes.io/csi/csi.ashlar.io^"))
        {{- if .Values.pool.claimTemplate.storageClassName }}
        {{- /* The volume of a pool claim cannot be told from others, so: one at a time, and only of a node that is going away. */}}
        || (oldObject.metadata.?labels[?"ashlar.io/pool-claim"].hasValue() &&
        size(object.?status.?volumesInUse.orValue([])) + 1 == size(oldObject.?status.?volumesInUse.orValue([])) &&
        object.?status.?volumesInUse.orValue([]).all(v, v in oldObject.status.volumesInUse) &&
        (oldObject.?spec.?unschedulable.orValue(false) ||
        oldObject.?spec.?taints.orValue([]).exists(t, t.key == "ToBeDeletedByClusterAutoscaler" || t.key.startsWith("karpenter.sh/disrupt")) ||
        !oldObject.?status.?conditions.orValue([]).exists(c, c.type == "Ready" && c.status == "True")))
        {{- end }}
      message: the Ashlar controller may release only its own volumes from a node
snapshots:
  rules:
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], operations: [UPDATE]}
  unchanged: [spec, metadata.ownerReferences]
snapshot-contents:
  rules:
    - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotcontents, volumesnapshotcontents/status], operations: [UPDATE]}
    - {apiGroups: [groupsnapshot.storage.k8s.io], resources: [volumegroupsnapshotcontents, volumegroupsnapshotcontents/status], operations: [UPDATE]}
  unchanged: [spec.driver]
  validations:
    - expression: oldObject.spec.driver == "csi.ashlar.io"
      message: the Ashlar controller may manage only snapshots of csi.ashlar.io
secrets:
  rules:
    - {apiGroups: [""], resources: [secrets], operations: [CREATE]}
  validations:
    - expression: object.?type.orValue("") != "kubernetes.io/service-account-token"
      message: the Ashlar controller may not request the token of a service account
sessions:
  rules:
    - {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], operations: [DELETE]}
  validations:
    - expression: oldObject.spec.signerName == "ashlar.io/session"
      message: the Ashlar controller may delete only the requests that are its sessions
webhooks:
  rules:
    - {apiGroups: [admissionregistration.k8s.io], resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations], operations: [UPDATE]}
  validations:
    - expression: >-
        object.?webhooks.orValue([]).all(w, oldObject.webhooks.exists(old,
        w.?rules == old.?rules && w.?matchConditions == old.?matchConditions && w.failurePolicy == old.failurePolicy &&
        w.?namespaceSelector == old.?namespaceSelector && w.?objectSelector == old.?objectSelector &&
        w.clientConfig.?service == old.clientConfig.?service))
      message: the Ashlar controller may not widen or redirect its webhooks
{{- end }}

{{- if .Values.controllerPolicy.enabled }}
{{- range $name, $policy := include "ashlar.controllerPolicies" . | fromYaml }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-controller-{{ $name }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" $ }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      {{- range $policy.rules }}
      - {{ set . "apiVersions" (list "*") | toJson }}
      {{- end }}
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == "system:serviceaccount:{{ $.Release.Namespace }}:ashlar-controller"
  variables:
    - {name: subject, expression: "oldObject == null ? object : oldObject"}
  validations:
    {{- range $policy.validations }}
    - expression: {{ squote .expression }}
      message: {{ .message }}
    {{- end }}
    {{- range $policy.unchanged }}
    - expression: request.operation != "UPDATE" || object.?{{ replace "." ".?" . }} == oldObject.?{{ replace "." ".?" . }}
      message: the Ashlar controller may not change {{ . }}
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-controller-{{ $name }}
  labels: {{- include "ashlar.labels" $ | nindent 4 }}
  annotations: {{ include "ashlar.pruneLast" $ }}
spec:
  policyName: ashlar-controller-{{ $name }}
  validationActions: [Deny]
{{- end }}
{{- end }}
