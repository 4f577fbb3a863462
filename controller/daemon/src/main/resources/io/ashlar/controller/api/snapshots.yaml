paths:
  /snapshots:
    get:
      operationId: listSnapshots
      summary: Snapshots, a page at a time, by volume and oldest first.
      parameters:
        - {name: limit, in: query, description: Snapshots of a page at most., schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
        - {name: after, in: query, description: What the page before said is next., schema: {type: string}}
        - {name: volume, in: query, description: "Only those of this volume, given by its id or name.", schema: {type: string}}
        - {name: groupName, in: query, description: Only the members of groups with this name., schema: {type: string}}
      responses:
        "200":
          description: A page.
          content: {application/json: {schema: {$ref: "#/components/schemas/SnapshotPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createSnapshot
      summary: Takes a snapshot of a volume, attached or not; if that has one with this name, it is the answer.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSnapshot"}}}
      responses:
        "200": {$ref: "#/components/responses/Snapshot"}
        default: {$ref: "#/components/responses/Problem"}
  /group-snapshots:
    post:
      operationId: createGroupSnapshot
      summary: Takes snapshots of several volumes of one moment; if there are such with this name, they are the answer.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewGroupSnapshot"}}}
      responses:
        "200":
          description: One snapshot of each volume, called as the group with @ and the volume's id behind.
          content: {application/json: {schema: {$ref: "#/components/schemas/SnapshotPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /snapshots/{snapshot}:
    parameters:
      - {name: snapshot, in: path, required: true, description: Its id or its name., schema: {type: string}}
    get:
      operationId: getSnapshot
      summary: One snapshot.
      responses:
        "200": {$ref: "#/components/responses/Snapshot"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSnapshot
      summary: Deletes a snapshot. Volumes that were made from it stay as they are.
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Problem"}
components:
  responses:
    Snapshot:
      description: The snapshot.
      content: {application/json: {schema: {$ref: "#/components/schemas/Snapshot"}}}
  schemas:
    NewSnapshot:
      type: object
      additionalProperties: false
      required: [name, volume]
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9][-A-Za-z0-9_.]{0,127}$", description: That no other volume has a snapshot with.}
        volume: {type: string, description: The volume's id or name.}
    NewGroupSnapshot:
      type: object
      additionalProperties: false
      required: [name, volumes]
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9][-A-Za-z0-9_.]{0,127}$"}
        volumes: {type: array, minItems: 1, uniqueItems: true, items: {type: string}, description: Their ids or names.}
    SnapshotPage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Snapshot"}}
        next: {type: string, description: The parameter "after" of the next page; empty with the last one.}
    Snapshot:
      type: object
      additionalProperties: false
      required: [id, name, volume, volumeName, volumeDeleted, sizeBytes, created]
      properties:
        id: {type: string, description: What a VolumeSnapshotContent has as snapshotHandle.}
        name: {type: string}
        volume: {type: string, description: Id of the volume that it was taken of.}
        claim: {$ref: "#/components/schemas/Claim"}
        volumeName: {type: string}
        volumeDeleted: {type: boolean, description: "The volume was deleted; its copies are kept for its snapshots."}
        sizeBytes: {type: integer, description: Of the volume at that time.}
        reclaimableBytes: {type: integer, description: "The disk space that deleting only this snapshot would free on each replica, after compression. Up to 20 seconds old; missing until a replica has measured it."}
        created: {type: string, format: date-time, description: When it was asked for.}
        group: {type: string, description: Of the snapshots that are of the same moment; missing if there are none.}
        groupName: {type: string, description: The name that the members of its group share; missing without a group.}
        recovered: {type: boolean, description: "True if it lost its name in a metadata recovery, else missing. Its creation time is that of the recovery."}
