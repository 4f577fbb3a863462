paths:
  /backups:
    get:
      operationId: listBackups
      summary: Lists the backups in all targets.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
        - {name: after, in: query, schema: {type: string}}
        - {name: volume, in: query, schema: {type: string}}
        - {name: target, in: query, schema: {type: string}}
        - {name: groupName, in: query, schema: {type: string}, description: Only the members of groups with this name.}
        - {name: newestOf, in: query, schema: {type: string}, description: "NAMESPACE/CLAIM. Only the newest intact backup from which its data descends; 409 if its history does not decide that."}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createBackups
      summary: Starts backups of volumes at one instant. Idempotent by name.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewBackup"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /backups/{backup}:
    parameters:
      - {name: backup, in: path, required: true, schema: {type: string}}
    get:
      operationId: getBackup
      summary: One backup, by id or name.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Backup"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteBackup
      summary: Starts deleting a backup. It is listed until its space is reclaimed.
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
  /backups/{backup}/verify:
    parameters:
      - {name: backup, in: path, required: true, schema: {type: string}}
    post:
      operationId: verifyBackup
      summary: Starts checking every object of a backup.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Backup"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Backup:
      type: object
      additionalProperties: false
      required: [id, name, target, volumeId, volumeName, namespace, claim, schedule, group, state, message, stalled, node, createdAt, sizeBytes, doneBytes, totalBytes, uploadedBytes, incremental, encrypted, verification]
      properties:
        id: {type: string}
        name: {type: string}
        target: {type: string}
        volumeId: {type: string}
        volumeName: {type: string}
        namespace: {type: string}
        claim: {type: string}
        schedule: {type: string}
        group: {type: string, description: "Shared by the backups of one instant, or empty."}
        groupName: {type: string, description: "The name that the members of its group share, or empty."}
        state: {type: string, enum: [pending, running, ready, failed, deleting]}
        message: {type: string, description: "Why the last attempt failed."}
        stalled: {type: boolean, description: "Retries keep failing for a reason that needs an operator."}
        node: {type: string, description: "Where its job runs."}
        createdAt: {type: string, description: "Time of its snapshot."}
        sizeBytes: {type: integer, format: int64, description: "Size of the volume."}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
        uploadedBytes: {type: integer, format: int64, description: "What it added to the target."}
        incremental: {type: boolean}
        encrypted: {type: boolean}
        verification: {type: string, enum: [none, running, passed, damaged, failed]}
        drill: {type: string, enum: [none, running, passed, failed], description: "Its restore drill."}
        drillMode: {type: string, description: "verify, mount or restore; empty without a drill."}
        drillAt: {type: [string, "null"], description: "When the drill ended, or began if it is running."}
        drillMessage: {type: string, description: "Why the drill failed."}
        finalBackup: {type: boolean, description: "Made by the demotion of its volume."}
        wrappedBy: {type: string, description: "The wrapping key that a restore needs, if its volume is encrypted."}
        hookFailure: {type: string, description: "Why a hook around its snapshot failed, or empty."}
        copies: {type: array, items: {type: string}, description: "The other targets that hold it."}
    BackupPage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Backup"}}
        next: {type: string, description: "Empty on the last page."}
    NewBackup:
      type: object
      additionalProperties: false
      required: [name, volumes]
      properties:
        name: {type: string}
        target: {type: string, description: By default the only one that is writable.}
        volumes: {type: array, items: {type: string}}
        full: {type: boolean}
