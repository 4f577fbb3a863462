# The objects that controller-policy.txt refers to. The snapshot kinds are stand-ins without a schema.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumesnapshots.snapshot.storage.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeSnapshot, plural: volumesnapshots}
  versions: [{name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumesnapshotcontents.snapshot.storage.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeSnapshotContent, plural: volumesnapshotcontents}
  versions: [{name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumegroupsnapshotcontents.groupsnapshot.storage.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: groupsnapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeGroupSnapshotContent, plural: volumegroupsnapshotcontents}
  versions: [{name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: ours}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, claimRef: {namespace: default, name: ours}, csi: {driver: csi.ashlar.io, volumeHandle: vol-00000000000000000001-00000001}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ours, annotations: {volume.kubernetes.io/storage-provisioner: csi.ashlar.io}}
spec: {volumeName: ours, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: ours}
spec: {attacher: csi.ashlar.io, nodeName: busy, source: {persistentVolumeName: ours}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: theirs}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, claimRef: {namespace: default, name: theirs}, csi: {driver: other.example.com, volumeHandle: vol-00000000000000000001-00000001}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: theirs, annotations: {volume.kubernetes.io/storage-provisioner: other.example.com}}
spec: {volumeName: theirs, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: theirs}
spec: {attacher: other.example.com, nodeName: busy, source: {persistentVolumeName: theirs}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec: {volumeName: restored, storageClassName: ashlar, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pending}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: branch, annotations: {ashlar.io/expires: soon}}
spec: {volumeName: branch, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db, labels: {app: db}, annotations: {ashlar.io/pre-snapshot: sync}}
spec: {containers: [{name: app, image: app}], volumes: [{name: data, persistentVolumeClaim: {claimName: ours}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: stranded}
spec: {nodeName: lost, containers: [{name: app, image: app}], volumes: [{name: data, persistentVolumeClaim: {claimName: ours}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: scratch}
spec: {containers: [{name: app, image: app}], volumes: [{name: data, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {containers: [{name: app, image: app}]}
---
apiVersion: v1
kind: Node
metadata: {name: busy, labels: {zone: a}}
spec: {taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute, timeAdded: "2026-01-01T00:00:00Z"}]}
status:
  capacity: {cpu: "2", memory: 4Gi}
  addresses: [{type: InternalIP, address: 127.0.0.1}]
  conditions: [{type: Ready, status: Unknown, lastHeartbeatTime: "2026-01-01T00:00:00Z"}]
  volumesInUse: [kubernetes.io/csi/other.example.com^1, kubernetes.io/csi/csi.ashlar.io^vol-00000000000000000001-00000001]
---
apiVersion: v1
kind: Node
metadata: {name: lost, labels: {zone: a}}
spec: {taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute, timeAdded: "2026-01-01T00:00:00Z"}]}
status:
  capacity: {cpu: "2", memory: 4Gi}
  addresses: [{type: InternalIP, address: 127.0.0.1}]
  conditions: [{type: Ready, status: Unknown, lastHeartbeatTime: "2026-01-01T00:00:00Z"}]
  volumesInUse: [kubernetes.io/csi/csi.ashlar.io^vol-00000000000000000001-00000001]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ashlar-hooks}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-hooks}
subjects: [{kind: ServiceAccount, name: ashlar-controller, namespace: ashlar}]
