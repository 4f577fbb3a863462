paths:
  /schedules:
    get:
      operationId: listSchedules
      summary: Lists schedules.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/SchedulePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /schedules/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: getSchedule
      summary: One schedule.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSchedule
      summary: Creates or replaces a schedule.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleSpec"}}}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSchedule
      summary: Deletes a schedule, but no data.
      responses:
        "204": {description: Success.}
        default: {$ref: "#/components/responses/Problem"}
  /schedules/{name}/expiring:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: listExpiring
      summary: The restore points that are deleted when the grace period after an edit ends.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/RestorePointList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /schedules/{name}/expire:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    post:
      operationId: expireSchedule
      summary: Ends that grace period now.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /schedules/{name}/retry:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    post:
      operationId: retrySchedule
      summary: Repeats the last run if it had a problem, for the snapshots and backups that it missed, and the failed drills.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /schedules/{name}/run:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    post:
      operationId: runSchedule
      summary: Makes a run due now, beside the schedule's own times.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /drills:
    get:
      operationId: listDrills
      summary: The last restore drill and the last proven restore, for each volume and schedule.
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/DrillPage"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  schemas:
    Schedule:
      type: object
      additionalProperties: false
      required: [name, spec, lastRunAt, nextRunAt, message]
      properties:
        name: {type: string}
        spec: {$ref: "#/components/schemas/ScheduleSpec"}
        lastRunAt: {type: [string, "null"]}
        nextRunAt: {type: [string, "null"]}
        warning: {type: string, description: "Present during a grace period: what is deleted when, and how to keep it."}
        message: {type: string}
    SchedulePage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, description: "Empty on the last page."}
    ScheduleSpec:
      type: object
      additionalProperties: false
      required: [cron]
      properties:
        cron: {type: string, description: "Five fields, a macro such as @daily, or @every 10m."}
        timeZone: {type: string, description: "UTC by default."}
        target: {type: string, description: "Without one, the schedule takes snapshots."}
        namespace: {type: string, description: "Selects its claims."}
        selector: {type: string, description: "Selects claims by label, as kubectl -l does."}
        volumes: {type: array, items: {type: string}, description: "Names, ids or NAMESPACE/CLAIM, instead of a namespace or selector. A trailing * matches any suffix."}
        group: {type: boolean, description: "Take all selected volumes at one instant."}
        keep: {type: integer, format: int64, description: "How many to keep of each volume."}
        keepHourly: {type: integer, format: int64, description: "Also keep the newest of each of this many hours."}
        keepDaily: {type: integer, format: int64, description: "Also keep the newest of each of this many days."}
        keepWeekly: {type: integer, format: int64, description: "Also keep the newest of each of this many weeks."}
        keepMonthly: {type: integer, format: int64, description: "Also keep the newest of each of this many months."}
        expireDeleted: {type: string, description: "Delete those of a deleted volume after this time, such as 30d."}
        skipUnchanged: {type: boolean, description: "Keep no snapshot that equals the previous one."}
        suspend: {type: boolean, description: "Neither create nor delete anything."}
        drill: {type: string, description: "verify downloads and checks a backup; mount also checks its file system in place, and restore on a scratch volume."}
        drillEvery: {type: integer, format: int64, description: "Drill every nth backup. Default: 1."}
        drillKeySecret: {type: string, description: "Holds the wrapping key for restore drills."}
    Drill:
      type: object
      additionalProperties: false
      required: [volumeId, volumeName, namespace, claim, schedule, target, mode, state, overdue, provenAt, provenBackup, message]
      properties:
        volumeId: {type: string}
        volumeName: {type: string}
        namespace: {type: string}
        claim: {type: string}
        schedule: {type: string}
        target: {type: string}
        mode: {type: string, description: "verify, mount or restore."}
        state: {type: string, enum: [none, running, passed, failed]}
        overdue: {type: boolean, description: "Two drills were due since the last one that passed."}
        provenAt: {type: [string, "null"], description: "When a backup last passed a drill."}
        provenBackup: {type: string, description: "Id of that backup."}
        message: {type: string, description: "Why the last drill failed."}
    DrillPage:
      type: object
      additionalProperties: false
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Drill"}}
        next: {type: string, description: "Empty on the last page."}
