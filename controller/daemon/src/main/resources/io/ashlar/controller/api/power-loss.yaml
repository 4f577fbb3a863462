paths:
  /power-loss-waits:
    get:
      operationId: listPowerLossWaits
      summary: Lists the volumes that wait for missing replicas because all reachable ones lost power.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/PowerLossWaits"}}}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/stop-waiting:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    post:
      operationId: stopWaiting
      summary: Continues without the missing replicas. Unflushed writes that only they have are discarded.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/StoppedWait"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    PowerLossWaits:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/PowerLossWait"}}
    PowerLossWait:
      type: object
      additionalProperties: false
      required: [id, name, missingNodes, inUse]
      properties:
        id: {type: string, description: "Of the volume."}
        name: {type: string, description: "namespace/claim, if it has a claim."}
        missingNodes: {type: array, items: {type: string}}
        secondsLeft: {type: integer, description: "Absent until the volume is used, which starts the wait."}
        inUse: {type: boolean, description: "A mount outlived the power loss, and gets I/O errors when the wait ends."}
    StoppedWait:
      type: object
      additionalProperties: false
      required: [stopped, missingNodes]
      properties:
        stopped: {type: boolean, description: "False if the volume was not waiting; nothing changed then."}
        missingNodes: {type: array, items: {type: string}}
