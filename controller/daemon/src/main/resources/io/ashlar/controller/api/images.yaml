paths:
  /imports:
    post:
      operationId: createImport
      summary: Creates a volume that cannot be attached until its import is finished.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewImport"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /imports/{volume}/data/{offset}:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
      - {name: offset, in: path, required: true, schema: {type: string}}
    put:
      operationId: writeImport
      summary: Durably writes up to 1 MiB, aligned to 4 KiB. Write each range once.
      description: Refuses compressed files, archives and virtual disk formats. The chunk at offset 0 sets the sector size, unless that was given.
      parameters:
        - {name: verbatim, in: query, description: Write the bytes without looking at them., schema: {type: boolean, default: false}}
      requestBody:
        required: true
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
  /imports/{volume}/finish:
    parameters:
      - {name: volume, in: path, required: true, schema: {type: string}}
    post:
      operationId: finishImport
      summary: Declares the image complete.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Restore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /snapshots/{snapshot}/export:
    parameters:
      - {name: snapshot, in: path, required: true, schema: {type: string}}
    post:
      operationId: exportSnapshot
      summary: Reads the next data of the snapshot with this id, decrypted.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ImageRead"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/ImagePage"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    NewImport:
      type: object
      additionalProperties: false
      required: [name, token, sizeBytes]
      properties:
        name: {type: string}
        token: {type: string, description: "Random. Tells a repeated request from another import."}
        sizeBytes: {type: integer, format: int64}
        fileSystem: {type: string, enum: [ext4, xfs, none]}
        parameters: {type: object, additionalProperties: {type: string}}
        keySecret: {type: string}
        claim: {type: string, description: "NAMESPACE/NAME of a claim to create, with its PersistentVolume. Its pods wait for the import."}
        storageClass: {type: string, description: "Of the claim. Default: the default class, the only one, or ashlar."}
        shared: {type: boolean, description: "Several nodes can use it: ReadWriteMany."}
    ImageRead:
      type: object
      additionalProperties: false
      properties:
        offset: {type: integer, format: int64, description: "0, or next of the previous page."}
        keySecret: {type: string}
    ImagePage:
      type: object
      additionalProperties: false
      required: [extents, next]
      properties:
        extents: {type: array, items: {$ref: "#/components/schemas/ImageExtent"}, description: "Everything else below next is zeros."}
        next: {type: integer, format: int64, description: "The size of the snapshot at the end."}
    ImageExtent:
      type: object
      additionalProperties: false
      required: [offset, data]
      properties:
        offset: {type: integer, format: int64}
        data: {type: string, description: "Base64."}
