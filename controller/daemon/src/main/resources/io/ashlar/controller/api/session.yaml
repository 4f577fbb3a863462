paths:
  /whoami:
    get:
      operationId: whoami
      summary: The caller and their role.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Identity"}}}
        default: {$ref: "#/components/responses/Problem"}
  /session:
    delete:
      operationId: signOut
      summary: Revokes a session token of kubectl ashlar. Other tokens stay valid.
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Identity:
      type: object
      additionalProperties: false
      required: [user, role]
      properties:
        user: {type: string}
        role: {enum: [none, viewer, admin, tenant], description: "A tenant has no role, but rights on the claims of some namespaces."}
        namespaces: {type: array, items: {type: string}, description: "Those with volumes or backups whose claims the caller may list. Absent for an admin."}
        kubernetes: {type: boolean, description: "Whether the cluster runs on Kubernetes, where the CLI is kubectl ashlar."}
