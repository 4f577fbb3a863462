paths:
  /restore-plans:
    post:
      operationId: planRestore
      summary: Lists the targets again, and chooses the data for each claim of a namespace. Restores nothing.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RestorePlanRequest"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestorePlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /restore-runs:
    post:
      operationId: runRestore
      summary: Plans again, and begins the plan's operations if it has no change beyond the confirmed ones. Repeating it joins them.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRestoreRun"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestoreRun"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    RestorePlanRequest:
      type: object
      additionalProperties: false
      required: [namespace]
      properties:
        namespace: {type: string}
        target: {type: string, description: By default all targets.}
        selector: {type: string, description: On the claims' recorded labels.}
        claims: {type: array, items: {type: string}, description: Names of claims. By default all.}
        exclude: {type: array, items: {type: string}, description: Names of claims.}
        cluster: {type: string, description: The id of the cluster whose data is wanted after a fork.}
        backupsOnly: {type: boolean, description: Ignore the trash and snapshots.}
        at: {type: string, description: "An age, a time, or the name of a snapshot or backup. Without it and into, only claims that are missing or came back empty are restored."}
        timeZone: {type: string, description: "Of a time without an offset, such as Europe/Berlin. By default UTC."}
        into: {type: string, description: Another namespace for the claims.}
    RestorePlan:
      type: object
      additionalProperties: false
      required: [claims, warnings, fingerprint]
      properties:
        claims: {type: array, items: {$ref: "#/components/schemas/PlannedClaim"}}
        warnings: {type: array, items: {type: string}}
        time: {type: string, format: date-time, description: "The requested time. Give it as at when you run the plan."}
        fingerprint: {type: string, description: Identifies the changes of this plan.}
    PlannedClaim:
      type: object
      additionalProperties: false
      required: [name, action, message, pods, downloadBytes]
      properties:
        name: {type: string}
        action: {type: string, description: "backup, trash or copy to create it from a backup, the trash or a snapshot; replace to put another volume under it; rewind to return it to a snapshot; keep to leave it; or blocked if a user has to decide."}
        source: {type: string, description: "The id of the backup, the snapshot, or the volume in the trash."}
        sourceKind: {type: string, description: "backup, snapshot or trash."}
        sourceName: {type: string}
        time: {type: string, format: date-time, description: Of the source's data.}
        storageClass: {type: string, description: The class that it had.}
        message: {type: string}
        pods: {type: array, items: {type: string}, description: Those that are restarted.}
        downloadBytes: {type: integer, format: int64, description: An upper bound.}
    NewRestoreRun:
      type: object
      additionalProperties: false
      required: [request, fingerprint]
      properties:
        request: {$ref: "#/components/schemas/RestorePlanRequest"}
        fingerprint: {type: string, description: Of the confirmed plan.}
        storageClass: {type: string, description: For new claims. By default the class that each had.}
        keySecret: {type: string, description: The Secret with the wrapping key. By default the cluster key.}
    RestoreRun:
      type: object
      additionalProperties: false
      required: [claims]
      properties:
        claims: {type: array, items: {$ref: "#/components/schemas/BegunClaim"}}
    BegunClaim:
      type: object
      additionalProperties: false
      required: [name, action, volumeId]
      properties:
        name: {type: string}
        action: {type: string, description: As in the plan.}
        volumeId: {type: string, description: "The new claim's volume, or the one that records the operation."}
        operation: {type: string, description: The id of the replacement or the rewind.}
