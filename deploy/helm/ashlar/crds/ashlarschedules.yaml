# Recurring snapshots or backups. Administrators write the spec.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ashlarschedules.ashlar.io
  annotations:
    # Raise with every change: the controllers apply a definition only if it is newer.
    ashlar.io/definition-revision: "4"
spec:
  group: ashlar.io
  scope: Cluster
  names:
    kind: AshlarSchedule
    listKind: AshlarScheduleList
    plural: ashlarschedules
    singular: ashlarschedule
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Cron, type: string, jsonPath: .spec.cron}
        - {name: Target, type: string, jsonPath: .spec.target}
        - {name: Last, type: date, jsonPath: .status.record.lastRun}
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
              required: [cron]
              properties:
                cron: {type: string, description: "Five fields, a macro such as @daily, or @every 10m."}
                timeZone: {type: string, description: "UTC by default."}
                target: {type: string, description: "Without one, the schedule takes snapshots."}
                namespace: {type: string, description: "Selects its claims."}
                selector: {type: string, description: "Selects claims by label, as kubectl -l does."}
                volumes: {type: array, items: {type: string}, description: "Names or ids, instead of claims. A trailing * matches any suffix."}
                group: {type: boolean, default: false, description: "Take all selected volumes at one instant."}
                keep: {type: integer, minimum: 1, maximum: 900, default: 7, description: "How many to keep of each volume."}
                keepHourly: {type: integer, minimum: 0, maximum: 899, description: "Also keep the newest of each of this many hours."}
                keepDaily: {type: integer, minimum: 0, maximum: 899, description: "Also keep the newest of each of this many days."}
                keepWeekly: {type: integer, minimum: 0, maximum: 899, description: "Also keep the newest of each of this many weeks."}
                keepMonthly: {type: integer, minimum: 0, maximum: 899, description: "Also keep the newest of each of this many months."}
                expireDeleted: {type: string, description: "Delete those of a deleted volume after this time, such as 30d."}
                skipUnchanged: {type: boolean, description: "Keep no snapshot that equals the previous one."}
                drill: {type: string, enum: [verify, mount, restore], description: "verify downloads and checks a backup; mount also checks its file system in place, and restore on a scratch volume."}
                drillEvery: {type: integer, minimum: 1, maximum: 1000, description: "Drill every nth backup. Default: 1."}
                drillKeySecret: {type: string, description: "Holds the wrapping key for restore drills."}
                suspend: {type: boolean, default: false, description: "Neither create nor delete anything."}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                follows: {type: integer, format: int64, description: revision that the last write replaced}
                record:
                  type: object
                  description: for the controllers only
                  x-kubernetes-preserve-unknown-fields: true
