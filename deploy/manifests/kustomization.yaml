# The base for overlays such as deploy/examples/kustomize.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [ashlar.yaml]
