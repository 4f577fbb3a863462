# For CloudPlatformTest.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: cloud}
provisioner: disks.example.com
allowedTopologies:
  - matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [a, b]}]
---
apiVersion: v1
kind: Node
metadata: {name: storage, labels: {ashlar.io/pool-claim: new}}
spec: {unschedulable: true, taints: [{key: dedicated, effect: NoSchedule}]}
status:
  nodeInfo: {bootID: boot-1}
  conditions: [{type: Ready, status: "False", reason: KubeletNotReady, message: node is shutting down}]
  volumesInUse: [kubernetes.io/csi/disks.example.com^new, kubernetes.io/csi/disks.example.com^other]
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: storage}
spec: {drivers: [{name: disks.example.com, nodeID: storage}]}
---
apiVersion: v1
kind: Node
metadata: {name: starting}
spec: {taints: [{key: node.cilium.io/agent-not-ready, effect: NoSchedule}]}
status:
  nodeInfo: {bootID: boot-2}
  conditions: [{type: Ready, status: "False", reason: KubeletNotReady, message: container runtime network not ready}]
---
apiVersion: v1
kind: Pod
metadata: {name: old-holder, labels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: device-holder}}
spec: {serviceAccountName: ashlar-device-holder, containers: [{name: holder, image: none}]}
