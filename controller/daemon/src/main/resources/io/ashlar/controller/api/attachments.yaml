paths:
  /volumes/{volume}/attachments/{node}:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
      - {name: node, in: path, required: true, schema: {type: string}}
    put:
      operationId: attachVolume
      summary: Grants a node exclusive access. Refused for volumes bound to a Kubernetes claim.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewAttachment"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Attachment"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: detachVolume
      summary: Revokes the access.
      parameters:
        - {name: unmounted, in: query, schema: {type: boolean}, description: "The caller has unmounted the volume on that node. Acts like force, and is recorded as an ordinary detach."}
        - {name: force, in: query, schema: {type: boolean, description: "Fence the node if it may still be using the volume."}}
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    NewAttachment:
      type: object
      additionalProperties: false
      properties:
        readOnly: {type: boolean}
    Attachment:
      type: object
      additionalProperties: false
      required: [generation]
      properties:
        generation: {type: integer, description: "For the publish context of NodeStageVolume."}
