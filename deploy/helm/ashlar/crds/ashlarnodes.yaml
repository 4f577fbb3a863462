# Records of nodes, as they last registered.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarnodes.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "1"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarNode
    listKind: AshlarNodeList
    plural: ashlarnodes
    singular: ashlarnode
    shortNames: [anode]
    categories: [ashlar]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Address, type: string, jsonPath: .status.record.replicationAddress}
        - {name: Version, type: string, jsonPath: .status.record.version}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                follows: {type: integer, format: int64, description: revision that the last write replaced}
                record:
                  type: object
                  description: for the controllers only
                  x-kubernetes-preserve-unknown-fields: true
