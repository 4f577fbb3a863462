paths:
  /recovery:
    get:
      operationId: planRecovery
      summary: The volumes that have replicas on the disks but no record. Changes nothing.
      parameters:
        - {name: lostNode, in: query, schema: {type: array, items: {type: string}}, description: Nodes whose replicas are given up.}
        - {name: volume, in: query, schema: {type: array, items: {type: string}}, description: Only these ids.}
      responses:
        "200":
          description: The plan.
          content: {application/json: {schema: {$ref: "#/components/schemas/RecoveryPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: recover
      summary: Rebuilds the records of up to 100 ready or at-risk volumes. Repeat it while any remain.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                lostNodes: {type: array, items: {type: string}}
                volumes: {type: array, items: {type: string}}
      responses:
        "200":
          description: The plan, with the volumes that this request recovered.
          content: {application/json: {schema: {$ref: "#/components/schemas/RecoveryPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/discard:
    post:
      operationId: discardUnrecorded
      summary: Deletes the replicas of volumes that have no record, on the nodes that respond. This cannot be undone.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Discard"}}}
      responses:
        "200":
          description: The volumes that had replicas. Their space is freed in the background.
          content: {application/json: {schema: {$ref: "#/components/schemas/Discard"}}}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/cluster-id:
    put:
      operationId: setClusterId
      summary: Gives a new metadata store the id of the cluster whose nodes it refuses. Changes no disk or volume.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ClusterId"}}}
      responses:
        "200":
          description: The id.
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterId"}}}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/declare-restore:
    post:
      operationId: declareStoreRestore
      summary: Says that the metadata store was restored from a backup. No volume is attached again before its replicas have been queried.
      responses:
        "200":
          description: The store's new era.
          content:
            application/json:
              schema:
                title: DeclaredRestore
                type: object
                additionalProperties: false
                required: [era]
                properties:
                  era: {type: integer, description: Rises with each restore.}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/confirm-time:
    post:
      operationId: confirmTime
      summary: Says that the cluster's clocks are right, after a long power-off or a jump. What has expired by their time is deleted.
      responses:
        "200":
          description: The confirmed time.
          content:
            application/json:
              schema:
                title: ConfirmedTime
                type: object
                additionalProperties: false
                required: [time]
                properties:
                  time: {type: string, format: date-time}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/hand-over:
    post:
      operationId: handOverNamespace
      summary: Gives a namespace's tenants the backups, snapshots and trash that earlier namespaces of its name have left, in any cluster.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              title: NewHandOver
              type: object
              additionalProperties: false
              required: [namespace]
              properties:
                namespace: {type: string}
      responses:
        "200":
          description: The hand-over. It ends when the namespace is deleted.
          content:
            application/json:
              schema:
                title: HandOver
                type: object
                additionalProperties: false
                required: [namespace, until]
                properties:
                  namespace: {type: string}
                  until: {type: string, format: date-time, description: Later data of other clusters is not included.}
        default: {$ref: "#/components/responses/Problem"}
  /recovery/manifests:
    get:
      operationId: getRecoveryManifests
      summary: A PersistentVolume and a claim for each volume that had a claim.
      parameters:
        - {name: storageClass, in: query, schema: {type: string}, description: "Default: the class that each claim had, or ashlar."}
        - {name: keySecret, in: query, schema: {type: string}, description: NAMESPACE/NAME of the Secret with your own wrapping key.}
        - {name: volume, in: query, schema: {type: array, items: {type: string}}, description: Only these volumes.}
      responses:
        "200":
          description: A Kubernetes List.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    ClusterId:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id: {type: string, description: Sixteen hexadecimal digits.}
    Discard:
      type: object
      additionalProperties: false
      required: [volumes]
      properties:
        volumes: {type: array, items: {type: string}, description: Volume ids.}
    RecoveryPlan:
      type: object
      additionalProperties: false
      required: [nodes, absentNodes, volumes]
      properties:
        nodes: {type: array, items: {type: string}, description: The nodes that responded.}
        absentNodes: {type: array, items: {type: string}, description: Registered nodes that did not.}
        volumes:
          type: array
          items:
            title: RecoveryVolume
            type: object
            additionalProperties: false
            required: [id, name, claim, sizeBytes, snapshots, nodes, state, detail]
            properties:
              id: {type: string}
              name: {type: string, description: Empty if unknown.}
              claim: {type: string, description: NAMESPACE/NAME; empty if it had none.}
              sizeBytes: {type: integer, format: int64}
              snapshots: {type: integer}
              nodes: {type: array, items: {type: string}}
              state:
                type: string
                enum: [ready, at-risk, waiting, conflict, unknown, recovered]
                description: >-
                  ready: no newer replica can exist. at-risk: a lost node may have had newer data. waiting: an absent replica
                  may be newer. conflict: its name is taken. unknown: no disk has its record.
              detail: {type: string}
