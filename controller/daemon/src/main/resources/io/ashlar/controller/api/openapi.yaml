# The frame of the API's description. What each kind of object adds is in the other files here; the controller serves
# all of it as /api/v1/openapi.json, and ApiContractTest holds it against what the controller does.
openapi: 3.1.0
info:
  title: Ashlar
  version: v1
  summary: Volumes, snapshots and nodes of an Ashlar cluster.
  description: |
    Every answer that is an error is a Problem (RFC 9457). A request that takes longer than two seconds is answered with
    409 and the code in-progress: the work goes on, and the same request joins it.

    Objects that can be changed have a revision, which changes with whatever is recorded of them, and which is their ETag.
    A change with If-Match is made only if that is still the revision; else the answer is 412 with the object as it is.
  license: {name: Apache-2.0, identifier: Apache-2.0}
servers:
  - url: /api/v1
security:
  - {}
  - token: []
paths:
  /openapi.json:
    get:
      operationId: describe
      summary: This document.
      responses:
        "200":
          description: An OpenAPI document.
          content: {application/json: {schema: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: GET needs the viewer role, other methods the admin role. The Unix socket needs no token.
  parameters:
    IfMatch:
      name: If-Match
      in: header
      description: The revision, in quotes, that the object must still have.
      schema: {type: string, pattern: '^"[0-9]{1,18}"$'}
  responses:
    Problem:
      description: What failed, why, and what to do.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Problem:
      type: object
      additionalProperties: false
      required: [status, code, title, detail, remedy]
      properties:
        status: {type: integer, description: That of the answer.}
        code:
          enum: [invalid, bad-token, size, forbidden, no-key, not-found, conflict, wrong-state, in-progress, stale, exhausted,
            unreachable, store, http, internal]
        title: {type: string, description: What failed.}
        detail: {type: string, description: Why.}
        remedy: {type: string, description: What to do. Empty if the detail says it or no advice fits.}
        present: {type: object, description: "With the code stale: the object as it is now."}
