# The backups in all targets. Written by the controllers only.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarbackups.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "1"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarBackup
    listKind: AshlarBackupList
    plural: ashlarbackups
    singular: ashlarbackup
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Backup, type: string, jsonPath: .status.record.manifest.name}
        - {name: Namespace, type: string, jsonPath: .status.record.manifest.volume.namespace}
        - {name: Claim, type: string, jsonPath: .status.record.manifest.volume.claim}
        - {name: Phase, type: string, jsonPath: .status.record.phase}
        - {name: Handle, type: string, jsonPath: .status.record.manifest.id}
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
