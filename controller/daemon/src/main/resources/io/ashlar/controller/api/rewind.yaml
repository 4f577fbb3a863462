paths:
  /volumes/{volume}/rewind-plan:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or claim.", schema: {type: string}}
    get:
      operationId: planRewind
      summary: The snapshot that a rewind would use, and the pods that it would delete. Changes nothing.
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
      summary: Begins to hold the volume, delete its pods, take a safety snapshot and roll back. Joins an unfinished rewind to the same snapshot.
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
  /rewind-plan:
    get:
      operationId: planGroupRewind
      summary: The group snapshot that a rewind of up to 64 volumes would use. Changes nothing.
      parameters:
        - {name: to, in: query, description: "Required. A group snapshot's name or id, the id of a member, an age, or a time with its zone.", schema: {type: string}}
        - {name: volumes, in: query, description: "Ids, names or claims, separated by commas.", schema: {type: string}}
        - {name: namespace, in: query, description: "Or the claims of this namespace.", schema: {type: string}}
        - {name: selector, in: query, description: "Of those, the ones with these labels.", schema: {type: string}}
      responses:
        "200":
          description: The plan.
          content: {application/json: {schema: {$ref: "#/components/schemas/RewindPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rewinds:
    post:
      operationId: rewindGroup
      summary: Begins to return volumes to one group snapshot, all or none. Joins an unfinished rewind of the same volumes to the same snapshot.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewGroupRewind"}}}
      responses:
        "200":
          description: The operation.
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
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
        cloneMode: {type: string, description: "full or linked. Default: the volume's clone-mode."}
    RewindPlan:
      type: object
      additionalProperties: false
      required: [snapshot, snapshotName, created, workloads, obstacles]
      properties:
        snapshot: {type: string, description: "Its id. For a time, the newest snapshot of the data that the claim had then."}
        snapshotName: {type: string}
        created: {type: string, format: date-time}
        workloads: {type: array, items: {$ref: "#/components/schemas/ScaledWorkload"}}
        pods: {type: array, items: {type: string}, description: "Those that are deleted, and that their controllers create again."}
        volumes: {type: array, items: {$ref: "#/components/schemas/OperationVolume"}}
        obstacles: {type: array, items: {type: string}, description: Why a rewind in place would be refused now.}
        notes: {type: array, items: {type: string}, description: "What to know before confirming, such as a backup that is closer to the time."}
    ScaledWorkload:
      type: object
      description: A Deployment is scaled only if its volume's key is in a node-stage Secret, and in no node-publish Secret.
      additionalProperties: false
      required: [namespace, reference, replicas, stoppedReplicas]
      properties:
        namespace: {type: string}
        reference: {type: string, description: "As for kubectl, such as statefulset/db."}
        replicas: {type: integer}
        stoppedReplicas: {type: integer, description: What it is scaled to during the rewind.}
    RewindState:
      enum: [stopping, saving, rolling-back, starting, pending, done, failed]
      description: A pending rewind has released its volume, and ends when a pod mounts the volume.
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
    NewGroupRewind:
      type: object
      additionalProperties: false
      required: [volumes, to]
      properties:
        volumes: {type: array, items: {type: string}, description: "Ids, names or claims."}
        to: {type: string, description: "As for the plan. Send the plan's snapshot, so that a repeated request means the same."}
        safetySnapshot: {type: boolean, description: "Default: true."}
