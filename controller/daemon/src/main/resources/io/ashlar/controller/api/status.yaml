paths:
  /status:
    get:
      operationId: getStatus
      summary: Overall health, and each problem with its remedy, most severe first.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        default: {$ref: "#/components/responses/Problem"}
  /usage:
    get:
      operationId: getUsage
      summary: The space of each namespace, how much more data fits, and when the cluster is full.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Usage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /checklist:
    get:
      operationId: getChecklist
      summary: Whether the cluster is prepared for accidents.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Checklist"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Usage:
      type: object
      additionalProperties: false
      required: [namespaces]
      properties:
        namespaces: {type: array, items: {$ref: "#/components/schemas/NamespaceUsage"}}
        roomBytes: {type: integer, format: int64, description: "How much more data fits, after its copies and the space for a rebuild. Absent for a tenant."}
        growthBytesPerDay: {type: integer, format: int64, description: "Over the last two weeks. Absent with less than three days of history."}
        fullAt: {type: string, format: date-time, description: "When that growth has used up the room. Absent if that is over ten years away."}
    NamespaceUsage:
      type: object
      additionalProperties: false
      description: Sizes are those of one copy, after compression.
      required: [name, claims, claimedBytes, usedBytes, snapshotBytes, trashBytes, backupBytes]
      properties:
        name: {type: string, description: Empty for volumes without a claim.}
        claims: {type: integer}
        claimedBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        snapshotBytes: {type: integer, format: int64, description: What only snapshots hold.}
        trashBytes: {type: integer, format: int64}
        backupBytes: {type: integer, format: int64, description: "What the existing backups uploaded. A target also keeps the parts of expired backups that these still need."}
    Checklist:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/ChecklistItem"}}
    ChecklistItem:
      type: object
      additionalProperties: false
      required: [name, result, message, remedy, volumes]
      properties:
        name: {type: string, description: "Such as backups or trash."}
        result: {enum: [passed, failed, skipped]}
        message: {type: string}
        remedy: {type: string, description: "Empty unless the check has failed."}
        volumes: {type: array, items: {$ref: "#/components/schemas/FindingVolume"}, description: "All that fail the check."}
    Status:
      type: object
      additionalProperties: false
      required: [health, summary, volumes, nodes, capacity, findings]
      properties:
        health: {enum: [ok, warning, critical]}
        summary: {type: string, description: "Whether the data is safe."}
        volumes: {$ref: "#/components/schemas/VolumeCounts"}
        nodes: {$ref: "#/components/schemas/NodeCounts"}
        capacity: {$ref: "#/components/schemas/Capacity"}
        findings: {type: array, items: {$ref: "#/components/schemas/Finding"}}
        oldestProvenRestoreAt: {type: [string, "null"], description: "The earliest of the volumes' last passed restore drills."}
        namespaces: {type: array, items: {type: string}, description: "Only for a tenant: the report covers their volumes, and nodes and capacity are zero."}
    VolumeCounts:
      type: object
      additionalProperties: false
      required: [total, byState]
      properties:
        total: {type: integer, description: "Excludes volumes being created or deleted."}
        byState: {type: object, additionalProperties: {type: integer}}
    NodeCounts:
      type: object
      additionalProperties: false
      required: [total, reachable]
      properties:
        total: {type: integer}
        reachable: {type: integer}
    Capacity:
      type: object
      additionalProperties: false
      required: [totalBytes, freeBytes, provisionedBytes]
      properties:
        roomBytes: {type: integer, format: int64, description: As in Usage.}
        totalBytes: {type: integer, description: "Of working pools on reachable nodes, except compute-only nodes without replicas."}
        freeBytes: {type: integer}
        reservedBytes: {type: integer, description: "Held back for the index of future writes. The rest of what is not free is data."}
        provisionedBytes: {type: integer, description: "Sum of the sizes of all replicas."}
        classes: {type: array, items: {$ref: "#/components/schemas/ClassCapacity"}, description: "The same for each disk class."}
    ClassCapacity:
      type: object
      additionalProperties: false
      required: [name, nodes, totalBytes, freeBytes, provisionedBytes]
      properties:
        name: {type: string}
        nodes: {type: integer, description: "Reachable nodes with a working pool of this class."}
        totalBytes: {type: integer}
        freeBytes: {type: integer}
        provisionedBytes: {type: integer}
    Finding:
      type: object
      additionalProperties: false
      required: [severity, code, message, remedy, command, volumes, volumeCount]
      properties:
        severity: {enum: [info, warning, critical]}
        code: {type: string}
        message: {type: string}
        remedy: {type: string}
        command: {type: string, description: "Fixes or inspects the problem, for the first volume."}
        volumes: {type: array, items: {$ref: "#/components/schemas/FindingVolume"}}
        volumeCount: {type: integer, description: "Only the first 20 are listed."}
        actions:
          type: array
          description: Commands that change something to remedy it, for one of its volumes. Repairs outside Ashlar have none.
          items: {$ref: "#/components/schemas/FindingAction"}
    FindingAction:
      type: object
      additionalProperties: false
      required: [verb, arguments, command, warning]
      properties:
        verb: {type: string, description: "A subcommand of ashlar, such as 'operation cancel'."}
        arguments: {type: array, items: {type: string}, description: The user replaces DEVICE.}
        command: {type: string, description: The verb and its arguments as a command line.}
        warning: {type: string, description: "What it gives up, or empty."}
    FindingVolume:
      type: object
      additionalProperties: false
      required: [id, name]
      properties:
        id: {type: string}
        name: {type: string, description: "namespace/claim, if it has a claim."}
