# Helm values for two storage nodes and a third that only keeps the quorum of Kubernetes.
# See docs/guides/nodes.md#small-clusters.

node:
  # Replace it with your witness's node name, or pass --set 'node.computeOnly={NAME}'.
  computeOnly: [witness]

# Failover needs a controller on a node that survives.
controller:
  replicas: 2
  tolerations:
    - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          # An upgrade may put a new controller beside an old one.
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
