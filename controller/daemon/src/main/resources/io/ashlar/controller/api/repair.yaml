paths:
  /volumes/{volume}/repair:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    get:
      operationId: getRepair
      summary: The current or last repair of the volume's file system.
      responses:
        "200":
          description: The repair.
          content: {application/json: {schema: {$ref: "#/components/schemas/Repair"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: repairVolume
      summary: Starts to repair the file system of a volume that is not mounted, after a snapshot. Poll the repair.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRepair"}}}
      responses:
        "200":
          description: Started, or already in progress.
          content: {application/json: {schema: {$ref: "#/components/schemas/Repair"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    NewRepair:
      type: object
      additionalProperties: false
      properties:
        dryRun: {type: boolean, description: "Only list the errors: take no snapshot, and change nothing."}
    Repair:
      type: object
      additionalProperties: false
      required: [state, requested, dryRun, output]
      properties:
        state: {$ref: "#/components/schemas/RepairState"}
        requested: {type: string, format: date-time}
        dryRun: {type: boolean}
        snapshot: {type: string, description: The name of the snapshot that undoes the repair.}
        failure: {type: string}
        output: {type: string, description: "What the tool has printed, up to 256 KiB. Empty for a viewer, and once its node has restarted."}
    RepairState:
      description: "Corrupt: a dry run has found errors, or the tool has left some. Failed: there is no verdict, as after a failed request, or for a dry run with a journal that is not replayed."
      enum: [running, clean, repaired, corrupt, failed]
