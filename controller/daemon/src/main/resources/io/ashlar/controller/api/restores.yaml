paths:
  /restores:
    get:
      operationId: listRestores
      summary: Lists restores, standby volumes and imports.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestorePage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createRestore
      summary: Creates a volume and starts filling it from a backup.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRestore"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /restores/{volume}:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    get:
      operationId: getRestore
      summary: The restore of one volume.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /restores/{volume}/promote:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    post:
      operationId: promoteStandby
      summary: Makes a standby an ordinary volume.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/StandbyPromotion"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /restores/{volume}/cancel-demotion:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    post:
      operationId: cancelDemotion
      summary: Makes a demoted volume usable again, after a backup that supersedes its final one.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /demotions:
    post:
      operationId: demoteVolumes
      summary: Stops all writes to detached volumes, and starts their final backups at one instant.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Demotion"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestorePage"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Restore:
      type: object
      additionalProperties: false
      required: [volumeId, volumeName, state, applied, appliedAt, applying, node, doneBytes, totalBytes, message]
      properties:
        volumeId: {type: string}
        volumeName: {type: string}
        claim: {$ref: "#/components/schemas/Claim"}
        state: {type: string, enum: [restoring, standby, promoting, importing, failed, done, demoting, demoted]}
        applied: {type: string, description: "Id of the last completely applied backup."}
        appliedAt: {type: [string, "null"], description: "Time of its snapshot."}
        applying: {type: string}
        node: {type: string}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
        message: {type: string}
    RestorePage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Restore"}}
        next: {type: string, description: "Empty on the last page."}
    NewRestore:
      type: object
      additionalProperties: false
      required: [backup]
      properties:
        name: {type: string, description: "Of the new volume. Required without a claim."}
        claim: {type: string, description: "NAMESPACE/NAME of a claim to create, with its PersistentVolume."}
        storageClass: {type: string, description: "Of the claim. Default: the default class, the only one, or ashlar."}
        shared: {type: boolean, description: "Several nodes can mount it: ReadWriteMany."}
        backup: {type: string}
        standby: {type: boolean}
        sizeBytes: {type: integer, format: int64}
        parameters: {type: object, additionalProperties: {type: string}}
        keySecret: {type: string, description: "Holds the wrapping key."}
    StandbyPromotion:
      type: object
      additionalProperties: false
      properties:
        now: {type: boolean, description: "Use the last applied backup without contacting the target."}
        force: {type: boolean, description: "Accept the volume as it is after a metadata recovery."}
        switchover: {type: boolean, description: "Only if the source is demoted, and with the standbys of its group."}
    Demotion:
      type: object
      additionalProperties: false
      required: [volumes]
      properties:
        volumes: {type: array, items: {type: string}}
        target: {type: string, description: "Default: the only one that has backups of the volumes."}
        keySecret: {type: string, description: "Holds the wrapping key, for applying the other cluster's backups."}
