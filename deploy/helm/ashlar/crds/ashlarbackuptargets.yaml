# A bucket or directory for backups. Administrators write the spec.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarbackuptargets.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "2"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarBackupTarget
    listKind: AshlarBackupTargetList
    plural: ashlarbackuptargets
    singular: ashlarbackuptarget
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: URL, type: string, jsonPath: .spec.url}
        - {name: Available, type: boolean, jsonPath: .status.record.available}
        - {name: Message, type: string, jsonPath: .status.record.message}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 63, pattern: "^[-a-z0-9]+$"}
            spec:
              type: object
              required: [url]
              properties:
                url: {type: string, pattern: "^(s3|azure|file)://", description: "s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, or file:///PATH on every node."}
                endpoint: {type: string, description: "URL of an S3 server other than AWS, or of an Azure storage account."}
                region: {type: string, description: "Required without an endpoint."}
                ca: {type: string, description: "Certificates to trust, in PEM."}
                secret: {type: string, description: "Holds AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the AZURE_STORAGE_ entries."}
                rate: {type: string, description: "Bytes a second for each transfer, 200Mi by default. 0 is no limit."}
                workloadIdentity: {type: boolean, default: false, description: "Use the identity of the node daemons instead of a secret."}
                virtualHosted: {type: boolean, default: false, description: "Put the bucket in the host name of the endpoint."}
                readOnly: {type: boolean, default: false, description: "Only restore from it."}
                allowCrossNamespaceRestore: {type: boolean, default: false, description: "Let claims restore backups of other namespaces."}
                pollSeconds: {type: integer, minimum: 1, maximum: 86400, default: 60, description: "How often it is listed."}
                encrypted: {type: boolean, description: "Encrypt every object. The key is the cluster key, unless keySecret is set."}
                keySecret: {type: string, description: "Holds the wrapping key, or the entries for Vault. Implies encrypted."}
                serverSideEncryption: {type: string, description: "For S3: AES256, aws:kms or aws:kms:dsse."}
                kmsKeyId: {type: string, description: "The key for aws:kms."}
                asOf: {type: string, description: "Read a versioned S3 bucket as it was at this RFC 3339 time. Needs readOnly."}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                follows: {type: integer, format: int64, description: revision that the last write replaced}
                record:
                  type: object
                  description: for the controllers only
                  x-kubernetes-preserve-unknown-fields: true
