paths:
  /operations:
    get:
      operationId: listOperations
      summary: The first 500 operations, those that run first, then the newest.
      parameters:
        - {name: all, in: query, description: "Also those that have ended, while a record tells of them.", schema: {type: boolean}}
        - {name: volume, in: query, description: "Only those on this volume, by id, name or claim.", schema: {type: string}}
      responses:
        "200":
          description: The operations.
          content: {application/json: {schema: {$ref: "#/components/schemas/OperationList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /operations/{operation}:
    parameters:
      - {name: operation, in: path, required: true, description: Its id., schema: {type: string}}
    get:
      operationId: getOperation
      summary: One operation. A rollback, snapshot, clone, resize, move, rebuild or drill leaves no record when it ends.
      responses:
        "200":
          description: The operation.
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /operations/{operation}/cancel:
    parameters:
      - {name: operation, in: path, required: true, description: Its id., schema: {type: string}}
    post:
      operationId: cancelOperation
      summary: Cancels an operation that is cancellable. An unfinished backup, restore, import, snapshot or clone is deleted.
      parameters:
        - {name: force, in: query, description: "Stops a rollback that cannot be reversed, which can leave a mix of old and new blocks, or deletes a standby that has data.", schema: {type: boolean}}
      responses:
        "204": {description: The cancellation is recorded.}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    OperationList:
      type: object
      additionalProperties: false
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Operation"}}
        total: {type: integer, description: With those beyond the limit.}
    OperationVolume:
      type: object
      additionalProperties: false
      required: [id, name]
      properties:
        id: {type: string, description: Empty for a migration.}
        name: {type: string, description: "NAMESPACE/CLAIM, if it has a claim."}
    Operation:
      type: object
      additionalProperties: false
      required: [id, kind, volumes, detail, state, doneBytes, totalBytes, cancellable]
      properties:
        id: {type: string}
        kind: {type: string, enum: [rewind, rollback, replace, migrate, backup, verify, restore, import, drill, demote, snapshot, clone, resize, move, rebuild]}
        volumes: {type: array, items: {$ref: "#/components/schemas/OperationVolume"}}
        detail: {type: string, description: "What it works from or towards, or empty."}
        state: {type: string, enum: [running, done, failed, cancelled]}
        phase: {type: string, description: "While it runs. Depends on the kind."}
        started: {type: string, format: date-time, description: Missing if that is not recorded.}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64, description: 0 if the progress is unknown.}
        waitingFor: {type: string}
        failure: {type: string}
        cancellable: {type: boolean}
        undo: {type: string, description: The arguments of the ashlar command that reverses it.}
