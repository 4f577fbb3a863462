paths:
  /restore-plans:
    post:
      operationId: planRestore
      summary: Lists the targets again, and chooses the newest data for each claim of a namespace. Restores nothing.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RestorePlanRequest"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestorePlan"}}}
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
        exclude: {type: array, items: {type: string}, description: Names of claims.}
        cluster: {type: string, description: The id of the cluster whose data is wanted after a fork.}
        backupsOnly: {type: boolean, description: Ignore the trash and snapshots.}
    RestorePlan:
      type: object
      additionalProperties: false
      required: [claims, warnings]
      properties:
        claims: {type: array, items: {$ref: "#/components/schemas/PlannedClaim"}}
        warnings: {type: array, items: {type: string}}
    PlannedClaim:
      type: object
      additionalProperties: false
      required: [name, action, message]
      properties:
        name: {type: string}
        action: {type: string, description: "backup or trash to restore it from there, replace if it was created again while its data is in the trash, keep if it exists, or blocked if a user has to decide."}
        source: {type: string, description: "The id of the backup, or of the volume in the trash."}
        time: {type: string, format: date-time, description: Of the source's data.}
        storageClass: {type: string, description: The class that it had.}
        message: {type: string}
