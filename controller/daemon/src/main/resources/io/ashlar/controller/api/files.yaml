paths:
  /backups/{backup}/files:
    parameters:
      - {name: backup, in: path, required: true, schema: {type: string}}
    post:
      operationId: readBackupFiles
      summary: Lists a directory or reads a file in the backup with this id or name.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/FileRead"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/FileContent"}}}
        default: {$ref: "#/components/responses/Problem"}
  /snapshots/{snapshot}/files:
    parameters:
      - {name: snapshot, in: path, required: true, schema: {type: string}}
    post:
      operationId: readSnapshotFiles
      summary: Lists a directory or reads a file in the snapshot with this id or name.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/FileRead"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/FileContent"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    FileRead:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, description: "Percent-encoded, from the root of the volume. Symbolic links are not followed."}
        after: {type: string, description: "Continues a listing after this name."}
        offset: {type: integer, format: int64, description: "Requests up to 1 MiB of a file's data from here."}
        keySecret: {type: string, description: "Has the volume's wrapping key. Default: the cluster key or key file."}
    FileContent:
      type: object
      additionalProperties: false
      required: [file, entries, more, data]
      properties:
        file: {$ref: "#/components/schemas/FileInfo"}
        entries: {type: array, items: {$ref: "#/components/schemas/FileInfo"}}
        more: {type: boolean, description: "The directory has more entries."}
        data: {type: string, description: "In Base64."}
    FileInfo:
      type: object
      additionalProperties: false
      required: [name, type, mode, uid, gid, sizeBytes, modifiedAt, linkTarget]
      properties:
        name: {type: string, description: "Percent-encoded; empty for the root."}
        type: {type: string, description: "file, directory, link or special."}
        mode: {type: integer, format: int64, description: "The permission bits."}
        uid: {type: integer, format: int64}
        gid: {type: integer, format: int64}
        sizeBytes: {type: integer, format: int64}
        modifiedAt: {type: string}
        linkTarget: {type: string, description: "Percent-encoded."}
