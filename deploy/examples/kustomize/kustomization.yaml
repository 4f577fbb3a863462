# An overlay on the plain manifest: kubectl apply --server-side -k deploy/examples/kustomize
# Do not set namespace or namePrefix: the controllers and the admission policies refer to objects by name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../manifests]
images:
  - {name: ashlar.io/ashlar, newName: registry.example.com/storage/ashlar}
patches:
  # Encrypt every volume of the class. Parameters cannot change once the class exists.
  - patch: |
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: ashlar}
      parameters: {ashlar.io/encryption: "true"}
  # More memory for the controllers.
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ashlar-controller, namespace: ashlar}
      spec:
        template:
          spec:
            containers:
              - name: controller
                env: [{name: ASHLAR_HEAP, value: 320m}]
                resources:
                  limits: {memory: 768Mi}
