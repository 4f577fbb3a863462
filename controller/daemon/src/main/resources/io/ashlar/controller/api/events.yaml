paths:
  /events:
    get:
      operationId: listEvents
      summary: Recent events, newest first. Each controller keeps its last 1,000 in memory.
      parameters:
        - {name: volume, in: query, schema: {type: string}}
        - {name: node, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    EventList:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Event"}}
    Event:
      type: object
      additionalProperties: false
      required: [time, severity, reason, message]
      properties:
        time: {type: string, format: date-time}
        severity: {enum: [normal, warning, error]}
        reason: {type: string}
        message: {type: string}
        volume: {type: string, description: "The id."}
        volumeName: {type: string}
        claim: {$ref: "#/components/schemas/Claim"}
        node: {type: string}
        user: {type: string, description: "Who requested the change."}
