# Generated from the Java types: run ResourceDefinitionsTest with -Dashlar.updateDocs=true.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarschedulepolicies.ashlar.io
  annotations:
    ashlar.io/definition-revision: "2"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarSchedulePolicy
    listKind: AshlarSchedulePolicyList
    plural: ashlarschedulepolicies
    singular: ashlarschedulepolicy
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Namespaces
          type: string
          jsonPath: .spec.namespaces
        - name: Targets
          type: string
          jsonPath: .spec.targets
        - name: Interval
          type: string
          jsonPath: .spec.minInterval
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: What the tenants of some namespaces may snapshot and back up. A schedule runs if one policy for its namespace allows all of it. A namespace without a policy gets the defaults.
          required:
            - spec
          properties:
            spec:
              properties:
                maxBackups:
                  description: "How many backups of a claim tenants may keep, apart from those of schedules. Default: 20."
                  maximum: 1000.0
                  minimum: 0.0
                  type: integer
                maxKeep:
                  description: "The largest sum of keep and its tiers in one schedule. Default: 100."
                  maximum: 900.0
                  minimum: 1.0
                  type: integer
                maxSchedules:
                  description: "How many schedules each namespace may have. Default: 5."
                  maximum: 100.0
                  minimum: 0.0
                  type: integer
                maxSnapshots:
                  description: "How many snapshots a claim may have, apart from those of schedules, before a tenant gets no further one. Default: 100."
                  maximum: 1000.0
                  minimum: 0.0
                  type: integer
                minInterval:
                  description: "The shortest time between two runs. Default: 15m."
                  maxLength: 8
                  type: string
                namespaces:
                  description: The namespaces that it applies to. A trailing * matches any suffix.
                  items:
                    type: string
                  maxItems: 1000
                  minItems: 1
                  type: array
                targets:
                  description: "The backup targets that they may use. Default: none for schedules, and the only writable target for single backups."
                  items:
                    type: string
                  maxItems: 100
                  type: array
              required:
                - namespaces
              type: object
              x-kubernetes-validations:
                - message: "minInterval must be a number with one of the units s, m, h and d, such as 15m"
                  rule: "!has(self.minInterval) || self.minInterval.matches('^[1-9][0-9]{0,3}[smhd]$')"
