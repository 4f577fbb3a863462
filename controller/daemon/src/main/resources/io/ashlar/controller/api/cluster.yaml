paths:
  /cluster:
    get:
      operationId: getCluster
      summary: The feature level and the state of the metadata store.
      responses:
        "200":
          description: The cluster.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Cluster:
      type: object
      additionalProperties: false
      required: [version, featureLevel, supportedFeatureLevel, featureLevelWaitsFor, unreadableRecords]
      properties:
        version: {type: string, description: Release of the controller that responded.}
        featureLevel: {type: integer, description: The level in force. Releases that do not support it cannot join.}
        supportedFeatureLevel: {type: integer, description: The highest level that this controller supports.}
        featureLevelWaitsFor: {type: array, items: {type: string}, description: Why the level does not rise.}
        unreadableRecords:
          type: array
          description: Records that the controller cannot decode. Listings omit them; their data is kept.
          items:
            type: object
            additionalProperties: false
            required: [name, reason]
            properties:
              name: {type: string, description: Collection and key.}
              reason: {type: string}
