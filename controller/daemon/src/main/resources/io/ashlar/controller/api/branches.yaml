paths:
  /branches:
    post:
      operationId: createBranch
      summary: Makes linked clones of claims, from one instant, in another namespace. Repeating it completes an interrupted branch.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewBranch"}}}
      responses:
        "200":
          description: The new volumes and their claims.
          content: {application/json: {schema: {$ref: "#/components/schemas/CreatedBranch"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    NewBranch:
      type: object
      additionalProperties: false
      required: [namespace, into]
      properties:
        namespace: {type: string, description: Of the claims to clone.}
        claims: {type: array, items: {type: string}, description: "Their names, at most 64. Default: all with an Ashlar volume."}
        selector: {type: string, description: Or a label selector.}
        into: {type: string, description: An existing namespace for the new claims.}
        at: {type: string, description: "An age, a time or a snapshot. Several claims need a group snapshot. Default: now."}
        expiresIn: {type: string, description: "When to delete the new claims, from 1m to 3650d. Default: never."}
    CreatedBranch:
      type: object
      additionalProperties: false
      required: [volumes]
      properties:
        volumes: {type: array, items: {$ref: "#/components/schemas/BoundVolume"}}
        instant: {type: string, format: date-time, description: Of the data.}
        expires: {type: string, format: date-time}
