paths:
  /volumes/{volume}/diagnosis:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    get:
      operationId: diagnoseVolume
      summary: Observes the volume's I/O for two seconds, and names its bottleneck. Latencies are means for one request.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Diagnosis"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Diagnosis:
      type: object
      additionalProperties: false
      required: [bottleneck, summary, measurement]
      properties:
        bottleneck: {enum: [limit, link, disk, cpu, neighbour, background, blocked, none, idle, unknown]}
        summary: {type: string, description: "A sentence or two."}
        measurement: {$ref: "#/components/schemas/Measurement"}
        fileSystemUse: {$ref: "#/components/schemas/FileSystemUse", description: "While its file system is mounted writable."}
    Measurement:
      type: object
      additionalProperties: false
      required: [windowNanos, requests, bytes, latencyNanos, limitNanos, fairQueueNanos, queueNanos, oldestRequestNanos, replicas]
      properties:
        windowNanos: {type: integer, description: "0 if nothing was measured."}
        requests: {type: integer}
        bytes: {type: integer}
        latencyNanos: {type: integer, description: "In the node daemon, from the front-end to the response."}
        limitNanos: {type: integer, description: "Waiting for the volume's limits."}
        fairQueueNanos: {type: integer, description: "Waiting for other volumes of the attached node."}
        queueNanos: {type: integer, description: "In the coordinator."}
        oldestRequestNanos: {type: integer, description: "A lower bound, in whole seconds."}
        replicas: {type: array, items: {$ref: "#/components/schemas/ReplicaLatency"}}
    ReplicaLatency:
      type: object
      additionalProperties: false
      required: [node, requests, linkNanos, storeNanos, disks, competitors]
      properties:
        node: {type: string}
        requests: {type: integer}
        linkNanos: {type: integer, description: "The round trip; 0 on the attached node."}
        storeNanos: {type: integer, description: "At the replica, with the wait for its disks."}
        disks: {type: array, items: {$ref: "#/components/schemas/DiskLatency"}}
        competitors: {type: array, items: {$ref: "#/components/schemas/Competitor"}}
    DiskLatency:
      type: object
      additionalProperties: false
      required: [path, requests, latencyNanos, oldestRequestNanos]
      properties:
        path: {type: string, description: "Empty for a tenant."}
        requests: {type: integer, description: "Of all volumes and background work."}
        latencyNanos: {type: integer}
        oldestRequestNanos: {type: integer}
    Competitor:
      type: object
      additionalProperties: false
      required: [name, background, requests, bytes]
      properties:
        name: {type: string, description: "Other work in the replica's pool. A tenant gets one sum for all other namespaces."}
        background: {type: boolean}
        requests: {type: integer}
        bytes: {type: integer}
