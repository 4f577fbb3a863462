# Records of volumes. The controllers write them, whole and by compare-and-set on resourceVersion; people read them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarvolumes.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "4"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarVolume
    listKind: AshlarVolumeList
    plural: ashlarvolumes
    singular: ashlarvolume
    shortNames: [avol]
    categories: [ashlar]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Volume, type: string, jsonPath: .spec.name, description: name that it was asked for by}
        - {name: Size, type: string, jsonPath: .status.size}
        - {name: In-sync, type: string, jsonPath: .status.copies, description: copies in sync of those wanted}
        - {name: Node, type: string, jsonPath: .status.node, description: where it is attached}
        - {name: State, type: string, jsonPath: .status.state}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Claim, type: string, jsonPath: .status.claim}
        - {name: Used, type: string, jsonPath: .status.used}
        - {name: Stored, type: string, jsonPath: .status.stored}
        - {name: Id, type: string, jsonPath: .status.id, priority: 1}
        - {name: Mode, type: string, jsonPath: .spec.failureMode.kind, priority: 1}
        - {name: Compression, type: string, jsonPath: .spec.compression, priority: 1}
        - {name: Key, type: string, jsonPath: .status.key, priority: 1, description: what wraps the key of an encrypted volume}
        - {name: Message, type: string, jsonPath: .status.message, priority: 1}
      schema:
        openAPIV3Schema:
          type: object
          description: A replicated volume.
          properties:
            spec:
              type: object
              description: What was asked for.
              x-kubernetes-preserve-unknown-fields: true
              properties:
                name: {type: string, description: "name that it was asked for by, that of the PersistentVolume"}
                sizeBytes: {type: integer, format: int64, minimum: 1}
                replicas: {type: integer, minimum: 0, maximum: 5, description: copies besides the first}
                failureMode:
                  type: object
                  description: how many copies in sync it takes to write
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    kind: {type: string, enum: [SOFT, HARD, ALWAYSON, TOLERATE]}
                    tolerance: {type: integer, minimum: 0, maximum: 5}
                compression: {type: string, enum: [NONE, LZ4, ZSTD], description: how blocks are stored}
                parameters:
                  type: object
                  description: as given, by StorageClass and claim
                  additionalProperties: {type: string}
            status:
              type: object
              description: What it is.
              x-kubernetes-preserve-unknown-fields: true
              properties:
                id: {type: string, description: CSI volume id}
                size: {type: string}
                used: {type: string}
                stored: {type: string}
                usedBytes: {type: integer, format: int64, description: written data; refreshed when it has changed by 5 %}
                storedBytes: {type: integer, format: int64, description: the same in one replica after compression}
                claim: {type: string, description: namespace/name of its current or last PersistentVolumeClaim}
                copies: {type: string, description: copies in sync of those wanted}
                node: {type: string, description: where it is attached}
                key: {type: string, description: what wraps the key of an encrypted volume}
                state: {type: string, description: "in a word, for people"}
                message: {type: string, description: "the state explained, with unreachable nodes and faults"}
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                follows: {type: integer, format: int64, description: revision that the last write replaced}
                record:
                  type: object
                  description: membership and operations; for the controllers only
                  x-kubernetes-preserve-unknown-fields: true
