paths:
  /io:
    get:
      operationId: listIo
      summary: Cumulative I/O counters of attached volumes, at most a second old. They reset when a volume moves or its node daemon restarts.
      parameters:
        - {name: volume, in: query, schema: {type: string}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/IoList"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    IoList:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/IoSample"}}
    IoSample:
      type: object
      additionalProperties: false
      required: [id, name, node, sampledNanos, errors, read, write, flush]
      properties:
        id: {type: string}
        name: {type: string}
        claim: {$ref: "#/components/schemas/Claim"}
        node: {type: string}
        sampledNanos: {type: integer, description: "The node's monotonic clock."}
        errors: {type: integer}
        limitNanos: {type: integer, description: "Sum of the waits for the volume's IOPS and bandwidth limits, which the latencies leave out."}
        read: {$ref: "#/components/schemas/IoTotals"}
        write: {$ref: "#/components/schemas/IoTotals"}
        flush: {$ref: "#/components/schemas/IoTotals"}
    IoTotals:
      type: object
      additionalProperties: false
      required: [ops, bytes, nanos]
      properties:
        ops: {type: integer}
        bytes: {type: integer}
        nanos: {type: integer, description: "Sum of the latencies."}
