# Generated from the Java types: run ResourceDefinitionsTest with -Dashlar.updateDocs=true.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarclaimschedules.ashlar.io
  annotations:
    ashlar.io/definition-revision: "1"
spec:
  group: ashlar.io
  scope: Namespaced
  names:
    kind: AshlarClaimSchedule
    listKind: AshlarClaimScheduleList
    plural: ashlarclaimschedules
    singular: ashlarclaimschedule
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cron
          type: string
          jsonPath: .spec.cron
        - name: Target
          type: string
          jsonPath: .spec.target
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
        - name: Last
          type: date
          jsonPath: .status.lastRun
        - name: Message
          type: string
          jsonPath: .status.message
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: "Recurring snapshots or backups of the claims in its namespace, within the limits of the schedule policies."
          required:
            - spec
          properties:
            spec:
              properties:
                cron:
                  description: "Five fields, a macro such as @daily, or @every 10m."
                  maxLength: 256
                  type: string
                expireDeleted:
                  description: "Deletes the snapshots or backups of a deleted claim after this time, such as 30d."
                  maxLength: 32
                  type: string
                group:
                  description: Takes all selected claims at one instant.
                  type: boolean
                keep:
                  description: "How many of the newest runs to keep. Default: 7."
                  maximum: 900.0
                  minimum: 1.0
                  type: integer
                keepDaily:
                  description: The same for days.
                  maximum: 899.0
                  minimum: 0.0
                  type: integer
                keepHourly:
                  description: Also keeps the newest run of each of this many hours.
                  maximum: 899.0
                  minimum: 0.0
                  type: integer
                keepMonthly:
                  description: The same for months.
                  maximum: 899.0
                  minimum: 0.0
                  type: integer
                keepWeekly:
                  description: The same for weeks.
                  maximum: 899.0
                  minimum: 0.0
                  type: integer
                selector:
                  description: "Selects claims by label, as kubectl -l does. Default: all claims of the namespace."
                  maxLength: 1024
                  type: string
                skipUnchanged:
                  description: Keeps no snapshot that equals the previous one.
                  type: boolean
                suspend:
                  description: Neither creates nor deletes anything.
                  type: boolean
                target:
                  description: "A backup target that a policy allows for this namespace. Without one, the schedule takes snapshots."
                  maxLength: 63
                  minLength: 1
                  type: string
                timeZone:
                  description: "Default: UTC."
                  maxLength: 64
                  type: string
              required:
                - cron
              type: object
              x-kubernetes-validations:
                - message: "cron must be five fields, a macro such as @daily, or an interval such as @every 10m"
                  rule: "self.cron.matches('^ *((CRON_)?TZ=[^ ]* +)?(@[a-zA-Z]+|@every [^ ]+|[^ @]+( +[^ ]+){4}) *$')"
                - message: skipUnchanged applies only to snapshots that are not of a group
                  rule: '!(has(self.skipUnchanged) && self.skipUnchanged) || !(has(self.target) || (has(self.group) && self.group))'
            status:
              properties:
                conditions:
                  description: Ready is True while this spec is in effect.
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
                lastRun:
                  description: When it last ran.
                  type: string
                message:
                  description: "Why the spec was refused, or what went wrong in the last run."
                  type: string
                nextRun:
                  description: When it runs next.
                  type: string
                schedule:
                  description: "Its name in ashlar schedule list, with which its snapshots and backups begin."
                  type: string
              type: object
      subresources:
        status: {}
