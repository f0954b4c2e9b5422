openapi: 3.0.3
info:
  title: Sixfold
  version: "1"
  description: |
    The API of a cluster's sixfoldd: what `sixfoldctl` and the console are made of.

    On the Unix socket `run/api.sock` in the cluster's `data_dir` everything is allowed to who may open it. At the
    `console` address of the YAML a token is needed, which `sixfoldctl console` or `POST /v1/tokens` gives out.
    `x-role` names the least role that an operation takes: a viewer sees, an operator also fails over, reboots and takes
    copies out, an admin may do everything.

    To ask twice for the same change is no error.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
servers:
  - url: http://127.0.0.1:8306
    description: The `console` address of the shipped YAML files; https where other machines reach it.
security:
  - token: []
tags:
  - name: watch
    description: How the cluster is.
  - name: run
    description: Who writes, and which processes run.
  - name: change
    description: |
      What the YAML says. Each change is written into it, its comments kept, and applied; or refused (409) where it is kept by
      hand (`api_writes_config: false`).

paths:
  /v1/status:
    get:
      tags: [watch]
      operationId: showStatus
      summary: Endpoints, instances, copies, volume
      x-role: viewer
      responses:
        "200":
          description: As of now.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/health:
    get:
      tags: [watch]
      operationId: showHealth
      summary: Is the cluster degraded, and would a commit succeed?
      x-role: viewer
      responses:
        "200":
          description: The state is `ok`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "503":
          description: The state is `degraded`. Clients may be served all the same, see `writable`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        default: {$ref: "#/components/responses/Refused"}

  /metrics:
    get:
      tags: [watch]
      operationId: showMetrics
      summary: Figures for Prometheus
      x-role: viewer
      responses:
        "200":
          description: Prometheus' text format, version 0.0.4.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/load:
    get:
      tags: [watch]
      operationId: showLoad
      summary: Average active sessions of an instance, the heaviest first
      x-role: viewer
      parameters:
        - name: instance
          in: query
          description: Its id; otherwise the writer.
          schema: {type: string}
        - name: by
          in: query
          description: What the load is divided by.
          schema: {type: string, enum: [wait, statement, user, host, database], default: wait}
        - name: minutes
          in: query
          description: How far it goes back.
          schema: {type: integer, minimum: 1, maximum: 10080, default: 60}
        - name: to
          in: query
          description: Where it ends, in seconds, UTC, since 1970; otherwise now. Seven days are kept.
          schema: {type: integer, format: int64}
        - name: wait
          in: query
          description: Only the load with this wait, as a series by wait is named. So do the next ones.
          schema: {type: string}
        - name: statement
          in: query
          schema: {type: string}
        - name: user
          in: query
          schema: {type: string}
        - name: host
          in: query
          schema: {type: string}
        - name: database
          in: query
          schema: {type: string}
        - name: step_minutes
          in: query
          description: Of one value; otherwise what gives 120 values at most.
          schema: {type: integer, minimum: 1, maximum: 1440}
        - name: most
          in: query
          description: So many series.
          schema: {type: integer, minimum: 1, maximum: 100, default: 10}
      responses:
        "200":
          description: A value for each step.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Load"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/os-metrics:
    get:
      tags: [watch]
      operationId: showOsMetrics
      summary: Figures of this host, as Aurora's Enhanced Monitoring has them
      description: Those of the last hour are there. Without `from` and `to` the newest alone is shown.
      x-role: viewer
      parameters:
        - name: from
          in: query
          description: Seconds, UTC, since 1970.
          schema: {type: integer, format: int64}
        - name: to
          in: query
          description: Likewise; included.
          schema: {type: integer, format: int64}
      responses:
        "200":
          description: The oldest first. None, where the YAML switched them off or the first are on their way.
          content:
            application/json:
              schema:
                type: object
                required: [ok, interval_s, metrics]
                properties:
                  ok: {type: boolean}
                  interval_s: {type: integer, description: "Between two of them; 0: off."}
                  metrics:
                    type: array
                    items: {$ref: "#/components/schemas/OsMetrics"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/events:
    get:
      tags: [watch]
      operationId: showEvents
      summary: What sixfoldd logged last
      x-role: viewer
      responses:
        "200":
          description: The oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [ok, events]
                properties:
                  ok: {type: boolean}
                  events:
                    type: array
                    items:
                      type: object
                      required: [at_ms, level, text]
                      properties:
                        at_ms: {type: integer, format: int64, description: "UTC, since 1970."}
                        level: {type: string, enum: [debug, info, warning, error]}
                        text: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/logs:
    get:
      tags: [watch]
      operationId: listLogs
      summary: The logs on the host that is asked
      x-role: operator
      responses:
        "200":
          description: By name.
          content:
            application/json:
              schema:
                type: object
                required: [ok, logs]
                properties:
                  ok: {type: boolean}
                  logs:
                    type: array
                    items:
                      type: object
                      required: [name, bytes, written]
                      properties:
                        name: {type: string}
                        bytes: {type: integer, format: int64}
                        written: {type: integer, format: int64, description: "Last: seconds, UTC, since 1970."}
        default: {$ref: "#/components/responses/Refused"}

  /v1/logs/{name}:
    parameters:
      - name: name
        in: path
        required: true
        schema: {type: string}
    get:
      tags: [watch]
      operationId: readLog
      summary: A part of a log
      description: For all of it begin with `from=0`, and go on behind what came until nothing comes.
      x-role: operator
      parameters:
        - name: from
          in: query
          description: The byte to begin with; otherwise the log's end is given.
          schema: {type: integer, format: int64, minimum: 0}
        - name: bytes
          in: query
          description: At most so many.
          schema: {type: integer, minimum: 1, maximum: 1048576, default: 1048576}
      responses:
        "200":
          description: Its text.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/openapi:
    get:
      tags: [watch]
      operationId: showOpenApi
      summary: This description
      x-role: viewer
      responses:
        "200":
          description: OpenAPI 3.0.
          content:
            application/yaml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/sessions:
    get:
      tags: [watch]
      operationId: listSessions
      summary: List the sessions of an instance
      description: Needs no MySQL connection, so it works at `max_connections` and while all workers are busy.
      x-role: operator
      parameters:
        - name: instance
          in: query
          description: "Default: the writer."
          schema: {type: string}
        - name: after
          in: query
          description: Lists only sessions with a greater id. While `more` is true, repeat the request with the last id.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        "200":
          description: One page of sessions, in ascending order of id.
          content:
            application/json:
              schema:
                type: object
                required: [ok, instance, sessions, more]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
                  more: {type: boolean}
                  sessions:
                    type: array
                    items:
                      type: object
                      required: [id, user, host, database, command, time_s, state, transaction_s, statement]
                      properties:
                        id: {type: integer, format: int64, description: "The value of CONNECTION_ID()."}
                        user: {type: string}
                        host: {type: string}
                        database: {type: string}
                        command: {type: string}
                        time_s: {type: integer, description: Seconds since the command or the idle period began.}
                        state: {type: string}
                        transaction_s: {type: integer, nullable: true, description: Age of the open transaction in seconds.}
                        statement: {type: string, description: "The first 1 KiB, with passwords masked; empty if idle."}
        default: {$ref: "#/components/responses/Refused"}

  /v1/sessions/{session}/kill:
    parameters:
      - name: session
        in: path
        required: true
        schema: {type: integer, format: int64}
    post:
      tags: [run]
      operationId: killSession
      summary: End a session or its current statement
      x-role: operator
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                instance: {type: string, description: "Default: the writer. Each instance numbers its own sessions."}
                query_only: {type: boolean, default: false, description: "Ends only the statement, like KILL QUERY."}
      responses:
        "200":
          description: The session is marked as killed, as after KILL. It ends at its next check for interruption.
          content:
            application/json:
              schema:
                type: object
                required: [ok, instance, session, query_only]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
                  session: {type: integer, format: int64}
                  query_only: {type: boolean}
        default: {$ref: "#/components/responses/Refused"}

  /v1/master_password:
    put:
      tags: [run]
      operationId: resetMasterPassword
      summary: Set the master password and restore the master account
      description: Also unlocks the account, restores its privileges, and creates it if it was dropped.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password]
              properties:
                password: {type: string, format: password, minLength: 1, maxLength: 256}
      responses:
        "200":
          description: The change is durable.
          content:
            application/json:
              schema:
                type: object
                required: [ok, instance, account, notes]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
                  account: {type: string}
                  notes:
                    description: The changes other than the password.
                    type: array
                    items: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/tokens/{id}:
    parameters:
      - name: id
        in: path
        required: true
        schema: {type: string}
    delete:
      tags: [run]
      operationId: revokeToken
      summary: Revoke one token
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Revoked"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/tokens:
    get:
      tags: [watch]
      operationId: listTokens
      summary: List the valid tokens
      x-role: admin
      responses:
        "200":
          description: Oldest first. The tokens themselves are not stored and cannot be shown.
          content:
            application/json:
              schema:
                type: object
                required: [ok, tokens]
                properties:
                  ok: {type: boolean}
                  tokens:
                    type: array
                    items:
                      type: object
                      required: [id, role, until]
                      properties:
                        id: {type: string}
                        role: {type: string, enum: [viewer, operator, admin]}
                        until: {type: integer, format: int64, description: "Seconds, UTC, since 1970."}
        default: {$ref: "#/components/responses/Refused"}
    delete:
      tags: [run]
      operationId: revokeAllTokens
      summary: Revoke all tokens, including that of this request
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Revoked"}
        default: {$ref: "#/components/responses/Refused"}
    post:
      tags: [run]
      operationId: issueToken
      summary: A token for this API
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                role: {type: string, enum: [viewer, operator, admin], default: viewer}
                hours: {type: integer, minimum: 1, maximum: 8784, default: 24}
      responses:
        "200":
          description: The token, and the id by which it can be revoked.
          content:
            application/json:
              schema:
                type: object
                required: [ok, id, token, until]
                properties:
                  ok: {type: boolean}
                  id: {type: string}
                  token: {type: string}
                  until: {type: integer, format: int64, description: "Seconds, UTC, since 1970."}
        default: {$ref: "#/components/responses/Refused"}

  /v1/failover:
    post:
      tags: [run]
      operationId: failOver
      summary: Make another instance the writer
      x-role: operator
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: string, description: "An instance's id; otherwise the best reader."}
                drain_s: {$ref: "#/components/schemas/DrainSeconds"}
      responses:
        "200":
          description: The new writer takes writes.
          content:
            application/json:
              schema:
                type: object
                required: [ok, writer, epoch]
                properties:
                  ok: {type: boolean}
                  writer: {type: string}
                  epoch: {type: integer, format: int64}
        default: {$ref: "#/components/responses/Refused"}

  /v1/apply:
    post:
      tags: [change]
      operationId: apply
      summary: Make the cluster what the YAML says now
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                check: {type: boolean, default: false, description: Only tell what would change.}
                yaml: {type: string, description: "With `check`: look at this text instead of the file."}
                config: {type: string, description: The file that is meant; refused where sixfoldd was started with another.}
                force: {$ref: "#/components/schemas/Force"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/instances:
    post:
      tags: [change]
      operationId: addInstance
      summary: Add a reader
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - $ref: "#/components/schemas/Instance"
                - {type: object, required: [id, az]}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/instances/{id}:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    put:
      tags: [change]
      operationId: changeInstance
      summary: Change an instance
      description: Only the keys that are given change; `null` takes one out. The AZ and the port cannot change.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Instance"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}
    delete:
      tags: [change]
      operationId: removeInstance
      summary: Remove a reader; its clients are closed
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/instances/{id}/reboot:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    post:
      tags: [run]
      operationId: rebootInstance
      summary: Start an instance anew; a writer hands over first
      x-role: operator
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                drain_s: {$ref: "#/components/schemas/DrainSeconds"}
      responses:
        "200":
          description: It is ready again.
          content:
            application/json:
              schema:
                type: object
                required: [ok, instance]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/instances/{id}/parameters:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    get:
      tags: [watch]
      operationId: showInstanceParameters
      summary: System variables that can be set for an instance, as it has them
      x-role: viewer
      responses:
        "200":
          description: By name.
          content:
            application/json:
              schema:
                type: object
                required: [ok, parameters]
                properties:
                  ok: {type: boolean}
                  parameters:
                    type: array
                    items: {$ref: "#/components/schemas/ParameterInForce"}
        default: {$ref: "#/components/responses/Refused"}
    put:
      tags: [change]
      operationId: changeInstanceParameters
      summary: Set system variables of one instance; they beat those of the cluster
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/Names"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/parameters:
    get:
      tags: [watch]
      operationId: showParameters
      summary: System variables that the YAML sets for all instances
      x-role: viewer
      responses:
        "200":
          description: Names and texts.
          content:
            application/json:
              schema:
                type: object
                required: [ok, parameters]
                properties:
                  ok: {type: boolean}
                  parameters: {$ref: "#/components/schemas/Texts"}
        default: {$ref: "#/components/responses/Refused"}
    put:
      tags: [change]
      operationId: changeParameters
      summary: Set system variables of all instances
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/Names"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/tags:
    put:
      tags: [change]
      operationId: changeTags
      summary: Set tags of the cluster
      description: Those of instances and endpoints are keys like any other, and are replaced as a whole.
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/Names"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/auto_scaling:
    put:
      tags: [change]
      operationId: changeAutoScaling
      summary: Let readers come and go with the load
      description: Only the keys that are given change; `null` takes one out.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AutoScaling"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}
    delete:
      tags: [change]
      operationId: endAutoScaling
      summary: No auto scaling; the readers it made are removed
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/maintenance_window:
    put:
      tags: [change]
      operationId: changeMaintenanceWindow
      summary: Set when instances may be started anew for what waits for it
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [window]
              properties:
                window: {$ref: "#/components/schemas/Window"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}
    delete:
      tags: [change]
      operationId: endMaintenanceWindow
      summary: No window; nothing is started anew by itself
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/endpoints:
    post:
      tags: [change]
      operationId: addEndpoint
      summary: Add an endpoint
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - $ref: "#/components/schemas/Endpoint"
                - {type: object, required: [name, type, listen]}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/endpoints/{name}:
    parameters:
      - name: name
        in: path
        required: true
        schema: {type: string}
    put:
      tags: [change]
      operationId: changeEndpoint
      summary: Change an endpoint; who is connected stays
      description: Only the keys that are given change; `null` takes one out.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - $ref: "#/components/schemas/Endpoint"
                - {type: object, properties: {force: {$ref: "#/components/schemas/Force"}}}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}
    delete:
      tags: [change]
      operationId: removeEndpoint
      summary: Remove an endpoint; who is connected stays
      x-role: admin
      parameters:
        - name: force
          in: query
          description: It may also be given as a field of a JSON body.
          schema: {$ref: "#/components/schemas/Force"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Refused"}

  /v1/storage/{az}:
    parameters:
      - name: az
        in: path
        required: true
        schema: {type: string}
    post:
      tags: [run]
      operationId: askStorage
      summary: One request to an AZ's storage daemon
      description: What it may be, and its replies, are in docs/formats/control-api.md.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cmd]
              properties:
                cmd: {type: string, enum: [status, drain, hash, detach, attach, replace]}
                copy: {type: integer, description: "For detach and attach: the copy's id."}
                force: {$ref: "#/components/schemas/Force"}
                mount: {type: string, description: "For replace: the mount whose disk was replaced by an empty one."}
      responses:
        "200":
          description: The daemon's reply.
          content:
            application/json:
              schema:
                type: object
                required: [ok]
                properties:
                  ok: {type: boolean}
                  error: {type: string}
        default: {$ref: "#/components/responses/Refused"}

  /v1/storage/{az}/declare-lost:
    parameters:
      - name: az
        in: path
        required: true
        schema: {type: string}
    post:
      tags: [run]
      operationId: declareCopiesLost
      summary: Declare copies permanently lost
      description: >
        Lets three surviving copies accept writes again (docs/disaster-recovery.md). Send the request to every AZ
        whose storage daemon runs. It is refused with 409 if a named copy is alive, if a missing copy is not named,
        if a write quorum exists, or if fewer than three copies survive. It can be repeated.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                copies: {type: array, items: {type: integer}, description: The ids of all missing copies.}
                confirm: {type: boolean, description: "Unless true, the request is only checked and nothing changes."}
      responses:
        "200":
          description: The declaration is valid and, if it was confirmed, stored.
          content:
            application/json:
              schema:
                type: object
                required: [ok, stored, survivors, uncertain, membership_version, replacements]
                properties:
                  ok: {type: boolean}
                  stored: {type: boolean, description: This request stored the declaration in a copy of the AZ.}
                  survivors: {type: array, items: {type: integer}}
                  uncertain:
                    type: array
                    items: {type: integer}
                    description: Surviving copies whose log ends in a torn or corrupt batch.
                  membership_version: {type: integer}
                  replacements:
                    type: array
                    description: The directories of this AZ in which new copies are built.
                    items:
                      type: object
                      required: [path]
                      properties:
                        path: {type: string}
                        error: {type: string, description: Why the directory cannot be used yet.}
        default: {$ref: "#/components/responses/Refused"}

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: Not needed on the Unix socket.

  parameters:
    InstanceId:
      name: id
      in: path
      required: true
      schema: {type: string}

  requestBodies:
    Names:
      required: true
      description: Names and their new values. `null` takes one out; what is not named stays.
      content:
        application/json:
          schema:
            type: object
            additionalProperties:
              nullable: true
              oneOf:
                - type: string
                - type: number
                - type: boolean
          example: {long_query_time: 0.5, slow_query_log: "ON", sql_mode: null}

  responses:
    Changed:
      description: It is so, and stands in the YAML.
      content:
        application/json:
          schema:
            type: object
            required: [ok, changes, later]
            properties:
              ok: {type: boolean}
              changes:
                description: In words, what is so at once.
                type: array
                items: {type: string}
              later:
                description: In words, what waits for the start of a process.
                type: array
                items: {type: string}
              warnings:
                description: Present if a changed parameter has no effect in Sixfold or is overridden by SET PERSIST.
                type: array
                items: {type: string}
    Revoked:
      description: The revocation is durable and applies from the next request.
      content:
        application/json:
          schema:
            type: object
            required: [ok]
            properties:
              ok: {type: boolean}
    Refused:
      description: |
        Nothing was changed. 400: the request makes no sense, or a value cannot be. 401: no valid token. 403: the token's
        role is not enough. 404: there is no such thing. 409: it cannot be done now. 429: too many invalid tokens. 500:
        an internal error or a disk error. 503: a process does not answer, or a resource is exhausted.
      content:
        application/json:
          schema:
            type: object
            required: [ok, error]
            properties:
              ok: {type: boolean}
              error: {type: string, description: "What is wrong, and what to do."}

  schemas:
    DrainSeconds:
      type: integer
      minimum: 0
      maximum: 600
      default: 5
      description: What transactions, and clients that cannot go on elsewhere, get to end.
    Force:
      type: boolean
      default: false
      description: Proceed even if that breaks the write quorum or removes the last cluster endpoint.
    Texts:
      type: object
      additionalProperties: {type: string}
    Window:
      type: string
      description: "Weekly, in UTC, 30 minutes or more: ddd:hh:mm-ddd:hh:mm."
      example: sun:03:00-sun:04:00

    AutoScaling:
      type: object
      properties:
        min: {type: integer, minimum: 1, maximum: 15, default: 1, nullable: true, description: "Readers in all, those of the YAML included."}
        max: {type: integer, minimum: 1, maximum: 15}
        metric: {type: string, enum: [cpu, connections]}
        target: {type: integer, minimum: 1, description: "Of a reader, on average: percent of its processors, or connections."}
        scale_out_cooldown_s: {type: integer, minimum: 0, maximum: 86400, default: 300, nullable: true}
        scale_in_cooldown_s: {type: integer, minimum: 0, maximum: 86400, default: 300, nullable: true}
        class: {type: string, nullable: true, description: The size class of readers it makes.}

    Health:
      type: object
      required: [ok, state, writable, reasons, missing, warnings]
      properties:
        ok: {type: boolean, description: The state is `ok`.}
        state: {type: string, enum: [ok, degraded]}
        writable: {type: boolean, description: A commit would succeed now.}
        reasons:
          description: Why the cluster is degraded, most serious first.
          type: array
          items: {type: string}
        missing:
          description: The reasons that say that a process or an endpoint is not up.
          type: array
          items: {type: string}
        warnings:
          description: Advice from the storage daemons. It does not make the cluster degraded.
          type: array
          items: {type: string}

    Instance:
      type: object
      properties:
        id: {type: string, description: Only where it is added.}
        az: {type: string}
        tier: {type: integer, minimum: 0, maximum: 15, nullable: true, description: 0 is promoted first.}
        port: {type: integer, description: "Of a cluster on several hosts: for their proxies."}
        class:
          type: string
          nullable: true
          description: What it may use; from its next start. Without one the settings say it.
          enum: [db.t.small, db.t.medium, db.t.large, db.r.large, db.r.xlarge, db.r.2xlarge, db.r.4xlarge, db.r.8xlarge, db.r.16xlarge, null]
        parameters: {$ref: "#/components/schemas/Texts"}
        tags: {$ref: "#/components/schemas/Texts"}

    Endpoint:
      type: object
      properties:
        name: {type: string, description: Only where it is added.}
        type: {type: string, enum: [cluster, reader, custom, instance]}
        listen: {type: string, description: "`host:port` (port 0: any free one) or `unix:/path`."}
        members: {type: array, nullable: true, items: {type: string}, description: "Type custom: these instances."}
        exclude: {type: array, nullable: true, items: {type: string}, description: "Type custom: all but these."}
        role: {type: string, nullable: true, enum: [reader, any, null], description: "Type custom: only who is a reader now, or any of them (default)."}
        instance: {type: string, nullable: true, description: "Type instance: which one."}
        balancing: {type: string, nullable: true, enum: [least_connections, round_robin, weighted, null]}
        weights:
          type: object
          nullable: true
          additionalProperties: {type: integer, minimum: 0, maximum: 1000}
        max_lag_ms: {type: integer, minimum: 1, nullable: true, description: Readers that are further behind are left out.}
        handoff: {type: boolean, nullable: true, description: "false: relay even to instances of this host."}
        tags: {$ref: "#/components/schemas/Texts"}

    ParameterInForce:
      type: object
      required: [name, value, source, dynamic, pending, allowed, has_effect]
      properties:
        name: {type: string}
        value: {type: string, description: As SHOW GLOBAL VARIABLES prints it.}
        source:
          type: string
          description: "Where it comes from: the YAML's parameters, SET PERSIST (persisted), or SET GLOBAL (global)."
          enum: [default, cluster, instance, persisted, global]
        dynamic: {type: boolean, description: "false: a new value waits for the next start."}
        pending: {type: boolean, description: The YAML says something else; the next start will bring it.}
        allowed: {type: string, description: "In words, what it may be."}
        has_effect: {type: boolean, description: "false: the variable is accepted only for compatibility with MySQL."}

    Load:
      type: object
      required: [ok, instance, by, from, step_s, series]
      properties:
        ok: {type: boolean}
        instance: {type: string}
        by: {type: string}
        from: {type: integer, format: int64, description: "Seconds, UTC, since 1970."}
        step_s: {type: integer}
        series:
          type: array
          items:
            type: object
            required: [name, average, values]
            properties:
              name: {type: string}
              average: {type: number}
              values:
                type: array
                items: {type: number}

    OsMetrics:
      type: object
      description: Rates and shares count from the document before. What was not there then comes with the next one.
      properties:
        engine: {type: string}
        instanceID: {type: string, description: The host.}
        instanceResourceID: {type: string, description: The cluster.}
        timestamp: {type: string, format: date-time}
        version: {type: number}
        uptime: {type: string, example: "10 days, 1:53:04"}
        numVCPUs: {type: integer}
        cpuUtilization:
          type: object
          description: "Percent of all processors: guest, idle, irq, nice, steal, system, user, wait; total is all but idle."
          additionalProperties: {type: number}
        loadAverageMinute:
          type: object
          properties:
            one: {type: number}
            five: {type: number}
            fifteen: {type: number}
        memory:
          type: object
          description: |
            KiB: active, buffers, cached, dirty, free, hugePagesSize, inactive, mapped, pageTables, slab, total, writeback.
            Pages: hugePagesFree, hugePagesRsvd, hugePagesSurp, hugePagesTotal.
          additionalProperties: {type: integer}
        swap:
          type: object
          description: "KiB: cached, free, total; in and out since the document before."
          additionalProperties: {type: number}
        tasks:
          type: object
          description: "Threads: blocked, running, total; sleeping are all others."
          additionalProperties: {type: integer}
        diskIO:
          type: array
          items:
            type: object
            properties:
              device: {type: string}
              avgQueueLen: {type: number, description: Requests under way.}
              avgReqSz: {type: number, description: KiB.}
              await: {type: number, description: "Milliseconds a request took, waiting included."}
              readIOsPS: {type: number}
              readKb: {type: number}
              readKbPS: {type: number}
              rrqmPS: {type: number, description: "Reads that were merged with others, a second."}
              tps: {type: number, description: Requests a second.}
              util: {type: number, description: Percent of the time with a request under way.}
              writeIOsPS: {type: number}
              writeKb: {type: number}
              writeKbPS: {type: number}
              wrqmPS: {type: number}
        fileSys:
          type: array
          items:
            type: object
            properties:
              name: {type: string, description: "The AZ, or data_dir."}
              mountPoint: {type: string, description: As in the YAML.}
              total: {type: integer, description: KiB.}
              used: {type: integer, description: KiB.}
              usedPercent: {type: number}
              maxFiles: {type: integer}
              usedFiles: {type: integer}
              usedFilePercent: {type: number}
        network:
          type: array
          items:
            type: object
            properties:
              interface: {type: string}
              rx: {type: number, description: Bytes received a second.}
              tx: {type: number, description: Bytes sent a second.}
        processList:
          type: array
          items:
            type: object
            properties:
              name: {type: string, description: "sixfoldd, proxy, storage-<az> or an instance's id."}
              id: {type: integer}
              tgid: {type: integer}
              parentID: {type: integer}
              cpuUsedPc: {type: number, description: "Percent; 100: one processor."}
              memoryUsedPc: {type: number, description: Percent of the host's.}
              rss: {type: integer, description: "KiB in memory, what it shares included."}
              vss: {type: integer, description: KiB of addresses.}

    Status:
      type: object
      required: [cluster, health, pid, tags, endpoints, instances, copies, storage, volume, proxy, class_limits]
      properties:
        cluster: {type: string}
        health: {$ref: "#/components/schemas/Health"}
        pid: {type: integer, description: Of sixfoldd.}
        tags: {$ref: "#/components/schemas/Texts"}
        metrics: {type: string, description: "The address for Prometheus, where there is one."}
        console: {type: string, description: "The console's address, where there is one."}
        endpoints:
          type: array
          items:
            type: object
            required: [name, type, address, targets, tags]
            properties:
              name: {type: string}
              type: {type: string, enum: [cluster, reader, custom, instance]}
              role: {type: string, enum: [reader, any], description: Of type custom only.}
              members: {type: array, items: {type: string}, description: "Of type custom: it leads to these …"}
              exclude: {type: array, items: {type: string}, description: … or to all but these.}
              address: {type: string}
              targets:
                description: Instances that a new connection may go to now.
                type: array
                items: {type: string}
              tags: {$ref: "#/components/schemas/Texts"}
        instances:
          type: array
          items: {$ref: "#/components/schemas/InstanceStatus"}
        auto_scaling:
          description: Where there is any.
          allOf:
            - {$ref: "#/components/schemas/AutoScaling"}
            - {type: object, required: [average], properties: {average: {type: number, description: What a reader has now.}}}
        maintenance_window: {$ref: "#/components/schemas/Window"}
        copies:
          type: array
          items: {$ref: "#/components/schemas/CopyStatus"}
        storage:
          type: array
          items:
            allOf:
              - type: object
                required: [az]
                properties:
                  az: {type: string}
                  host: {type: string}
                  apply_lag_ms: {type: integer, description: The age of the oldest durable batch that the AZ has not applied.}
              - {$ref: "#/components/schemas/ProcessStatus"}
        volume:
          type: object
          required: [id, epoch, vdl, bytes, groups]
          properties:
            id: {type: string}
            epoch: {type: integer, format: int64}
            vdl: {type: integer, format: int64, description: The volume's durable LSN.}
            bytes: {type: integer, format: int64, description: Of one copy.}
            groups: {type: integer}
        proxy: {$ref: "#/components/schemas/ProcessStatus"}
        class_limits:
          type: object
          description: Does the kernel hold this host's instances to their size classes?
          required: [memory, cpu, reason]
          properties:
            memory: {type: boolean}
            cpu: {type: boolean}
            reason: {type: string, description: Why not both.}
        hosts:
          description: Of a cluster on several hosts.
          type: array
          items:
            type: object
            required: [name, address, state, self, decides]
            properties:
              name: {type: string}
              address: {type: string}
              state: {type: string, enum: [up, silent]}
              self: {type: boolean}
              decides: {type: boolean}

    ProcessStatus:
      type: object
      required: [pid, state, restarts]
      properties:
        pid: {type: integer}
        state: {type: string, enum: [up, down]}
        restarts: {type: integer}

    InstanceStatus:
      type: object
      required: [id, role, az, tier, pid, address, state, replica_lag_ms, sessions, epoch, restarts, class, pending_reboot, scaled,
                 tags, sessions_by_endpoint]
      properties:
        id: {type: string}
        role: {type: string, enum: [writer, reader]}
        az: {type: string}
        host: {type: string, description: Of a cluster on several hosts.}
        tier: {type: integer}
        pid: {type: integer}
        address: {type: string}
        state: {type: string, enum: [starting, ready, draining, fenced, hung, down, unknown]}
        replica_lag_ms: {type: number}
        sessions: {type: integer}
        epoch: {type: integer, format: int64}
        restarts: {type: integer}
        class: {type: string, description: As the YAML says; may be empty.}
        pending_reboot:
          description: Static parameters, `class`, `az` and `settings`, that its next start will change.
          type: array
          items: {type: string}
        scaled: {type: boolean, description: A reader that auto scaling made.}
        tags: {$ref: "#/components/schemas/Texts"}
        sessions_by_endpoint:
          type: object
          additionalProperties: {type: integer}

    CopyStatus:
      type: object
      required: [id, az, path, state, reason, durable_lsn, applied_lsn, corruptions_found, corruptions_repaired]
      properties:
        id: {type: integer}
        az: {type: string}
        path: {type: string}
        state: {type: string}
        reason: {type: string, description: "Of a copy that is not well: why."}
        durable_lsn: {type: integer, format: int64}
        applied_lsn: {type: integer, format: int64}
        corruptions_found: {type: integer}
        corruptions_repaired: {type: integer}
