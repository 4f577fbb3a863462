# Generated from the Java types: run ResourceDefinitionsTest with -Dashlar.updateDocs=true.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlaroperations.ashlar.io
  annotations:
    ashlar.io/definition-revision: "2"
spec:
  group: ashlar.io
  scope: Namespaced
  names:
    kind: AshlarOperation
    listKind: AshlarOperationList
    plural: ashlaroperations
    singular: ashlaroperation
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Action
          type: string
          jsonPath: .status.action
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Message
          type: string
          jsonPath: .status.message
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: "A rewind, replacement, restore or branch of claims in its namespace. It runs at most once, however often it is applied."
          required:
            - spec
          properties:
            spec:
              properties:
                branch:
                  description: Clones claims from one instant into another namespace.
                  properties:
                    at:
                      description: "A snapshot, or a time with its zone. Default: when the operation starts."
                      maxLength: 256
                      minLength: 1
                      type: string
                    claims:
                      description: "Claims of this namespace. Default: all."
                      items:
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    expiresIn:
                      description: "Deletes the new claims after this time, from 1m to 3650d."
                      maxLength: 32
                      minLength: 1
                      type: string
                    into:
                      description: The namespace that gets the claims. It must exist.
                      maxLength: 63
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      type: string
                    selector:
                      description: "Selects the claims by label instead, as kubectl -l does."
                      maxLength: 1024
                      minLength: 1
                      type: string
                  required:
                    - into
                  type: object
                  x-kubernetes-validations:
                    - message: "give either claims or a selector, or neither for the whole namespace"
                      rule: '!(has(self.claims) && has(self.selector))'
                replace:
                  description: "Puts other data under an existing claim, and restarts its pods. The former volume goes to the trash."
                  properties:
                    backup:
                      description: The name or ID of a backup of this namespace.
                      maxLength: 256
                      minLength: 1
                      type: string
                    claim:
                      description: An existing claim of this namespace.
                      maxLength: 253
                      pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                      type: string
                    trashed:
                      description: "The ID, name or former claim of a volume of this namespace in the trash."
                      maxLength: 320
                      minLength: 1
                      type: string
                  required:
                    - claim
                  type: object
                  x-kubernetes-validations:
                    - message: give either backup or trashed
                      rule: has(self.backup) != has(self.trashed)
                requestedAt:
                  description: "When you wrote the request, such as 2026-03-01T14:30:00Z. Required. The operation starts only within 24 hours of this time. Never fill it in from a template."
                  maxLength: 40
                  type: string
                restore:
                  description: Creates a claim from a backup or from the trash.
                  properties:
                    backup:
                      description: The name or ID of a backup of this namespace.
                      maxLength: 256
                      minLength: 1
                      type: string
                    claim:
                      description: The claim to create in this namespace.
                      maxLength: 253
                      pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                      type: string
                    storageClass:
                      description: "The class of the new claim. Default: as for ashlar backup restore."
                      maxLength: 253
                      pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                      type: string
                    trashed:
                      description: "The ID, name or former claim of a volume of this namespace in the trash."
                      maxLength: 320
                      minLength: 1
                      type: string
                  required:
                    - claim
                  type: object
                  x-kubernetes-validations:
                    - message: give either backup or trashed
                      rule: has(self.backup) != has(self.trashed)
                    - message: storageClass applies only to a backup
                      rule: has(self.backup) || !has(self.storageClass)
                restoreClaims:
                  description: "Restores claims from the best of their snapshots, the trash and their backups."
                  properties:
                    at:
                      description: "A snapshot, a backup, or a time with its zone. Without it, only the claims that are missing or came back empty get their newest data."
                      maxLength: 256
                      minLength: 1
                      type: string
                    claims:
                      description: "Claims of this namespace. Default: all."
                      items:
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    into:
                      description: "Another namespace that gets the claims. It must exist. Default: in place."
                      maxLength: 63
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      type: string
                    selector:
                      description: Only the claims that had these labels.
                      maxLength: 1024
                      minLength: 1
                      type: string
                  type: object
                rewind:
                  description: "Rewinds claims in place, and restarts their pods."
                  properties:
                    claims:
                      description: Claims of this namespace. Several need a group snapshot.
                      items:
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                    safetySnapshot:
                      description: "Whether a snapshot keeps the present data, so that the rewind can be undone. Default: true."
                      type: boolean
                    selector:
                      description: "Selects the claims by label instead, as kubectl -l does."
                      maxLength: 1024
                      minLength: 1
                      type: string
                    to:
                      description: "A snapshot, or a time with its zone. An age such as 10m is refused."
                      maxLength: 256
                      minLength: 1
                      type: string
                  required:
                    - to
                  type: object
                  x-kubernetes-validations:
                    - message: give either claims or a selector
                      rule: has(self.claims) != has(self.selector)
              type: object
              x-kubernetes-validations:
                - message: "an operation cannot be changed: create another one"
                  rule: self == oldSelf
                - message: "give exactly one of rewind, replace, restore, restoreClaims and branch"
                  rule: "[has(self.rewind), has(self.replace), has(self.restore), has(self.restoreClaims), has(self.branch)].exists_one(it, it)"
                - message: "requestedAt must be the present time, as 'date -u +%FT%TZ' prints it. It keeps the operation from running twice"
                  rule: "has(self.requestedAt) && self.requestedAt.matches('^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]{8,18}(Z|[-+][0-9]{2}:[0-9]{2})$')"
            status:
              properties:
                action:
                  description: "rewind, replace, restore, restoreClaims or branch."
                  type: string
                conditions:
                  description: Finished is True after any outcome. Succeeded is True or False once the outcome is known.
                  items:
                    properties:
                      lastTransitionTime:
                        type: string
                      message:
                        type: string
                      observedGeneration:
                        type: integer
                      reason:
                        type: string
                      status:
                        type: string
                      type:
                        type: string
                    required:
                      - status
                      - type
                    type: object
                  type: array
                message:
                  description: "What it is doing or waiting for, or why it did not succeed."
                  type: string
                operation:
                  description: "Its ID for ashlar operation get and cancel, if it has one."
                  type: string
                phase:
                  description: "Pending, Running, Succeeded, Failed, Cancelled, Skipped or OutcomeUnknown."
                  type: string
                undo:
                  description: The command that reverses it.
                  type: string
              type: object
      subresources:
        status: {}
