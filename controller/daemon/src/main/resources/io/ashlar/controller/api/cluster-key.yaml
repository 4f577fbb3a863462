paths:
  /cluster-key:
    get:
      operationId: locateClusterKey
      summary: Where the default wrapping key is kept. The API never returns the key.
      responses:
        "200":
          description: Its location. All fields are absent if there is no such key.
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyLocation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /cluster-key/copies:
    post:
      operationId: proveKeyCopy
      summary: Proves that a copy of the cluster key exists, which ends the finding ClusterKeyNotSaved.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/KeyCopy"}}}
      responses:
        "200":
          description: The keys that match are recorded as saved.
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyCopyVerdict"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    KeyLocation:
      type: object
      additionalProperties: false
      properties:
        secret: {type: string, description: The Secret in Ashlar's namespace.}
        file: {type: string, description: The key file of the controller that responded.}
        saved: {type: boolean, description: Whether a copy of each key in the Secret has been proven.}
    KeyCopy:
      type: object
      additionalProperties: false
      required: [proofs]
      properties:
        proofs:
          type: array
          items: {type: string}
          description: For each line of the copy, the SHA-256 of "ashlar-key-copy LINE", in hexadecimal.
    KeyCopyVerdict:
      type: object
      additionalProperties: false
      required: [missing]
      properties:
        missing: {type: array, items: {type: string}, description: The cluster's keys that data depends on and the copy lacks.}
