{{- include "ashlar.completeValues" . -}}
# What the controllers and their sidecars may do: records of our own, and what Kubernetes CSI asks of its sidecars.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-controller
  labels: {{- include "ashlar.labels" . | nindent 4 }}
rules:
  # Records.
  - apiGroups: [ashlar.io]
    resources: [ashlarvolumes, ashlarnodes, ashlargraves, ashlarclusters, ashlarcontrollers]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [ashlar.io]
    resources: [ashlarbackups, ashlarbackuptargets, ashlarschedules, ashlarmirrors]
    verbs: [get, list, watch, create, update, delete]
  # Helm does not upgrade definitions, so the controllers do.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames:
      - ashlarvolumes.ashlar.io
      - ashlarnodes.ashlar.io
      - ashlargraves.ashlar.io
      - ashlarclusters.ashlar.io
      - ashlarcontrollers.ashlar.io
      - ashlarbackups.ashlar.io
      - ashlarbackuptargets.ashlar.io
      - ashlarschedules.ashlar.io
      - ashlarmirrors.ashlar.io
    verbs: [get, create, patch]
  # The roles of API users, and the sessions of kubectl ashlar.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [get, delete]
  # Authenticates nodes and API users.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  # Labels of claims (controller); provisioner, resizer.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, update]
  - apiGroups: [""]
    resources: [persistentvolumeclaims/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch, create, update, patch]
  - apiGroups: [""]
    resources: [nodes, pods]
    verbs: [get, list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csinodes, volumeattributesclasses]
    verbs: [get, list, watch]
  {{- if and .Values.storageClass.create (not (include "ashlar.isDefaultClass" .)) }}
  # Decides whether the class is the default.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    resourceNames: [{{ quote .Values.storageClass.name }}]
    verbs: [patch]
  {{- end }}
  # Sets and lifts the taint that keeps new pods off a lost node, and the label that gives a node its pool claim.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [patch]
  {{- if .Values.podFailover.enabled }}
  # Pod failover: reads node Leases, deletes pods and their attachments, clears volumesInUse, and fails the pod that a Job holds.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [delete]
  - apiGroups: [""]
    resources: [nodes/status, pods/status]
    verbs: [patch]
  {{- end }}
  {{- if .Values.pool.claimTemplate.storageClassName }}
  # Takes a pool claim's volume out of the volumesInUse of a node that is going away.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  {{- end }}
  {{- if .Values.podPlacement.enabled }}
  # Publishes the webhook's certificate authority.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [ashlar-pod-placement]
    verbs: [get, patch]
  {{- end }}
  {{- with .Values.sidecars.secretNames }}
  # The sidecars fail if they cannot read a Secret that a class names.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson . }}
    verbs: [get]
  {{- end }}
  # Attacher.
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get, list, watch, patch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments/status]
    verbs: [patch]
  # Provisioner, for volumes from snapshots; snapshotter.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [get, list, watch]
  # The provisioner keeps one from being deleted while a volume is made from it.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, list, watch, update]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents/status]
    verbs: [update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotclasses]
    verbs: [get, list, watch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents/status]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-controller
  labels: {{- include "ashlar.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-controller}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
rules:
  # Who leads, among the controllers and among each kind of sidecar.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, update, patch, delete]
  # The authority of the daemons' certificates.
  - apiGroups: [""]
    resources: [secrets, configmaps]
    resourceNames: [ashlar-ca]
    verbs: [get, update]
  # The cluster key and the authority's copy. The controllers create them, so that they outlive the release.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ashlar-cluster-key, ashlar-ca-copy]
    verbs: [get, create, patch, update]
  # For the provisioner: the key that those of encrypted volumes are wrapped with, as deploy/examples names it.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ashlar-encryption]
    verbs: [get]
  {{- with .Values.backup.secretNames }}
  # Credentials of backup targets.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson . }}
    verbs: [get]
  {{- end }}
  # The records of kubectl ashlar migrate.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list]
  # Capacity objects, owned by the Deployment.
  - apiGroups: [storage.k8s.io]
    resources: [csistoragecapacities]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-controller
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ashlar.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ashlar-controller}
subjects:
  - {kind: ServiceAccount, name: ashlar-controller, namespace: {{ .Release.Namespace }}}
