paths:
  /replacements:
    post:
      operationId: replaceClaimData
      summary: Begins to put a volume from the trash, or a backup, under a claim that exists. Its pods are deleted, and its volume goes to the trash.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewReplacement"}}}
      responses:
        "200":
          description: The operation.
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    NewReplacement:
      type: object
      additionalProperties: false
      properties:
        trashed: {type: string, description: "A volume in the trash, by id, name or former claim."}
        backup: {type: string, description: "Or a backup, by id or name."}
        claim: {type: string, description: "NAME or NAMESPACE/NAME. Default for a volume in the trash: its former claim."}
        keySecret: {type: string, description: Holds the wrapping key of the backup.}
