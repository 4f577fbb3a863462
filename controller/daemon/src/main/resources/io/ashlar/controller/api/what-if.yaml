paths:
  /what-if:
    get:
      operationId: getWhatIf
      summary: Whether the other nodes could rebuild the replicas of these, and those that are missing now. Changes nothing.
      parameters:
        - {name: nodes, in: query, schema: {type: string}, description: "The nodes that are lost, separated by commas."}
      responses:
        "200":
          description: Success. Volumes that would have no in-sync replica left are not included.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rebuild"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Rebuild:
      type: object
      additionalProperties: false
      required: [copyBytes, missingBytes, shortages, withoutSpace, withoutNode]
      properties:
        copyBytes: {type: integer, description: "The size of the replicas that fit."}
        missingBytes: {type: integer, description: "The further free space that the others need."}
        shortages: {type: array, items: {$ref: "#/components/schemas/Shortage"}}
        withoutSpace: {type: array, items: {type: string}, description: "Ids of the volumes that fit on no eligible node."}
        withoutNode: {type: array, items: {type: string}, description: "Ids of the volumes that have no eligible node."}
    Shortage:
      type: object
      additionalProperties: false
      required: [node, missingBytes]
      properties:
        node: {type: string}
        missingBytes: {type: integer}
