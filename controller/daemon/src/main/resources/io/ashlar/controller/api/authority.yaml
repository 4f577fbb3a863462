paths:
  /authority:
    get:
      operationId: getAuthority
      summary: The certificate authority of the daemons, and the progress of its rotation.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Authority"}}}
        default: {$ref: "#/components/responses/Problem"}
  /authority/rotate:
    post:
      operationId: rotateAuthority
      summary: Starts to replace the authority, unless that is in progress. Returns at once.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Authority"}}}
        default: {$ref: "#/components/responses/Problem"}
  /nodes/{node}/revoke:
    parameters:
      - {name: node, in: path, required: true, schema: {type: string}}
    post:
      operationId: revokeNode
      summary: Revokes all certificates and join tokens that were issued for this name so far.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NodeRevocation"}}}
      responses:
        "204": {description: Success. Other daemons learn of it within seconds.}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Authority:
      type: object
      additionalProperties: false
      required: [state, waitsFor, expires, certificates]
      properties:
        state:
          enum: [stable, distributing, reissuing]
          description: "distributing: daemons learn the new authority. reissuing: they get certificates from it."
        waitsFor: {type: array, items: {type: string}, description: The daemons that have yet to follow the last step.}
        expires: {type: string, description: When the signing authority expires.}
        certificates: {type: string, description: "The trusted authorities in PEM, the signing one first."}
    NodeRevocation:
      type: object
      additionalProperties: false
      properties:
        tokensOnly: {type: boolean, description: "The node keeps its certificate, and stays in service."}
