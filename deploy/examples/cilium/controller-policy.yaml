# With Cilium, admits the nodes and the API server to the controllers. See docs/reference/platforms.md#cilium.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata: {name: ashlar-controller, namespace: ashlar}
spec:
  endpointSelector:
    matchLabels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: controller}
  ingress:
    - fromEntities: [host, remote-node, kube-apiserver]
