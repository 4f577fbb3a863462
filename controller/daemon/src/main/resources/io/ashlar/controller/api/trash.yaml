paths:
  /trash:
    get:
      operationId: listTrash
      summary: The deleted volumes that can be restored, oldest first.
      responses:
        "200":
          description: All of them.
          content: {application/json: {schema: {$ref: "#/components/schemas/TrashList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /trash/{volume}:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or former claim.", schema: {type: string}}
    get:
      operationId: getTrashed
      summary: One volume in the trash.
      responses:
        "200":
          description: The volume.
          content: {application/json: {schema: {$ref: "#/components/schemas/TrashedVolume"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: purgeTrashed
      summary: Deletes a volume in the trash for good.
      parameters:
        - {name: snapshots, in: query, description: "Also delete its snapshots, which otherwise keep its replicas.", schema: {type: boolean}}
      responses:
        "204": {description: It is purged. Space returns in the background.}
        default: {$ref: "#/components/responses/Problem"}
  /trash/{volume}/restore:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, name or former claim.", schema: {type: string}}
    post:
      operationId: restoreTrashed
      summary: Takes a volume out of the trash, and creates its PersistentVolume and claim again.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/TrashRestore"}}}
      responses:
        "200":
          description: The restored volume.
          content: {application/json: {schema: {$ref: "#/components/schemas/BoundVolume"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    TrashList:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/TrashedVolume"}}
    TrashedVolume:
      type: object
      additionalProperties: false
      required: [id, name, sizeBytes, snapshots, deleted]
      properties:
        id: {type: string}
        name: {type: string}
        claim: {$ref: "#/components/schemas/Claim"}
        sizeBytes: {type: integer}
        storedBytes: {type: integer, description: "In one replica, with its snapshots. Missing until a node has reported it."}
        snapshots: {type: integer, description: How many it has.}
        deleted: {type: string, format: date-time}
        expires: {type: string, format: date-time, description: "Missing if it is held: after an interrupted restore or a metadata recovery."}
    TrashRestore:
      type: object
      additionalProperties: false
      properties:
        claim: {type: string, description: "NAME or NAMESPACE/NAME of the claim to create. Default: the former one."}
    BoundVolume:
      type: object
      additionalProperties: false
      required: [id, name]
      properties:
        id: {type: string}
        name: {type: string}
        claim: {$ref: "#/components/schemas/Claim"}
        keySecret: {type: string, description: NAMESPACE/NAME of a Secret that must exist before a pod can use the claim.}
