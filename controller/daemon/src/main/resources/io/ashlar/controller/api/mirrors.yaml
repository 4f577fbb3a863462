paths:
  /mirrors:
    get:
      operationId: listMirrors
      summary: Lists mirrors.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/MirrorPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /mirrors/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: getMirror
      summary: One mirror.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mirror"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putMirror
      summary: Creates a mirror, or replaces its spec, including its role.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MirrorSpec"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mirror"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteMirror
      summary: Deletes a mirror, but none of its volumes.
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
  /mirrors/{name}/promote:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    post:
      operationId: promoteMirror
      summary: Sets the role primary, which fails over to one instant and creates the claims.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MirrorPromotion"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mirror"}}}
        default: {$ref: "#/components/responses/Problem"}
  /mirrors/{name}/demote:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    post:
      operationId: demoteMirror
      summary: Sets the role standby, which demotes the volumes once they are detached.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MirrorDemotion"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mirror"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    MirrorSpec:
      type: object
      additionalProperties: false
      required: [target]
      properties:
        target: {type: string, description: "The backup target that the clusters share. Cannot be changed."}
        namespace: {type: string, description: "Selects its claims. Cannot be changed."}
        selector: {type: string, description: "Selects among them by label."}
        volumes: {type: array, items: {type: string}, description: "Names, instead of claims. A trailing * matches any suffix."}
        exclude: {type: array, items: {type: string}, description: "Names of claims or volumes to leave out."}
        storageClass: {type: string, description: "Of the standbys and their claims. Default: as for a restore."}
        keySecret: {type: string, description: "Holds the wrapping key."}
        cluster: {type: string, description: "The id of the cluster to follow, if the history has forked."}
        role: {type: string, description: "standby, the default, or primary."}
        promotion: {type: string, description: "latest, the default, switchover or now."}
        partial: {type: boolean, description: "Fail over although the instant lacks a claim that has a standby."}
        resync: {type: boolean, description: "Follow a cluster that has failed over without this one's last writes."}
    Mirror:
      type: object
      additionalProperties: false
      required: [name, spec, state, dataAt, lagSeconds, stuck, message, volumes]
      properties:
        name: {type: string}
        spec: {$ref: "#/components/schemas/MirrorSpec"}
        state: {type: string, enum: [pending, syncing, standby, promoting, primary, demoting, demoted]}
        dataAt: {type: [string, "null"], description: "The instant that all standbys hold, or that a primary was promoted at."}
        lagSeconds: {type: [integer, "null"], format: int64, description: "The age of the standbys' instant."}
        stuck: {type: boolean, description: "The message needs an operator."}
        message: {type: string}
        volumes: {type: array, items: {$ref: "#/components/schemas/MirrorVolume"}}
    MirrorVolume:
      type: object
      additionalProperties: false
      required: [member, volumeId, volumeName, backup]
      properties:
        member: {type: string, description: "The name of the claim, or else of the volume."}
        volumeId: {type: string}
        volumeName: {type: string}
        backup: {type: string, description: "Its part of the mirror's instant; empty if it has none."}
    MirrorPage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Mirror"}}
        next: {type: string, description: "Empty on the last page."}
    MirrorPromotion:
      type: object
      additionalProperties: false
      properties:
        now: {type: boolean, description: "Use the instant that the standbys hold, without contacting the target."}
        switchover: {type: boolean, description: "Only once the source is demoted."}
        partial: {type: boolean, description: "Also if the instant lacks a claim that has a standby."}
    MirrorDemotion:
      type: object
      additionalProperties: false
      properties:
        resync: {type: boolean, description: "Follow a cluster that has failed over without this one's last writes."}
