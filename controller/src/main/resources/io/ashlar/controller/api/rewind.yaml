paths:
  /volumes/{volume}/rewind-plan:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    get:
      operationId: planRewind
      summary: The snapshot that a rewind would use, and the workloads that it would stop. Changes nothing.
      parameters:
        - {name: to, in: query, description: "Required. A snapshot's name or id, an age such as '10m ago', or a time with its zone.", schema: {type: string}}
      responses:
        "200":
          description: The plan.
          content: {application/json: {schema: {$ref: "#/components/schemas/RewindPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/rewind:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    get:
      operationId: getRewind
      summary: The volume's current or last rewind.
      responses:
        "200": {$ref: "#/components/responses/Rewind"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: rewindVolume
      summary: Begins to stop the workloads, take a safety snapshot, roll back and start them. Joins an unfinished rewind to the same snapshot.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRewind"}}}
      responses:
        "200": {$ref: "#/components/responses/Rewind"}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/rewind-copy:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    post:
      operationId: rewindToCopy
      summary: Makes a new volume from a snapshot, with a new claim if the volume has one.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRewindCopy"}}}
      responses:
        "200":
          description: The new volume.
          content: {application/json: {schema: {$ref: "#/components/schemas/BoundVolume"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  responses:
    Rewind:
      description: The rewind.
      content: {application/json: {schema: {$ref: "#/components/schemas/Rewind"}}}
  schemas:
    NewRewind:
      type: object
      additionalProperties: false
      required: [to]
      properties:
        safetySnapshot: {type: boolean, description: "False discards the present content for good, which needs less space. Default: true."}
        to: {type: string, description: "As for the plan. Send the plan's snapshot, so that a repeated request means the same."}
    NewRewindCopy:
      type: object
      additionalProperties: false
      required: [to, name]
      properties:
        to: {type: string, description: "As for the plan. Send the plan's snapshot, so that a repeated request means the same."}
        name: {type: string, description: "NAME or NAMESPACE/NAME of the new claim. Without a claim, the name of the new volume."}
    RewindPlan:
      type: object
      additionalProperties: false
      required: [snapshot, snapshotName, created, workloads, obstacles]
      properties:
        snapshot: {type: string, description: "Its id. For a time, the newest snapshot of the data that the claim had then."}
        snapshotName: {type: string}
        created: {type: string, format: date-time}
        workloads: {type: array, items: {$ref: "#/components/schemas/ScaledWorkload"}}
        obstacles: {type: array, items: {type: string}, description: Why a rewind in place would be refused now.}
        notes: {type: array, items: {type: string}, description: "What to know before confirming, such as a backup that is closer to the time."}
    ScaledWorkload:
      type: object
      additionalProperties: false
      required: [namespace, reference, replicas, stoppedReplicas]
      properties:
        namespace: {type: string}
        reference: {type: string, description: "As for kubectl, such as statefulset/db."}
        replicas: {type: integer}
        stoppedReplicas: {type: integer, description: What it is scaled to during the rewind.}
    RewindState:
      enum: [stopping, saving, rolling-back, starting, pending, done, failed]
      description: A pending rewind has started its workloads, and ends when a pod mounts the volume.
    Rewind:
      type: object
      additionalProperties: false
      required: [state, requested, snapshotName, workloads]
      properties:
        state: {$ref: "#/components/schemas/RewindState"}
        requested: {type: string, format: date-time}
        snapshotName: {type: string}
        safetySnapshot: {type: string, description: The name of the snapshot that holds the replaced content.}
        workloads: {type: array, items: {$ref: "#/components/schemas/ScaledWorkload"}}
        failure: {type: string, description: Why the volume was left unchanged.}
        waitingFor: {type: string, description: Why the rollback makes no progress.}
