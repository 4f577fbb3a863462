paths:
  /volumes/{volume}/verify:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    post:
      operationId: verifyVolume
      summary: Starts to compare the in-sync replicas, or to repair a difference. Poll the volume's `comparison`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/VolumeVerification"}}}
      responses:
        "200":
          description: Started, or already in progress.
          content: {application/json: {schema: {$ref: "#/components/schemas/Volume"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    VolumeVerification:
      type: object
      additionalProperties: false
      properties:
        keep: {type: string, description: "Repairs a known difference of a detached volume: the replica on this node overwrites the others."}
    ReplicaComparison:
      type: object
      description: Absent for a single replica, and until the first comparison begins.
      additionalProperties: false
      required: [state]
      properties:
        state: {$ref: "#/components/schemas/ComparisonState"}
        doneBytes: {type: integer, description: "Of sizeBytes, while it is running."}
        identicalAt: {type: string, format: date-time, description: When the in-sync replicas were last found identical.}
        repairedAt: {type: string, format: date-time, description: When the last repair began.}
        unreadableBytes: {type: integer, description: "What the last comparison skipped, because a replica's index is corrupt there."}
        difference: {$ref: "#/components/schemas/ReplicaDifference"}
    ComparisonState:
      description: "Pending: a replica is to be compared once it is in sync."
      enum: [idle, pending, running, repairing]
    ReplicaDifference:
      type: object
      additionalProperties: false
      required: [blocks, volumeBlocks, complete, replicas]
      properties:
        blocks: {type: integer, description: "Blocks of 4 KiB that differ in the volume or in a snapshot."}
        volumeBlocks: {type: integer, description: Those that differ in the volume itself.}
        complete: {type: boolean, description: "If false, the counts cover only a part of the volume."}
        replicas: {type: array, items: {$ref: "#/components/schemas/DifferingReplica"}}
    DifferingReplica:
      type: object
      additionalProperties: false
      required: [missingBlocks]
      properties:
        node: {type: string, description: Absent if the replica is gone.}
        missingBlocks: {type: integer, description: "Where another replica has newer data, which keeping this one discards."}
