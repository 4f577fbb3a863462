paths:
  /volumes:
    get:
      operationId: listVolumes
      summary: Volumes, a page at a time, in an order that stays the same.
      parameters:
        - {name: limit, in: query, description: Volumes of a page at most., schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
        - {name: after, in: query, description: What the page before said is next., schema: {type: string}}
        - {name: state, in: query, description: Only those in this state., schema: {$ref: "#/components/schemas/VolumeState"}}
        - {name: namespace, in: query, description: Only those with a claim in this namespace., schema: {type: string}}
        - {name: selector, in: query, description: Only those whose claim has these labels., schema: {type: string}}
        - {name: node, in: query, description: Only those with a copy on this node or attached there., schema: {type: string}}
        - {name: finding, in: query, description: Only those that a finding with this code is about., schema: {type: string}}
      responses:
        "200":
          description: A page.
          content: {application/json: {schema: {$ref: "#/components/schemas/VolumePage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createVolume
      summary: Creates a volume; if there is one with this name and the same properties, that is the answer.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewVolume"}}}
      responses:
        "200": {$ref: "#/components/responses/Volume"}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, its name, or namespace:claim.", schema: {type: string}}
    get:
      operationId: getVolume
      summary: One volume, with how far its copies are that are being brought in sync.
      responses:
        "200": {$ref: "#/components/responses/Volume"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: changeVolume
      summary: Makes a volume larger or changes parameters of it, also while it is in use; or has it go back to a snapshot.
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/VolumeChange"}}}
      responses:
        "200": {$ref: "#/components/responses/Volume"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteVolume
      summary: Deletes a volume and its data, but for what its snapshots have. One that is attached is refused.
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/cancel-rollback:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, its name, or namespace:claim.", schema: {type: string}}
    post:
      operationId: cancelRollback
      summary: Cancels the pending rollback of a detached volume. Refused if it may have rewritten blocks.
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                force: {type: boolean, description: Accept a volume that may hold a mix of old and new blocks.}
      responses:
        "200": {$ref: "#/components/responses/Volume"}
        default: {$ref: "#/components/responses/Problem"}
  /volumes/{volume}/acknowledge-loss:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, its name, or namespace:claim.", schema: {type: string}}
    post:
      operationId: acknowledgeLoss
      summary: Accepts the loss of blocks that no replica has intact. A further loss is reported again.
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/Volume"}
        default: {$ref: "#/components/responses/Problem"}
components:
  responses:
    Volume:
      description: The volume as it is now.
      headers:
        ETag: {description: Its revision., schema: {type: string}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Volume"}}}
  schemas:
    VolumeState:
      enum: [Creating, Deleting, Deleted, Fencing, Blocked, Degraded, OutOfSpace, DataLost, ReplicasDiffer, CorruptBlocks, Unverified, Stalled, Quarantined, Incomplete, Healthy]
    FileSystemUse:
      type: object
      additionalProperties: false
      required: [usedBytes, availableBytes, usedInodes, freeInodes]
      properties:
        usedBytes: {type: integer}
        availableBytes: {type: integer, description: To an unprivileged user.}
        usedInodes: {type: integer}
        freeInodes: {type: integer}
    NewVolume:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9][-A-Za-z0-9_.]{0,127}$"}
        sizeBytes: {type: integer, minimum: 1, description: Rounded up to the next MiB. Of a volume that is made from something as much as that has.}
        fileSystem: {$ref: "#/components/schemas/FileSystem"}
        parameters: {$ref: "#/components/schemas/Parameters"}
        fromSnapshot: {type: string, description: Id or name of a snapshot whose content it begins with.}
        fromVolume: {type: string, description: Id or name of a volume whose content it begins with. One of the two at most.}
        shared: {type: boolean, description: "Several nodes can use it at once: a file system over NFS, a raw block volume directly. Not inherited from a source."}
    VolumeChange:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        sizeBytes: {type: integer, minimum: 1, description: No less than it has.}
        parameters:
          $ref: "#/components/schemas/Parameters"
          description: Any mutable parameters, such as ashlar.io/replicas.
        rollbackTo:
          type: string
          description: "Id or name of a snapshot of the volume. Starts a rollback, which an attachment waits for; newer snapshots stay.
            The volume must not be attached, and nothing else can be changed at the same time."
        promote:
          type: string
          description: "Node with a copy that is not in sync, and is to be the volume all the same, since those that are are gone for
            ever. What was written since it left is lost. Nothing else can be changed at the same time."
        userIsGone:
          type: boolean
          description: With promote. The node that used the volume last does so no more, though nobody could keep it from that.
    FileSystem:
      enum: [ext4, xfs, none]
      description: What is made on it when it is first used; none for a raw device. Without it that of what it is made from, or ext4.
    Parameters:
      type: object
      additionalProperties: {type: string}
      description: As in a StorageClass, such as ashlar.io/replicas.
    VolumePage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Volume"}}
        next: {type: string, description: The parameter "after" of the next page; empty with the last one.}
    Volume:
      type: object
      additionalProperties: false
      required: [id, name, revision, state, message, sizeBytes, fileSystem, replicas, failureMode, compression, parameters,
        labels, copies, copiesToWrite, faults]
      properties:
        id: {type: string, description: "Never used again, also when the name is; what a PersistentVolume has as volumeHandle."}
        name: {type: string}
        revision: {type: string, pattern: "^[0-9]+$"}
        state: {$ref: "#/components/schemas/VolumeState"}
        message: {type: string, description: What the state means and why work on the volume does not get on.}
        sizeBytes: {type: integer}
        fileSystem: {$ref: "#/components/schemas/FileSystem"}
        replicas: {type: integer, description: Copies that it should have besides the first.}
        failureMode: {type: string, description: "How many copies writes need: soft, hard, alwayson or a number."}
        compression: {enum: [none, lz4, zstd]}
        parameters: {$ref: "#/components/schemas/Parameters", description: With which it was created.}
        labels: {$ref: "#/components/schemas/Parameters", description: Those of its claim that were heeded.}
        encrypted: {type: boolean}
        settings: {$ref: "#/components/schemas/Parameters", description: Current non-default values of all other parameters.}
        warnings: {type: array, items: {type: string}, description: "Settings that have no effect, a full file system, and the like."}
        node: {type: string, description: Where it is attached; missing if nowhere.}
        rollbackTo: {type: string, description: Id of the snapshot that an unfinished rollback returns it to.}
        rollbackState: {type: string, description: "running, or pending if it needs a mount or an operator."}
        rollbackWaitingFor: {type: string, description: Why the rollback makes no progress.}
        copies: {type: array, items: {$ref: "#/components/schemas/Copy"}}
        fileSystemUse: {$ref: "#/components/schemas/FileSystemUse", description: "Only for a single volume, while its file system is mounted writable."}
        copiesToWrite: {type: integer, description: "In-sync copies that writes need."}
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
        comparison: {$ref: "#/components/schemas/ReplicaComparison"}
        lastBackupAt: {type: string, format: date-time, description: The time of the newest intact backup from which its data descends; missing without one.}
        inTrash: {type: boolean, description: "Only of a deleted volume. If false, only its snapshots or clones remain."}
        claim: {$ref: "#/components/schemas/Claim"}
        attachedNodes:
          type: array
          items: {type: string}
          description: Present for a raw block volume that several nodes can use at once. Then `node` is the one that coordinates.
        share:
          type: object
          description: Present for a shared volume, whose NFS server runs on the node that it is attached to.
          additionalProperties: false
          required: [clients, serving]
          properties:
            clients: {type: array, items: {type: string}, description: The nodes that may mount it.}
            serving: {type: boolean, description: Whether the server has started.}
        pods: {type: array, items: {type: string}, description: Pods that use the claim; absent if unknown.}
        usedBytes: {type: integer, description: "Written and not trimmed; absent if no in-sync replica reported."}
        storedBytes: {type: integer, description: "What usedBytes take in one replica, after compression."}
        snapshotBytes: {type: integer, description: "Held only by snapshots, before compression."}
        link:
          type: object
          description: Present for a linked clone. The three sizes above then exclude what it shares.
          additionalProperties: false
          required: [source, sharedBytes, sharedOn, flattening]
          properties:
            source: {type: string, description: "The id of the snapshot that it reads, which may be deleted."}
            sharedBytes: {type: integer, description: "An upper bound of what it shares in one replica, which flattening would copy."}
            sharedOn: {type: array, items: {type: string}, description: The nodes whose replicas read the source. Any others are full copies.}
            flattening: {type: boolean, description: "Whether a replica copies the source, or waits for the space to."}
    Claim:
      type: object
      additionalProperties: false
      required: [namespace, name]
      properties:
        namespace: {type: string}
        name: {type: string}
    Fault:
      type: object
      additionalProperties: false
      required: [kind, detail]
      properties:
        kind: {enum: [DeadMount, OutOfSpace, DataLost, ReplicaMissing, CorruptBlocks, Unverified, Stalled, ReplicasDiffer, Quarantined]}
        detail: {type: string}
    Copy:
      type: object
      additionalProperties: false
      required: [node, state]
      properties:
        node: {type: string}
        state: {enum: [empty, syncing, in-sync, outdated, failed], description: "A replica that its node does not hold is failed."}
        problem: {type: string, description: "What its node reports, if the replica is missing or has corrupt blocks."}
        reachable: {type: boolean, description: "Whether its node responds. If not, the replica does not count as in sync."}
        leaving: {type: boolean, description: It goes as soon as the others are as many as wanted.}
        diskClass: {type: string, description: "Where it is now. A node has two replicas while one changes its class."}
        resync:
          type: object
          description: How far it is, if it is being brought in sync.
          additionalProperties: false
          required: [doneBytes, leftBytes, bytesPerSecond, secondsLeft]
          properties:
            doneBytes: {type: integer}
            leftBytes: {type: integer}
            bytesPerSecond: {type: integer}
            secondsLeft: {type: integer, description: 0 as long as nothing can be said.}
