# The standbys of an application, and its role in this cluster. Administrators write the spec.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarmirrors.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "1"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarMirror
    listKind: AshlarMirrorList
    plural: ashlarmirrors
    singular: ashlarmirror
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Namespace, type: string, jsonPath: .spec.namespace}
        - {name: Role, type: string, jsonPath: .spec.role}
        - {name: Phase, type: string, jsonPath: .status.record.phase}
        - {name: Data, type: date, jsonPath: .status.record.held.at}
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
              required: [target]
              # namespace is a keyword of CEL.
              x-kubernetes-validations:
                - rule: (size(self.__namespace__) > 0) != (has(self.volumes) && size(self.volumes) > 0)
                  message: select either the claims of a namespace, or volumes
                - rule: self.target == oldSelf.target && self.__namespace__ == oldSelf.__namespace__
                  message: "the target and the namespace of a mirror cannot be changed: create another mirror"
                - rule: self.role == 'primary' || !(self.promotion == 'now' || self.partial)
                  message: "'promotion: now' and partial apply to one failover: remove them, or set the role primary"
                - rule: self.role == 'standby' || !self.resync
                  message: "resync applies to one demotion: remove it, or set the role standby"
              properties:
                target: {type: string, minLength: 1, maxLength: 63, description: "The backup target that the clusters share."}
                namespace: {type: string, maxLength: 63, default: "", description: "Selects its claims."}
                selector: {type: string, description: "Selects among them by label, as kubectl -l does."}
                volumes: {type: array, maxItems: 100, items: {type: string}, description: "Names, instead of claims. A trailing * matches any suffix."}
                exclude: {type: array, maxItems: 100, items: {type: string}, description: "Names of claims or volumes to leave out."}
                storageClass: {type: string, description: "Of the standbys and their claims. Default: as for a restore."}
                keySecret: {type: string, description: "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key."}
                cluster: {type: string, description: "The id of the cluster to follow, if the history has forked."}
                role: {type: string, enum: [standby, primary], default: standby, description: "A change to primary fails over, and one to standby demotes."}
                promotion: {type: string, enum: [latest, switchover, now], default: latest, description: "latest applies the newest backups, switchover waits until the source is demoted, and now does not contact the target."}
                partial: {type: boolean, default: false, description: "Fail over although the instant lacks a claim that has a standby."}
                resync: {type: boolean, default: false, description: "Follow a cluster that has failed over without this one's last writes."}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                follows: {type: integer, format: int64, description: revision that the last write replaced}
                record:
                  type: object
                  description: for the controllers only
                  x-kubernetes-preserve-unknown-fields: true
