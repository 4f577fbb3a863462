# Helm values for a trial on kind, k3d or minikube. With one node, also pass single-node.yaml. See docs/getting-started.md.
# The small CPU requests leave a machine with two cores to the applications, and slow the volumes once it is saturated.

controller:
  resources:
    requests: {cpu: 150m, memory: 256Mi}
    # The plugin in deploy/plugin runs the CLI in this container.
    limits: {memory: 1Gi}

sidecars:
  resources:
    requests: {cpu: 10m, memory: 16Mi}

node:
  busyPolling: false
  resources:
    requests: {cpu: 150m, memory: 256Mi}

deviceHolder:
  resources:
    requests: {cpu: 20m, memory: 32Mi}

nfsGateway:
  resources:
    requests: {cpu: 20m, memory: 8Mi}
