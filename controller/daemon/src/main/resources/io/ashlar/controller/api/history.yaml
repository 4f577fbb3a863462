paths:
  /volumes/{volume}/history:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    get:
      operationId: getHistory
      summary: The restore points of a volume and of its claim's other volumes. The claim need not exist any more.
      parameters:
        - {name: at, in: query, description: "An age or a time with its zone. Lists only the point with the claim's data of that time.", schema: {type: string}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/acknowledge-fork:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    post:
      operationId: acknowledgeFork
      summary: Makes this volume the one that counts in this cluster. Deletes nothing.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    History:
      type: object
      additionalProperties: false
      required: [cluster, forked, volumes, points]
      properties:
        cluster: {type: string, description: The id of this cluster.}
        forked: {type: boolean, description: A new claim of this name would have to choose its restore point.}
        volumes: {type: array, items: {$ref: "#/components/schemas/HistoryVolume"}}
        points: {type: array, items: {$ref: "#/components/schemas/RestorePoint"}, description: "By volume, newest first."}
    HistoryVolume:
      type: object
      additionalProperties: false
      required: [id, cluster, sequence, head]
      properties:
        id: {type: string}
        cluster: {type: string, description: Empty if only backups of 0.3.0 or older name the volume.}
        sequence: {type: integer, format: int64, description: Above that of every volume that it replaces.}
        predecessor: {type: string, description: The volume whose data it began with.}
        forkPoint: {type: integer, description: The number of that volume's snapshot.}
        head: {type: boolean, description: No other volume replaces its data.}
    RestorePointList:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/RestorePoint"}}
    RestorePoint:
      type: object
      additionalProperties: false
      required: [id, kind, name, volume, state, holds]
      properties:
        id: {type: string}
        kind: {type: string, description: "volume, trash, snapshot or backup."}
        name: {type: string}
        volume: {type: string}
        time: {type: string, format: date-time, description: Absent for a volume's present content.}
        target: {type: string}
        state: {type: string, description: "ready, running, damaged, or discarded if a rollback has undone its writes."}
        holds: {type: array, items: {$ref: "#/components/schemas/Hold"}, description: Empty if it is about to be deleted.}
    Hold:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason:
          type: string
          description: "A schedule's keep, hourly, daily, weekly, monthly, drill, grace, suspended or expire-deleted; a clone, rollback, restore,
            standby or backup that reads it; open for file access; trash; newest-copy of a claim; other-cluster; or manual if only a user deletes it."
        by: {type: string, description: "The schedule, volume, claim or cluster. Not shown to tenants."}
        until: {type: string, format: date-time, description: "The earliest end, if a time ends it."}
