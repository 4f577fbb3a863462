paths:
  /disks:
    get:
      operationId: listDisks
      summary: The data disks of all nodes.
      parameters:
        - {name: node, in: query, schema: {type: string}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/DiskList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /nodes/{node}/disks:
    parameters:
      - {name: node, in: path, required: true, schema: {type: string}}
    post:
      operationId: addDisk
      summary: Adds a disk. Returns it unchanged if it is already in use.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewDisk"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Disk"}}}
        default: {$ref: "#/components/responses/Problem"}
  /nodes/{node}/disks/{disk}:
    parameters:
      - {name: node, in: path, required: true, schema: {type: string}}
      - {name: disk, in: path, required: true, schema: {type: string}}
    patch:
      operationId: changeDisk
      summary: Starts or cancels a drain.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/DiskChange"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Disk"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: removeDisk
      summary: Removes a drained or failed disk.
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    DiskList:
      type: object
      additionalProperties: false
      required: [items, missingNodes]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Disk"}}
        missingNodes: {type: array, items: {type: string}, description: Nodes that did not report.}
    NewDisk:
      type: object
      additionalProperties: false
      required: [path]
      properties:
        path: {type: string, description: "Absolute, on the node."}
        sizeBytes: {type: integer, description: "Creates a file of this size."}
        erase: {type: boolean, description: "Destroys existing content."}
        diskClass: {type: string, description: "Default: by the node's rules, or `default`."}
    DiskChange:
      type: object
      additionalProperties: false
      required: [draining]
      properties:
        draining: {type: boolean}
