openapi: 3.0.3
info:
  title: Sixfold
  version: "1"
  description: |
    The HTTP API that sixfoldd serves for a cluster. `sixfoldctl` and the web console use it.

    On the Unix socket `run/api.sock` in the `data_dir` of the file, any user who can open the socket has full access.
    At the `console` address, every request needs a token, which `sixfoldctl console` or `POST /v1/tokens` issues.
    `x-role` is the minimum role that an operation requires. A viewer can read status and metrics. An operator can also
    read logs, kill sessions, fail over, reboot instances, detach copies, create snapshots and verify the backup. An admin
    can do everything. `x-query-roles` lists the query parameters that require a higher role, and `x-command-roles` lists
    the commands that an operation forwards, each with its role.

    A request concerns the cluster that has the ID in the configuration file. For another cluster, add the query parameter
    `target_cluster=ID`. The status is 404 if that cluster does not exist, and 409 if the request needs it to be running.

    On several hosts, the query parameter `target_host=NAME` lets that host handle any request. Without it, the lists of
    operations, logs and the event history cover all hosts: each entry has a `host`, and the object `unreachable_hosts`, if present, has the
    reason for each host that did not answer.

    Configuration changes are idempotent: repeating a request is not an error.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
servers:
  - url: http://127.0.0.1:8306
    description: The `console` address in the example configuration files. Addresses other than loopback use HTTPS.
security:
  - token: []
tags:
  - name: monitoring
    description: Read the cluster's status, metrics and logs.
  - name: operations
    description: Manage failovers, reboots, sessions, tokens and copies.
  - name: backups
    description: Inspect and verify the continuous backup, and manage snapshots.
  - name: configuration
    description: |
      Change the configuration. Each change is stored and applied on all hosts. No request edits a file.
      If `api_writes_config` is false, all of them except `/v1/apply` fail with status 409.

paths:
  /v1/status:
    get:
      tags: [monitoring]
      operationId: showStatus
      summary: Show the endpoints, instances, copies and volume
      x-role: viewer
      responses:
        "200":
          description: The current status.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        default: {$ref: "#/components/responses/Error"}

  /v1/health:
    get:
      tags: [monitoring]
      operationId: showHealth
      summary: Show whether the cluster is degraded and whether it is writable
      x-role: viewer
      responses:
        "200":
          description: The state is `ok`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "503":
          description: The state is `degraded`. The cluster may still accept writes; see `writable`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        default: {$ref: "#/components/responses/Error"}

  /metrics:
    get:
      tags: [monitoring]
      operationId: showMetrics
      summary: Export metrics for Prometheus
      x-role: viewer
      responses:
        "200":
          description: The metrics in the Prometheus text format, version 0.0.4.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/load:
    get:
      tags: [monitoring]
      operationId: showLoad
      summary: Show the load of an instance in average active sessions
      x-role: viewer
      x-query-roles: {by=text: operator, text: operator}
      parameters:
        - name: instance
          in: query
          description: "The instance id. Default: the writer."
          schema: {type: string}
        - name: by
          in: query
          description: The dimension by which to group the load.
          schema: {type: string, enum: [wait, statement, user, host, database, text], default: wait}
        - name: seconds
          in: query
          description: Selects a period of this many seconds, with a value for each second, instead of `minutes`. The last hour is available.
          schema: {type: integer, minimum: 1, maximum: 3600}
        - name: text
          in: query
          description: >-
            Counts only the load of this statement text. Like `by=text`, which groups by the text with its literals, it requires
            `seconds` and the role operator.
          schema: {type: string}
        - name: minutes
          in: query
          description: The length of the period in minutes.
          schema: {type: integer, minimum: 1, maximum: 10080, default: 60}
        - name: to
          in: query
          description: "The end of the period as a Unix time. Default: now. The history covers seven days."
          schema: {type: integer, format: int64}
        - name: wait
          in: query
          description: Counts only the load of this wait event. The value is a series name from `by=wait`.
          schema: {type: string}
        - name: statement
          in: query
          description: Counts only the load of this statement. The value is a series name from `by=statement`.
          schema: {type: string}
        - name: user
          in: query
          description: Counts only the load of this user.
          schema: {type: string}
        - name: host
          in: query
          description: Counts only the load of this client host.
          schema: {type: string}
        - name: database
          in: query
          description: Counts only the load of this database.
          schema: {type: string}
        - name: step_minutes
          in: query
          description: "The number of minutes that each value covers. Default: `minutes` / 120, rounded down, and at least 1."
          schema: {type: integer, minimum: 1, maximum: 1440}
        - name: limit
          in: query
          description: The maximum number of series.
          schema: {type: integer, minimum: 1, maximum: 100, default: 10}
      responses:
        "200":
          description: The series, heaviest first, each with one value per step.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Load"}
        default: {$ref: "#/components/responses/Error"}

  /v1/usage:
    get:
      tags: [monitoring]
      operationId: showUsage
      summary: Report what each cluster has used in a period
      x-role: viewer
      parameters:
        - {name: cluster_id, in: query, schema: {type: string}, description: "Default: all clusters with usage in the period."}
        - {name: from, in: query, schema: {type: integer, format: int64}, description: "A Unix time. Default: the start of the month."}
        - {name: to, in: query, schema: {type: integer, format: int64}, description: "A Unix time, exclusive. Default and maximum: now."}
      responses:
        "200":
          description: The usage, including that of stopped, paused and deleted clusters.
          content:
            application/json:
              schema:
                type: object
                required: [ok, from, to, clusters]
                properties:
                  ok: {type: boolean}
                  from: {type: integer, format: int64}
                  to: {type: integer, format: int64}
                  clusters: {type: array, items: {$ref: "#/components/schemas/ClusterUsage"}}
        default: {$ref: "#/components/responses/Error"}

  /v1/history:
    get:
      tags: [monitoring]
      operationId: showHistory
      summary: Show the history of metrics
      description: A response has at most 100800 steps in all.
      x-role: viewer
      parameters:
        - {name: metrics, in: query, required: true, schema: {type: string}, description: "Names of metrics, separated by commas."}
        - {name: cluster_id, in: query, schema: {type: string}, description: "A run-time cluster, which may be deleted. Default: this cluster."}
        - {name: instance, in: query, schema: {type: string}, description: Only this instance.}
        - {name: role, in: query, schema: {type: string, enum: [writer, reader]}, description: Only the instances that had this role.}
        - {name: by, in: query, schema: {type: string, enum: [instance]}, description: Returns one series for each instance.}
        - {name: from, in: query, schema: {type: integer, format: int64}, description: "A Unix time, rounded down to a minute. Default: an hour before `to`."}
        - {name: to, in: query, schema: {type: integer, format: int64}, description: "A Unix time, exclusive. Default: the end of this minute."}
        - {name: step_s, in: query, schema: {type: integer, multipleOf: 60, default: 60}, description: Data older than 15 days needs whole hours.}
      responses:
        "200":
          description: The series that have data.
          content:
            application/json:
              schema:
                type: object
                required: [ok, cluster, from, to, step_s, series]
                properties:
                  ok: {type: boolean}
                  cluster: {type: string}
                  from: {type: integer, format: int64}
                  to: {type: integer, format: int64}
                  step_s: {type: integer}
                  series: {type: array, items: {$ref: "#/components/schemas/MetricSeries"}}
        default: {$ref: "#/components/responses/Error"}

  /v1/history/metrics:
    get:
      tags: [monitoring]
      operationId: listHistoryMetrics
      summary: List the metrics that have a history
      x-role: viewer
      responses:
        "200":
          description: One entry for each instance in each role, and one with an empty instance and role for each volume.
          content:
            application/json:
              schema:
                type: object
                required: [ok, sources]
                properties:
                  ok: {type: boolean}
                  sources:
                    type: array
                    items:
                      type: object
                      properties:
                        cluster: {type: string}
                        instance: {type: string}
                        role: {type: string}
                        last: {type: integer, format: int64, description: The last minute with data as a Unix time.}
                        metrics: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /v1/os-metrics:
    get:
      tags: [monitoring]
      operationId: showOsMetrics
      summary: Show this host's OS metrics in the format of Aurora's Enhanced Monitoring
      description: Samples are retained for one hour. Without `from` and `to`, only the newest sample is returned.
      x-role: viewer
      parameters:
        - name: from
          in: query
          description: The start of the period as a Unix time, inclusive.
          schema: {type: integer, format: int64}
        - name: to
          in: query
          description: The end of the period as a Unix time, inclusive.
          schema: {type: integer, format: int64}
      responses:
        "200":
          description: The samples, oldest first. The list is empty if OS metrics are disabled or no sample is available yet.
          content:
            application/json:
              schema:
                type: object
                required: [ok, interval_s, metrics]
                properties:
                  ok: {type: boolean}
                  clock_us: {type: integer, description: "The current time of the host, in microseconds since 1970."}
                  interval_s: {type: integer, description: "The sampling interval in seconds, or 0 if sampling is disabled."}
                  metrics:
                    type: array
                    items: {$ref: "#/components/schemas/OsMetrics"}
        default: {$ref: "#/components/responses/Error"}

  /v1/event_history:
    get:
      tags: [monitoring]
      operationId: showEventHistory
      summary: List the events of the last 14 days
      description: Covers all clusters of the deployment, including deleted ones, as this host has seen them.
      x-role: viewer
      parameters:
        - {name: cluster_id, in: query, description: Lists only the events of this cluster., schema: {type: string}}
        - {name: from_us, in: query, description: Omits the events before this Unix time in microseconds., schema: {type: integer, format: int64}}
      responses:
        "200":
          description: The events, oldest first.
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
                      properties:
                        time_us: {type: integer, format: int64}
                        cluster: {type: string, description: Empty for a parameter group.}
                        source_type: {type: string, enum: [db-cluster, db-instance, db-cluster-snapshot, db-parameter-group, db-cluster-parameter-group]}
                        source_id: {type: string}
                        category:
                          type: string
                          enum: [availability, backtrack, backup, configuration change, creation, deletion, failover, failure, maintenance,
                                 notification, restoration, scaling, serverless]
                        message: {type: string}
                        host_only: {type: boolean, description: True if the cluster's other hosts do not record the event.}
                  discarded:
                    type: array
                    description: >-
                      Events since `from_us` that are no longer retained, in the form of `events` but with empty messages. It
                      includes the latest one of each cluster, category and scope.
                    items: {type: object}
        default: {$ref: "#/components/responses/Error"}

  /v1/publishing:
    get:
      tags: [monitoring]
      operationId: showPublishing
      summary: Show the progress of exports to CloudWatch and of event subscriptions
      x-role: viewer
      responses:
        "200":
          description: The channels of this host.
          content:
            application/json:
              schema:
                type: object
                required: [ok, leader, has_leader, pid, channels]
                properties:
                  ok: {type: boolean}
                  leader: {type: boolean, description: True if this host publishes the metrics and the events that all hosts record.}
                  has_leader: {type: boolean, description: "False while this host knows of no leader, for example because it cannot reach etcd."}
                  pid: {type: integer, description: "The process ID of sixfold-publisher, or 0 if it is not running."}
                  channels:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string, description: "logs/<type>, os-metrics, metrics or events/<subscription>."}
                        destination: {type: string, description: "A log group, a namespace, a function, or the word webhook."}
                        state: {type: string, enum: [starting, idle, ok, failing, paused]}
                        backlog: {type: integer, format: int64}
                        backlog_unit: {type: string, enum: [bytes, samples, minutes, events]}
                        published: {type: integer, format: int64, description: The number of records that the destination has accepted.}
                        last_success_us: {type: integer, format: int64, description: "The time at which it last accepted any, or 0."}
                        last_error: {type: string, description: It remains after the channel has recovered.}
                        last_error_us: {type: integer, format: int64}
                        gaps: {type: integer, format: int64, description: How often data could no longer be published.}
                        last_gap: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/events:
    get:
      tags: [monitoring]
      operationId: showEvents
      summary: List the latest lines of sixfoldd's log
      x-role: viewer
      responses:
        "200":
          description: The events, oldest first.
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
                        at_ms: {type: integer, format: int64, description: Unix time in milliseconds.}
                        level: {type: string, enum: [debug, info, warning, error]}
                        text: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/instance_classes:
    get:
      tags: [configuration]
      operationId: listInstanceClasses
      summary: List the provisioned instance classes
      x-role: viewer
      responses:
        "200":
          description: The classes and their limits.
          content:
            application/json:
              schema:
                type: object
                required: [ok, classes]
                properties:
                  ok: {type: boolean}
                  classes:
                    type: array
                    items:
                      type: object
                      required: [name, workers, memory_bytes, max_connections]
                      properties:
                        name: {type: string}
                        workers: {type: integer}
                        memory_bytes: {type: integer, format: int64}
                        max_connections: {type: integer}
        default: {$ref: "#/components/responses/Error"}

  /v1/ca_certificate:
    get:
      tags: [monitoring]
      operationId: showCaCertificate
      summary: Get the certificate with which clients verify the instances
      x-role: viewer
      responses:
        "200":
          description: The certificate of the certificate authority.
          content:
            application/json:
              schema:
                type: object
                required: [ok, certificate]
                properties:
                  ok: {type: boolean}
                  certificate: {type: string, description: The certificate in PEM format.}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: renewCaCertificate
      summary: Renew the client CA of all clusters for ten years
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                new_key: {type: boolean, description: "If true, the key is replaced too, and the former certificate stops working."}
      responses:
        "200":
          description: The CA is stored. The hosts issue new server certificates within seconds.
          content:
            application/json:
              schema:
                type: object
                required: [ok, certificate]
                properties:
                  ok: {type: boolean}
                  certificate: {type: string, description: The new certificate in PEM format.}
        default: {$ref: "#/components/responses/Error"}

  /v1/logs:
    get:
      tags: [monitoring]
      operationId: listLogs
      summary: List the log files of all hosts
      x-role: operator
      responses:
        "200":
          description: The list is sorted by name.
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
                        written: {type: integer, format: int64, description: The Unix time of the last write.}
        default: {$ref: "#/components/responses/Error"}

  /v1/logs/{name}:
    parameters:
      - name: name
        in: path
        required: true
        schema: {type: string}
    get:
      tags: [monitoring]
      operationId: readLog
      summary: Read a part of a log file
      description: To read the whole file, start with `from=0` and advance it by the size of each response until one is empty.
      x-role: operator
      parameters:
        - name: from
          in: query
          description: The offset of the first byte. If it is omitted, the end of the file is returned.
          schema: {type: integer, format: int64, minimum: 0}
        - name: bytes
          in: query
          description: The maximum number of bytes to return.
          schema: {type: integer, minimum: 1, maximum: 1048576, default: 1048576}
      responses:
        "200":
          description: The requested part of the file.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/openapi:
    get:
      tags: [monitoring]
      operationId: showOpenApi
      summary: Get this API description
      x-role: viewer
      responses:
        "200":
          description: The OpenAPI 3.0 document.
          content:
            application/yaml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/sessions:
    get:
      tags: [monitoring]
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
                        lock_wait:
                          type: object
                          nullable: true
                          description: Null unless the session is waiting for a lock.
                          required: [session, lock, time_s, blocked_by]
                          properties:
                            session: {type: integer, format: int64}
                            lock: {type: string, enum: [row, metadata, user]}
                            time_s: {type: integer, description: Seconds since the wait began.}
                            blocked_by:
                              type: array
                              items: {type: integer, format: int64}
                              description: |
                                Up to 16 sessions of this instance that hold a conflicting lock, or else the session that
                                is ahead in the queue. It is empty if the blocker is unknown.
                        statement: {type: string, description: "The first 1 KiB, with passwords masked; empty if idle."}
        default: {$ref: "#/components/responses/Error"}

  /v1/tables:
    get:
      tags: [monitoring]
      operationId: listTables
      summary: List the largest tables
      description: The rows and bytes are estimates, and the bytes are those of one copy. The request fails while the cluster is paused.
      x-role: viewer
      parameters:
        - name: limit
          in: query
          description: The number of tables to list.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 20}
      responses:
        "200":
          description: The tables, in descending order of size.
          content:
            application/json:
              schema:
                type: object
                required: [ok, tables, table_count]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
                  table_count: {type: integer, description: Includes the tables beyond the limit.}
                  tables:
                    type: array
                    items:
                      type: object
                      required: [database, table, rows, data_bytes, index_bytes]
                      properties:
                        database: {type: string}
                        table: {type: string}
                        rows: {type: integer, format: int64}
                        data_bytes: {type: integer, format: int64}
                        index_bytes: {type: integer, format: int64}
        default: {$ref: "#/components/responses/Error"}

  /v1/query:
    post:
      tags: [operations]
      operationId: runQuery
      summary: Run one SQL statement as a MySQL account
      description: |
        Runs the statement on the writer in a new session with autocommit, and resumes a paused cluster. The token gives
        no SQL privileges. A statement that times out or loses its connection may have taken effect.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user, sql]
              additionalProperties: false
              properties:
                user: {type: string}
                password: {type: string, format: password}
                database: {type: string}
                sql: {type: string}
                read_only: {type: boolean, default: false, description: Makes the transactions of the session read-only.}
                timeout_s: {type: integer, minimum: 1, maximum: 45, default: 45}
      responses:
        "200":
          description: The first result set of the statement. `columns` is empty if it has none.
          content:
            application/json:
              schema:
                type: object
                required: [ok, columns, rows, truncated, matched_rows, elapsed_ms, warnings]
                properties:
                  ok: {type: boolean}
                  columns:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        type: {type: string}
                  rows:
                    type: array
                    description: The values as text. A binary value is in hexadecimal, after `0x`.
                    items: {type: array, items: {type: string, nullable: true}}
                  truncated:
                    type: boolean
                    description: True if the session was ended after 1,000 rows or 1 MiB. The statement may not have finished.
                  matched_rows: {type: integer, format: int64, description: The rows that a data change has matched.}
                  elapsed_ms: {type: number}
                  warnings: {type: array, items: {type: string}, maxItems: 20}
        "400":
          description: The request is invalid, or the login or the statement failed.
          content:
            application/json:
              schema:
                type: object
                required: [ok, error]
                properties:
                  ok: {type: boolean}
                  error: {type: string}
                  detail: {type: string, description: The message of the database. It is not logged.}
        default: {$ref: "#/components/responses/Error"}

  /v1/sessions/{session}/kill:
    parameters:
      - name: session
        in: path
        required: true
        schema: {type: integer, format: int64}
    post:
      tags: [operations]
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
        default: {$ref: "#/components/responses/Error"}

  /v1/master_password:
    put:
      tags: [operations]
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
                required: [ok]
                properties:
                  ok: {type: boolean}
                  pending:
                    type: boolean
                    description: |
                      Replaces the other members if the cluster has no instances or an earlier password is pending. If true,
                      the password takes effect when the cluster has a writer.
                  instance: {type: string}
                  account: {type: string}
                  notes:
                    description: The changes other than the password.
                    type: array
                    items: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/keys:
    get:
      tags: [operations]
      operationId: listAccessKeys
      summary: List the access keys
      description: Only the first cluster in the configuration file serves the requests for keys and secrets.
      x-role: admin
      responses:
        "200":
          description: The keys of the configuration file, and then the created ones.
          content:
            application/json:
              schema:
                type: object
                required: [ok, keys]
                properties:
                  ok: {type: boolean}
                  keys: {type: array, items: {$ref: "#/components/schemas/AccessKey"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: createAccessKey
      summary: Create an access key
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                role: {type: string, enum: [viewer, operator, admin], default: viewer}
                db_users: {type: array, items: {type: string}, description: The database users that the key can log in as.}
      responses:
        "200": {$ref: "#/components/responses/AccessKey"}
        default: {$ref: "#/components/responses/Error"}

  /v1/keys/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The ID of an access key., schema: {type: string}}
    get:
      tags: [operations]
      operationId: getAccessKey
      summary: Describe an access key
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/AccessKey"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: revokeAccessKey
      summary: Revoke an access key
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Revoked"}
        default: {$ref: "#/components/responses/Error"}

  /v1/secrets:
    get:
      tags: [operations]
      operationId: listSecrets
      summary: List the secrets, without their values
      x-role: viewer
      parameters:
        - {name: name, in: query, description: Return only the secret with this name., schema: {type: string}}
      responses:
        "200":
          description: The secrets in the order of their names.
          content:
            application/json:
              schema:
                type: object
                required: [ok, secrets]
                properties:
                  ok: {type: boolean}
                  secrets: {type: array, items: {$ref: "#/components/schemas/Secret"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: createSecret
      summary: Create a secret
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                managed_by: {type: string, description: "`rds` for the password of a master user that the RDS API manages."}
                description: {type: string}
                tags: {type: object, additionalProperties: {type: string}}
                secret_string: {type: string}
                secret_binary: {type: string, format: byte}
                version_id: {type: string, description: "Default: a random UUID."}
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /v1/secrets/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a secret., schema: {type: string}}
    get:
      tags: [operations]
      operationId: getSecret
      summary: Describe a secret, without its values
      x-role: viewer
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [operations]
      operationId: modifySecret
      summary: Add a version to a secret, or change its description, tags or stages
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                description: {type: string}
                tags: {type: object, description: The tags to set. A null value removes a tag.}
                secret_string: {type: string}
                secret_binary: {type: string, format: byte}
                version_id: {type: string, description: "The ID of the new version. Default: a random UUID."}
                stages: {type: array, items: {type: string}, description: "The stages of the new version. Default: AWSCURRENT."}
                move_stage:
                  type: object
                  required: [stage]
                  properties:
                    stage: {type: string}
                    from: {type: string, description: The version that has the stage now.}
                    to: {type: string, description: "The version that gets the stage. Default: none."}
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: deleteSecret
      summary: Schedule the deletion of a secret
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                recovery_days: {type: integer, default: 30, description: "7 to 30, or 0 to delete the secret at once."}
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /v1/secrets/{id}/values:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a secret., schema: {type: string}}
    get:
      tags: [operations]
      operationId: getSecretValues
      summary: Read a secret with its values
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /v1/secrets/{id}/restore:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a secret., schema: {type: string}}
    post:
      tags: [operations]
      operationId: restoreSecret
      summary: Cancel the deletion of a secret
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /v1/tokens/{id}:
    parameters:
      - name: id
        in: path
        required: true
        schema: {type: string}
    delete:
      tags: [operations]
      operationId: revokeToken
      summary: Revoke one token
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Revoked"}
        default: {$ref: "#/components/responses/Error"}

  /v1/tokens:
    get:
      tags: [monitoring]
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
                        until: {type: integer, format: int64, description: The Unix time at which the token expires.}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: revokeAllTokens
      summary: Revoke all tokens, including the one used for this request
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Revoked"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: issueToken
      summary: Issue a token for this API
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
                  until: {type: integer, format: int64, description: The Unix time at which the token expires.}
        default: {$ref: "#/components/responses/Error"}

  /v1/encryption:
    get:
      tags: [operations]
      operationId: getEncryption
      summary: Show the encryption at rest on this host
      x-role: viewer
      responses:
        "200":
          description: The keys that protect the cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EncryptionResult"}
        default: {$ref: "#/components/responses/Error"}

  /v1/encryption/rotate:
    post:
      tags: [operations]
      operationId: rotateMasterKey
      summary: Wrap the data keys of this host and of the backup with the current master key
      description: Fails with status 409 if the cluster is not encrypted. After an error, keep the previous master key.
      x-role: admin
      responses:
        "200":
          description: The rotation is complete.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EncryptionResult"}
        default: {$ref: "#/components/responses/Error"}

  /v1/pause:
    post:
      tags: [operations]
      operationId: pauseCluster
      summary: Pause an idle serverless cluster now
      description: Fails with status 409 if the cluster does not have `min_acu` 0, or is still in use after five seconds.
      x-role: operator
      responses:
        "200":
          description: The cluster is paused.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PauseResult"}
        default: {$ref: "#/components/responses/Error"}

  /v1/resume:
    post:
      tags: [operations]
      operationId: resumeCluster
      summary: Resume a paused cluster, or restart the idle time of a running one
      x-role: operator
      responses:
        "200":
          description: The cluster is running.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PauseResult"}
        default: {$ref: "#/components/responses/Error"}

  /v1/failover:
    post:
      tags: [operations]
      operationId: failOver
      summary: Promote a reader to be the writer
      x-role: operator
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: string, description: "The id of the instance to promote. Default: the best reader."}
                drain_timeout_s: {$ref: "#/components/schemas/DrainTimeoutSeconds"}
      responses:
        "200":
          description: The new writer accepts writes.
          content:
            application/json:
              schema:
                type: object
                required: [ok, writer, epoch]
                properties:
                  ok: {type: boolean}
                  writer: {type: string}
                  epoch: {type: integer, format: int64}
        default: {$ref: "#/components/responses/Error"}

  /v1/backtracks:
    get:
      tags: [monitoring]
      operationId: listBacktracks
      summary: Show the backtrack window, the backtrack in progress and the last 100 backtracks
      x-role: viewer
      parameters:
        - name: to
          in: query
          description: A timestamp. The request fails if a backtrack to that time would be refused.
          schema: {type: string}
      responses:
        "200":
          description: The writer's answer.
          content:
            application/json:
              schema:
                type: object
                required: [ok, backtrack]
                properties:
                  ok: {type: boolean}
                  backtrack: {$ref: "#/components/schemas/BacktrackStatus"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: startBacktrack
      summary: Rewind the cluster in place
      description: >
        All clients are disconnected. The result of the operation is a `Backtrack`. The request fails with status 400 if
        the time is not in the window, and with status 409 if there is no window or another backtrack is in progress.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: "A timestamp such as `2026-03-01T14:30:00Z`."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/backup:
    get:
      tags: [backups]
      operationId: showBackup
      summary: Show the state of the continuous backup and the restorable times
      x-role: viewer
      responses:
        "200":
          description: The current status.
          content:
            application/json:
              schema:
                type: object
                required: [ok, backup]
                properties:
                  ok: {type: boolean}
                  backup: {$ref: "#/components/schemas/Backup"}
        default: {$ref: "#/components/responses/Error"}

  /v1/backup/contents:
    get:
      tags: [backups]
      operationId: listBackups
      summary: List the restorable periods and snapshots of all clusters in a backup location
      x-role: viewer
      x-query-roles: {from: admin}
      parameters:
        - {$ref: "#/components/parameters/BackupLocation"}
      responses:
        "200":
          description: The contents of the location.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BackupListing"}
        default: {$ref: "#/components/responses/Error"}

  /v1/backup/configuration:
    get:
      tags: [backups]
      operationId: getBackupConfiguration
      summary: Show the configuration that a backup or a snapshot holds
      x-role: admin
      parameters:
        - {$ref: "#/components/parameters/BackupLocation"}
        - {name: source, in: query, schema: {type: string}, description: The ID of a cluster or a volume in the location.}
        - {name: snapshot, in: query, schema: {type: string}, description: The name of a snapshot. The default is the continuous backup.}
      responses:
        "200":
          description: The configuration, without secrets and host settings.
          content:
            application/json:
              schema:
                type: object
                required: [ok, configuration]
                properties:
                  ok: {type: boolean}
                  configuration: {type: object, required: [yaml], properties: {yaml: {type: string}}}
        default: {$ref: "#/components/responses/Error"}

  /v1/backup/verify:
    post:
      tags: [backups]
      operationId: verifyBackup
      summary: Restore the backup into scratch space and compare it with the volume
      description: The result of the operation has the keys `lsn`, `bytes` and `ranges`, which describe what was compared.
      x-role: operator
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/backup/claim:
    post:
      tags: [backups]
      operationId: claimBackup
      summary: Let this host continue the backup after the cluster's files were moved
      description: The operation fails while another cluster is writing the backup. Its result has the key `url`.
      x-role: admin
      parameters:
        - {$ref: "#/components/parameters/BackupLocation"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/snapshots:
    get:
      tags: [backups]
      operationId: listSnapshots
      summary: List the snapshots in a backup location
      x-role: viewer
      x-query-roles: {from: admin}
      parameters:
        - {$ref: "#/components/parameters/BackupLocation"}
      responses:
        "200":
          description: The listing, without `volumes`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BackupListing"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [backups]
      operationId: createSnapshot
      summary: Take a snapshot of the cluster
      description: The result of the operation is a `Snapshot`. The operation fails if the name is in use.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {$ref: "#/components/schemas/SnapshotName"}
                tags: {$ref: "#/components/schemas/StringMap"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/snapshots/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/SnapshotName"}}
    get:
      tags: [backups]
      operationId: showSnapshot
      summary: Describe a snapshot of any cluster in the backup location
      x-role: viewer
      responses:
        "200": {$ref: "#/components/responses/Snapshot"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [backups]
      operationId: deleteSnapshot
      summary: Delete a snapshot
      x-role: admin
      parameters:
        - {$ref: "#/components/parameters/BackupLocation"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/snapshots/{name}/tags:
    parameters:
      - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/SnapshotName"}}
    put:
      tags: [backups]
      operationId: tagSnapshot
      summary: Set or remove tags of a snapshot
      x-role: admin
      requestBody:
        required: true
        description: Names and their new values. `null` removes a tag.
        content:
          application/json:
            schema: {type: object, additionalProperties: {type: string, nullable: true}}
      responses:
        "200": {$ref: "#/components/responses/Snapshot"}
        default: {$ref: "#/components/responses/Error"}

  /v1/snapshots/{name}/copy:
    parameters:
      - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/SnapshotName"}}
    post:
      tags: [backups]
      operationId: copySnapshot
      summary: Copy a snapshot within a backup location or to another one
      description: The result of the operation is the new `Snapshot`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [new_name]
              properties:
                new_name: {$ref: "#/components/schemas/SnapshotName"}
                tags: {$ref: "#/components/schemas/StringMap"}
                from: {type: string, description: "The location of the snapshot (default: `backup.url`)."}
                to: {type: string, description: "The location of the copy (default: `backup.url`)."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/snapshots/{name}/export:
    parameters:
      - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/SnapshotName"}}
    post:
      tags: [backups]
      operationId: exportSnapshot
      summary: Write the tables of a snapshot to S3 as CSV files with a manifest
      description: >-
        Starts an operation of the kind `export-snapshot`. Its result has the snapshot's `name`, `cluster` and `time_us`, the URL
        of the `manifest`, and the numbers of `tables`, `rows`, `files` and `bytes`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: "The destination, an empty `s3://bucket/prefix`."}
                from: {type: string, description: "The location of the snapshot (default: `backup.url`)."}
                only: {type: array, items: {type: string}, description: "Each item is `database` or `database.table` (default: all)."}
                compression: {type: string, enum: [none, gzip, zstd], default: none}
                "null": {type: string, description: "The text for NULL, of letters and backslashes (default: empty)."}
                file_mib: {type: integer, minimum: 1, maximum: 1024, default: 64, description: The size at which a new file starts.}
                annotations: {$ref: "#/components/schemas/StringMap"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters:
    get:
      tags: [monitoring]
      operationId: listClusters
      summary: List this cluster and its run-time clusters
      x-role: viewer
      responses:
        "200":
          description: The clusters.
          content:
            application/json:
              schema:
                type: object
                required: [ok, clusters]
                properties:
                  ok: {type: boolean}
                  clusters: {type: array, items: {$ref: "#/components/schemas/Cluster"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: createCluster
      summary: Create an empty run-time cluster
      description: The cluster is listed when the request returns. The result of the operation has the member `cluster`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, description: The ID of the new cluster.}
                source: {type: string, description: "The cluster whose configuration is inherited. Default: this one."}
                deletion_protection: {type: boolean, description: "Default: `deletion_protection` in the configuration file."}
                inherit: {$ref: "#/components/schemas/Inherit"}
                config: {$ref: "#/components/schemas/ClusterPatch"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    get:
      tags: [monitoring]
      operationId: showCluster
      summary: Describe this cluster or one of its run-time clusters, in any state
      x-role: viewer
      responses:
        "200":
          description: The cluster.
          content:
            application/json:
              schema:
                type: object
                required: [ok, cluster]
                properties:
                  ok: {type: boolean}
                  cluster: {$ref: "#/components/schemas/Cluster"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [operations]
      operationId: modifyCluster
      summary: Change the configuration of a running or stopped cluster
      description: |
        All changes are validated before any takes effect. On several hosts, `config` changes the file of this host only.
        `deletion_protection` applies only to a run-time cluster.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              minProperties: 1
              properties:
                deletion_protection: {type: boolean}
                config: {$ref: "#/components/schemas/ClusterPatch"}
                dry_run: {type: boolean, description: "The change is checked and described, but not made."}
      responses:
        "200":
          description: The modified cluster.
          content:
            application/json:
              schema:
                type: object
                required: [ok, cluster]
                properties:
                  ok: {type: boolean}
                  cluster: {$ref: "#/components/schemas/Cluster"}
                  changes: {type: array, items: {type: string}}
                  pending: {type: array, items: {type: string}}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: deleteCluster
      summary: Delete a cluster, its data and its continuous backup
      description: |
        Exactly one of the two parameters is required. They may also be members of the body. The result of the operation
        has `pending_hosts`, and may have `final_snapshot` and `warning`.
      x-role: admin
      parameters:
        - {name: final_snapshot, in: query, description: The name of the snapshot to take first., schema: {type: string}}
        - {name: skip_final_snapshot, in: query, description: Takes no snapshot., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}/stop:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: stopCluster
      summary: Stop a cluster and keep its data
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}/start:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: startCluster
      summary: Start a stopped cluster
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}/rename:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: renameCluster
      summary: Change the ID of a cluster
      description: The cluster has its new ID when the response arrives. The operation waits until it has restarted.
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                new_id: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}/adopt:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: adoptCluster
      summary: Start the intact copies of a cluster that the store has lost
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                confirm: {type: boolean, default: false, description: "The original is gone, so the backup and the side effects may resume."}
                without_quorum: {type: boolean, default: false, description: Starts fewer than four copies.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clusters/{id}/swap_endpoints:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: swapEndpoints
      summary: Exchange the addresses of two clusters, without closing their connections
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                with: {type: string, description: The ID of the other cluster.}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/blue_green:
    get:
      tags: [operations]
      operationId: listBlueGreenDeployments
      summary: List the blue/green deployments
      x-role: viewer
      responses:
        "200":
          description: The deployments.
          content:
            application/json:
              schema:
                type: object
                properties:
                  deployments: {type: array, items: {$ref: "#/components/schemas/BlueGreenDeployment"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: createBlueGreenDeployment
      summary: Create a green cluster that follows a cluster
      description: The result of the operation has the member `deployment`. A creation that fails leaves nothing behind.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                source: {type: string, description: "The blue cluster. Default: the cluster of the configuration file."}
                green_id: {type: string, description: "Default: the ID of the blue cluster with a random suffix."}
                config:
                  type: object
                  additionalProperties: true
                  description: The differences of the green cluster, as for a clone. `instances` maps the IDs of the inherited instances to their changes.
                tags: {type: object, additionalProperties: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/blue_green/{name}:
    parameters:
      - {name: name, in: path, required: true, description: The name or the ID of a blue/green deployment., schema: {type: string}}
    get:
      tags: [operations]
      operationId: getBlueGreenDeployment
      summary: Describe a blue/green deployment and compare the schemas of its clusters
      x-role: viewer
      responses:
        "200":
          description: The deployment.
          content:
            application/json:
              schema:
                type: object
                properties:
                  deployment: {$ref: "#/components/schemas/BlueGreenDeployment"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: deleteBlueGreenDeployment
      summary: End the replication and make both clusters writable
      x-role: admin
      parameters:
        - {name: delete_green, in: query, description: "Also delete the green cluster, which must not be production. It may be in the body instead.", schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/blue_green/{name}/switchover:
    parameters:
      - {name: name, in: path, required: true, description: The name or the ID of a blue/green deployment., schema: {type: string}}
    post:
      tags: [operations]
      operationId: switchOverBlueGreenDeployment
      summary: Make the green cluster production without losing a commit
      description: The result of the operation has the member `deployment`.
      x-role: admin
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BlueGreenSwitchover"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/blue_green/{name}/switch_back:
    parameters:
      - {name: name, in: path, required: true, description: The name or the ID of a blue/green deployment., schema: {type: string}}
    post:
      tags: [operations]
      operationId: switchBackBlueGreenDeployment
      summary: Make the blue cluster production again without losing a commit
      description: The result of the operation has the member `deployment`.
      x-role: admin
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BlueGreenSwitchover"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters:
    get:
      tags: [monitoring]
      operationId: listGlobalClusters
      summary: List the global clusters and the other regions
      description: Every region lists all global clusters.
      x-role: viewer
      responses:
        "200":
          description: The global clusters.
          content:
            application/json:
              schema:
                type: object
                required: [ok, region, regions, global_clusters]
                properties:
                  ok: {type: boolean}
                  region: {type: string, description: The name of this region.}
                  regions:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        reachable: {type: boolean}
                        round_trip_ms: {type: number}
                        problem: {type: string}
                  global_clusters: {type: array, items: {$ref: "#/components/schemas/GlobalCluster"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: createGlobalCluster
      summary: Create a global cluster
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string}
                source: {type: string, description: "The cluster of this region that becomes the primary. Default: none."}
                deletion_protection: {type: boolean}
                listen: {type: string, description: "The host:port of the global writer endpoint in this region."}
                tags: {$ref: "#/components/schemas/StringMap"}
                annotations: {$ref: "#/components/schemas/StringMap"}
      responses:
        "200": {$ref: "#/components/responses/GlobalCluster"}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a global cluster., schema: {type: string}}
    get:
      tags: [monitoring]
      operationId: showGlobalCluster
      summary: Describe a global cluster
      x-role: viewer
      responses:
        "200": {$ref: "#/components/responses/GlobalCluster"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [operations]
      operationId: modifyGlobalCluster
      summary: Change the settings of a global cluster
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                id: {type: string, description: The new ID.}
                deletion_protection: {type: boolean}
                listen: {type: string, description: "The host:port of the global writer endpoint in this region."}
                tags: {$ref: "#/components/schemas/StringMap"}
                annotations: {$ref: "#/components/schemas/StringMap"}
      responses:
        "200": {$ref: "#/components/responses/GlobalCluster"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [operations]
      operationId: deleteGlobalCluster
      summary: Delete a global cluster that has no members
      x-role: admin
      responses:
        "200":
          description: The global cluster has been deleted.
          content:
            application/json:
              schema: {type: object, properties: {ok: {type: boolean}}}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters/{id}/members:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a global cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: addGlobalMember
      summary: Add a cluster of this region
      description: >-
        The first member becomes the primary, and any other a secondary. The result of the operation has the members
        `global_cluster` and `warnings`, which lists the instances and endpoints that were not ready 10 seconds after the copy.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, description: The ID of the cluster.}
                existing: {type: boolean, description: "If true, the cluster exists. Otherwise it is created as by `POST /v1/clusters`."}
                replace_data: {type: boolean, description: Confirms that an existing cluster loses its data as a secondary.}
                annotations: {$ref: "#/components/schemas/StringMap"}
                source: {type: string, description: "The cluster whose configuration is inherited. Default: this one."}
                deletion_protection: {type: boolean}
                inherit: {$ref: "#/components/schemas/Inherit"}
                config: {$ref: "#/components/schemas/ClusterPatch"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters/{id}/detach:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a global cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: detachGlobalMember
      summary: Make a member a standalone, writable cluster
      description: The primary must be the last member. The result of the operation has the members `global_cluster` and `warnings`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cluster]
              properties:
                cluster: {type: string, description: The ID of a member.}
                region: {type: string, description: Its region. It is needed only if several members have that ID.}
                force: {type: boolean, description: Removes the member without waiting for its region.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters/{id}/switchover:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a global cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: switchoverGlobalCluster
      summary: Make a secondary the primary without losing a commit
      description: The result of the operation has the member `global_cluster`.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cluster]
              properties:
                cluster: {type: string, description: The ID of a member.}
                region: {type: string, description: Its region. It is needed only if several members have that ID.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/global_clusters/{id}/failover:
    parameters:
      - {name: id, in: path, required: true, description: The ID of a global cluster., schema: {type: string}}
    post:
      tags: [operations]
      operationId: failoverGlobalCluster
      summary: Make a secondary the primary, losing the commits that it has not received
      description: Without `cluster`, the reachable secondary with the most commits is chosen. The result of the operation has the member `global_cluster`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                cluster: {type: string, description: The ID of a member.}
                region: {type: string, description: Its region. It is needed only if several members have that ID.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/restore:
    post:
      tags: [operations]
      operationId: restoreCluster
      summary: Create a run-time cluster from a backup
      description: |
        Exactly one of `snapshot`, `time` and `latest` is required. A time that is not restorable, an ID that is in use and
        a lack of disk space are refused before an operation starts. The result of the operation has the member `cluster`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, description: The ID of the new cluster.}
                source: {type: string, description: "The cluster whose configuration is inherited. Default: this one."}
                deletion_protection: {type: boolean, description: "Default: `deletion_protection` in the configuration file."}
                inherit: {$ref: "#/components/schemas/Inherit"}
                config: {$ref: "#/components/schemas/ClusterPatch"}
                snapshot: {type: string}
                time: {type: string, description: "Such as `2026-03-01T14:30:00Z`. A time without a zone is in UTC."}
                latest: {type: boolean}
                url: {type: string, description: "The backup location. Default: that of `source`."}
                backup_source: {type: string, description: "A cluster ID or volume ID in the location. Default: `source`."}
                first_nodes_only: {type: boolean, description: Do not inherit the additional storage nodes of `source`.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/restore_table:
    post:
      tags: [operations]
      operationId: restoreTable
      summary: Bring back a table or a database of a running cluster
      description: |
        Exactly one of `snapshot` and `time` is required. Nothing is replaced. A wrong password and a new name that is in use
        are refused before an operation starts. The result of the operation has the numbers `tables` and `rows`, the list
        `warnings`, and `from`, which is `window` for the backtrack window or `backup`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                cluster: {type: string, description: "This cluster or one of its run-time clusters. Default: this one."}
                name: {type: string, description: "`DATABASE.TABLE` or `DATABASE`. Each part may be in backticks."}
                new_name: {type: string, description: "A name of the same form. Default: `name`."}
                snapshot: {type: string}
                time: {type: string, description: "Such as `2026-03-01T14:30:00Z` or `10 minutes ago`."}
                master_password: {type: string, description: "The current password of the master user. Default: the configured one."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/clones:
    post:
      tags: [operations]
      operationId: cloneCluster
      summary: Create a run-time cluster that shares the files of a running cluster
      description: |
        The clone has every commit that the source acknowledged before the request. An ID that is in use, a backtrack in
        progress and a lack of disk space are refused before an operation starts. The result of the operation has the
        member `cluster`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, description: The ID of the new cluster.}
                source: {type: string, description: "The cluster to clone. Default: this one."}
                deletion_protection: {type: boolean, description: "Default: `deletion_protection` in the configuration file."}
                inherit: {$ref: "#/components/schemas/Inherit"}
                config: {$ref: "#/components/schemas/ClusterPatch"}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/upgrade:
    get:
      tags: [monitoring]
      operationId: getUpgrade
      summary: Show the upgrade of this host's processes
      x-role: viewer
      responses:
        "200": {$ref: "#/components/responses/Upgrade"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [operations]
      operationId: startUpgrade
      summary: Start to replace this host's processes with the installed programs
      description: |
        Returns at once, and does nothing if an upgrade is running or no process is outdated. Fails if the installed
        programs are incomplete or do not support the feature level. The API is unavailable for a moment while `sixfoldd`
        replaces itself.
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                all: {type: boolean, default: false, description: Upgrade all clusters of this host. A run-time cluster refuses it.}
      responses:
        "200": {$ref: "#/components/responses/Upgrade"}
        default: {$ref: "#/components/responses/Error"}
  /v1/disks:
    get:
      tags: [monitoring]
      operationId: listDisks
      summary: List the mounts of all AZs
      x-role: viewer
      responses:
        "200":
          description: The mounts, by AZ.
          content:
            application/json:
              schema:
                type: object
                required: [ok, disks]
                properties:
                  ok: {type: boolean}
                  disks:
                    type: array
                    items:
                      type: object
                      properties:
                        az: {type: string}
                        path: {type: string}
                        state: {type: string, enum: [ok, empty, missing, draining, drained, down]}
                        reason: {type: string, description: "Explains a problem, or is empty."}
                        holds_log: {type: boolean}
                        copies: {type: array, items: {type: integer}, description: "The positions in the AZ, 0 or 1, of the copies that use the mount."}
                        rebalancing: {type: boolean, description: Those copies may have protection groups to move.}
                        groups: {type: integer}
                        bytes: {type: integer, description: The size of the protection groups on the mount.}
                        available_bytes: {type: integer}
                        total_bytes: {type: integer}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [configuration]
      operationId: addDisk
      summary: Add a mount to an AZ and to the configuration
      description: Starts an operation of the kind `disk-add`, which ends when the protection groups are spread evenly again.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [az, path]
              properties:
                az: {type: string}
                path: {type: string, description: An absolute path.}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/disks/remove:
    post:
      tags: [configuration]
      operationId: removeDisk
      summary: Move the protection groups off a mount, and remove it
      description: Starts an operation of the kind `disk-remove`. Its result lists in `other_clusters` the clusters that still use the disk.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [az, path]
              properties:
                az: {type: string}
                path: {type: string}
                force: {type: boolean, default: false, description: "Gives up a mount that is missing, and rebuilds its copy."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/nodes:
    get:
      tags: [monitoring]
      operationId: listNodes
      summary: List the storage nodes of all AZs
      x-role: viewer
      responses:
        "200":
          description: The storage nodes, by AZ.
          content:
            application/json:
              schema:
                type: object
                required: [ok, nodes]
                properties:
                  ok: {type: boolean}
                  nodes: {type: array, items: {$ref: "#/components/schemas/StorageNode"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [configuration]
      operationId: addNode
      summary: Add a storage node to an AZ and to the configuration
      description: Starts an operation of the kind `node-add`, which ends when the ranges of the AZ are spread evenly.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, az, mounts]
              properties:
                name: {type: string}
                az: {type: string}
                mounts: {type: array, items: {type: string}, description: Absolute paths on the host of the node.}
                host: {type: string, description: Required if the cluster has several hosts.}
                port: {type: integer, description: "Only on several hosts. Default: the next free port."}
                read_port: {type: integer, description: "Only on several hosts. Default: the next free port."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/nodes/remove:
    post:
      tags: [configuration]
      operationId: removeNode
      summary: Move the ranges off a storage node, remove it and delete its files
      description: Starts an operation of the kind `node-remove`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                lost: {type: boolean, default: false, description: "Gives up a node that is unreachable, and rebuilds its ranges from the other AZs."}
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/operations:
    get:
      tags: [monitoring]
      operationId: listOperations
      summary: List the running and recently finished long operations of all hosts
      x-role: viewer
      responses:
        "200":
          description: The operations, oldest first. The last 100 finished ones are kept for seven days.
          content:
            application/json:
              schema:
                type: object
                required: [ok, operations]
                properties:
                  ok: {type: boolean}
                  operations: {type: array, items: {$ref: "#/components/schemas/Operation"}}
        default: {$ref: "#/components/responses/Error"}

  /v1/operations/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The operation's ID., schema: {type: string}}
    get:
      tags: [monitoring]
      operationId: showOperation
      summary: Show the state and progress of a long operation
      x-role: viewer
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/operations/{id}/cancel:
    parameters:
      - {name: id, in: path, required: true, description: The operation's ID., schema: {type: string}}
    post:
      tags: [operations]
      operationId: cancelOperation
      summary: Cancel a long operation
      description: The state is `cancelling` until the work is undone. The request fails with status 409 if it is too late.
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/hosts:
    get:
      tags: [monitoring]
      operationId: listHosts
      summary: List the hosts with their roles, their resources and the revision that each has applied
      x-role: viewer
      responses:
        "200":
          description: The hosts. The list is empty for a cluster on one host and for a run-time cluster.
          content:
            application/json:
              schema:
                type: object
                required: [ok, revision, hosts]
                properties:
                  ok: {type: boolean}
                  revision: {type: integer, description: "The latest revision of the shared configuration."}
                  hosts:
                    type: array
                    items:
                      type: object
                      description: The members from `revision` on are present only if the host is up.
                      properties:
                        name: {type: string}
                        address: {type: string}
                        az: {type: string}
                        state: {type: string, enum: [up, joining, unreachable]}
                        self: {type: boolean}
                        leader: {type: boolean}
                        storage_nodes: {type: array, items: {type: string}}
                        instances: {type: array, items: {type: string}}
                        revision: {type: integer}
                        problem: {type: string, description: "Explains why the latest revision is not in effect, or is empty."}
                        has_ca_key: {type: boolean}
                        memory_bytes: {type: integer}
                        available_memory_bytes: {type: integer}
                        cpus: {type: integer}
                        load: {type: number, description: The load average over one minute.}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [configuration]
      operationId: addHost
      summary: Add a host, and create the token with which it joins
      description: For a host that already exists with these values, it only replaces the token.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, address]
              properties:
                name: {type: string}
                address: {type: string, description: An IP address or a DNS name.}
                az: {type: string}
                port: {type: integer, description: The port of its sixfoldd. The default is `first_port`.}
                valid_s: {type: integer, default: 3600, minimum: 1, maximum: 604800}
                token: {type: string, description: "A token from `sixfoldctl init --prepare`, to use instead of a new one."}
      responses:
        "200":
          description: The members of the response `Changed`, and the token.
          content:
            application/json:
              schema:
                type: object
                required: [ok, token, until]
                properties:
                  ok: {type: boolean}
                  token: {type: string, description: The argument of `sixfoldctl join`. It works once.}
                  until: {type: integer, description: The Unix time at which the token expires.}
        default: {$ref: "#/components/responses/Error"}

  /v1/growth/plan:
    post:
      tags: [configuration]
      operationId: planGrowth
      summary: Check that the clusters of a single host can grow to three hosts, and return the new configuration file
      description: It changes nothing. `sixfoldctl init` writes the file and the certificates.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [hosts, mounts, tls]
              properties:
                hosts: {type: array, items: {type: object}, description: "The list `hosts` of the file, with this host first."}
                mounts: {type: array, items: {type: string}, description: The mounts of each of the other two hosts.}
                backup: {type: string, description: A backup location that all hosts can reach.}
                tls: {type: object, description: The section `tls` of the file.}
                etcd: {type: object, description: The section `etcd` of the file.}
      responses:
        "200":
          description: The plan.
          content:
            application/json:
              schema:
                type: object
                required: [ok, configuration, warnings]
                properties:
                  ok: {type: boolean}
                  configuration: {type: string}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /v1/growth:
    post:
      tags: [configuration]
      operationId: startGrowth
      summary: Start the growth that `sixfoldctl init` has prepared
      description: sixfoldd restarts with the new file. Repeat the request until it returns the operation, of the kind `grow`.
      x-role: admin
      responses:
        "200":
          description: The operation, once it has started.
          content:
            application/json:
              schema:
                type: object
                required: [ok]
                properties:
                  ok: {type: boolean}
                  operation: {$ref: "#/components/schemas/Operation"}
        default: {$ref: "#/components/responses/Error"}

  /v1/hosts/{name}:
    delete:
      tags: [configuration]
      operationId: removeHost
      summary: Remove a host and its instances
      description: A host with storage or with the last instance is not removed. A writer on the host fails over first.
      x-role: admin
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/configuration:
    get:
      tags: [configuration]
      operationId: getConfiguration
      summary: Export the configuration of a cluster
      description: Only the Unix socket serves this request.
      x-role: admin
      parameters:
        - {name: cluster, in: query, description: "Another cluster, which need not be running.", schema: {type: string}}
      responses:
        "200":
          description: A configuration file for this host, including any secrets.
          content:
            application/json:
              schema:
                type: object
                required: [ok, revision, yaml]
                properties:
                  ok: {type: boolean}
                  revision: {type: integer}
                  yaml: {type: string}
                  warning: {type: string, description: "Present if the store is unavailable, so that the result may be outdated."}
        default: {$ref: "#/components/responses/Error"}

  /v1/apply:
    post:
      tags: [configuration]
      operationId: apply
      summary: Merge the edits in a configuration file into the configuration
      x-role: admin
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                check: {type: boolean, default: false, description: Reports what would change without changing it.}
                yaml: {type: string, description: "Replaces the text of sixfoldd's file. Without `check`, only the Unix socket accepts it."}
                cluster: {type: string, description: "Another cluster, which need not be running."}
                config: {type: string, description: "The path of the file. Without `yaml`, the request fails if sixfoldd uses another one."}
                overwrite: {type: boolean, default: false, description: Also undoes the changes that other requests have made.}
                force: {$ref: "#/components/schemas/Force"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/instances:
    post:
      tags: [configuration]
      operationId: addInstance
      summary: Add an instance, which becomes the writer if there is none
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - $ref: "#/components/schemas/Instance"
                - type: object
                  required: [id]
                  properties:
                    endpoint: {type: boolean, description: Also add an instance endpoint with an address from the pool.}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/instances/{id}:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    put:
      tags: [configuration]
      operationId: changeInstance
      summary: Change an instance
      description: Only the given keys change, and `null` removes a key. The AZ and the port cannot change.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Instance"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: removeInstance
      summary: Remove an instance and close its connections
      x-role: admin
      parameters:
        - name: cascade
          in: query
          description: |
            Also remove the instance's endpoints and its membership in custom endpoints, and allow the removal of the
            writer, after a failover if a reader is ready. It may also be a member of the body.
          schema: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/instances/{id}/reboot:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    post:
      tags: [operations]
      operationId: rebootInstance
      summary: Restart an instance; a writer fails over first
      x-role: operator
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                drain_timeout_s: {$ref: "#/components/schemas/DrainTimeoutSeconds"}
      responses:
        "200":
          description: The instance has restarted and is ready.
          content:
            application/json:
              schema:
                type: object
                required: [ok, instance]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/instances/{id}/parameters:
    parameters:
      - $ref: "#/components/parameters/InstanceId"
    get:
      tags: [monitoring]
      operationId: showInstanceParameters
      summary: List the configurable system variables of an instance with their current values
      x-role: viewer
      responses:
        "200":
          description: The list is sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [ok, parameters]
                properties:
                  ok: {type: boolean}
                  instance: {type: string}
                  parameters:
                    type: array
                    items: {$ref: "#/components/schemas/InstanceParameter"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [configuration]
      operationId: changeInstanceParameters
      summary: Set system variables of one instance, overriding those of the cluster
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/NamedValues"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/annotations/{kind}:
    description: Annotations are JSON objects that an API front end stores, such as the subnet groups of the RDS API. sixfoldd does not interpret them.
    parameters:
      - {name: kind, in: path, required: true, schema: {type: string}}
    get:
      tags: [monitoring]
      operationId: listAnnotations
      summary: List the annotations of one kind
      x-role: viewer
      responses:
        "200":
          description: The annotations, by name.
          content:
            application/json:
              schema:
                type: object
                required: [ok, annotations]
                properties:
                  ok: {type: boolean}
                  annotations: {type: object, additionalProperties: {type: object}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [configuration]
      operationId: putAnnotation
      summary: Add or replace an annotation
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, value]
              properties:
                name: {type: string}
                value: {type: object}
                if_absent: {type: boolean, description: Fail with status 409 if the annotation exists.}
      responses:
        "200": {description: The annotation is stored.}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: deleteAnnotation
      summary: Delete an annotation
      x-role: operator
      parameters:
        - {name: name, in: query, required: true, schema: {type: string}}
      responses:
        "200": {description: The annotation is deleted.}
        default: {$ref: "#/components/responses/Error"}

  /v1/parameter_groups:
    get:
      tags: [monitoring]
      operationId: listParameterGroups
      summary: List the parameter groups of both types
      x-role: viewer
      responses:
        "200":
          description: The groups, including the default groups.
          content:
            application/json:
              schema:
                type: object
                required: [ok, groups]
                properties:
                  ok: {type: boolean}
                  groups: {type: array, items: {$ref: "#/components/schemas/ParameterGroup"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [configuration]
      operationId: createParameterGroup
      summary: Create a parameter group
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - $ref: "#/components/schemas/ParameterGroupChange"
                - type: object
                  required: [name]
                  properties:
                    name: {type: string, pattern: "^[a-z][a-z0-9.-]*$", maxLength: 255}
                    type: {type: string, enum: [cluster, instance], default: cluster}
                    source: {type: string, description: A group of the same type whose parameters are copied.}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/parameter_groups/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
      - {name: type, in: query, schema: {type: string, enum: [cluster, instance], default: cluster}}
    get:
      tags: [monitoring]
      operationId: showParameterGroup
      summary: Show a parameter group
      x-role: viewer
      responses:
        "200":
          description: The group.
          content:
            application/json:
              schema:
                type: object
                required: [ok, group]
                properties:
                  ok: {type: boolean}
                  group: {$ref: "#/components/schemas/ParameterGroup"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [configuration]
      operationId: changeParameterGroup
      summary: Change a parameter group, and the clusters or instances that follow it
      description: Responds when the running instances on this host have the new values. A default group cannot be changed.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ParameterGroupChange"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: deleteParameterGroup
      summary: Delete a parameter group
      description: Fails with status 409 if the group is in use.
      x-role: admin
      responses:
        "200": {description: The group is deleted.}
        default: {$ref: "#/components/responses/Error"}

  /v1/engine_parameters:
    get:
      tags: [monitoring]
      operationId: listEngineParameters
      summary: List the parameters that a parameter group can set
      x-role: viewer
      parameters:
        - name: family
          in: query
          schema: {type: string, default: aurora-mysql8.4}
          description: An engine followed by a major version. Without a version, it means the newest installed one.
      responses:
        "200":
          description: The list is sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [ok, parameters]
                properties:
                  ok: {type: boolean}
                  parameters:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        default: {type: string, nullable: true}
                        type: {type: string, enum: [boolean, integer, float, list, string]}
                        dynamic: {type: boolean}
                        allowed: {type: string}
                        has_effect: {type: boolean}
                        description: {type: string}
                  versions: {type: array, items: {type: string}, description: The installed major versions of PostgreSQL.}
        default: {$ref: "#/components/responses/Error"}

  /v1/parameters:
    get:
      tags: [monitoring]
      operationId: showParameters
      summary: List the system variables that the configuration file sets for all instances
      x-role: viewer
      responses:
        "200":
          description: The names and values of the variables.
          content:
            application/json:
              schema:
                type: object
                required: [ok, parameters]
                properties:
                  ok: {type: boolean}
                  parameters: {$ref: "#/components/schemas/StringMap"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [configuration]
      operationId: changeParameters
      summary: Set system variables of all instances
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/NamedValues"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/tags:
    put:
      tags: [configuration]
      operationId: changeTags
      summary: Set tags of the cluster
      description: To tag an instance or an endpoint, change its `tags` key, which replaces all its tags.
      x-role: admin
      requestBody: {$ref: "#/components/requestBodies/NamedValues"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/serverless:
    get:
      tags: [configuration]
      operationId: showServerless
      summary: Show the capacity range and the resources of each instance
      x-role: viewer
      responses:
        "200":
          description: The range, which is `null` if the cluster has none, and the instances.
          content:
            application/json:
              schema:
                type: object
                required: [ok, serverless, instances]
                properties:
                  ok: {type: boolean}
                  serverless: {nullable: true, allOf: [{$ref: "#/components/schemas/Serverless"}]}
                  instances:
                    type: array
                    items:
                      type: object
                      properties:
                        id: {type: string}
                        role: {type: string, enum: [writer, reader]}
                        class: {type: string}
                        serverless: {type: boolean}
                        capacity_acu: {type: number}
                        workers: {type: integer}
                        memory_bytes: {type: integer, format: int64}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [configuration]
      operationId: changeServerless
      summary: Set the capacity range, which makes the instances without a class serverless
      description: Only the given keys change, and `null` removes a key. No instance restarts.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Serverless"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: disableServerless
      summary: Remove the capacity range
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/auto_scaling:
    put:
      tags: [configuration]
      operationId: changeAutoScaling
      summary: Enable the auto scaling of readers or change its policy
      description: Only the given keys change, and `null` removes a key.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AutoScaling"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: disableAutoScaling
      summary: Disable auto scaling and remove the readers that it added
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/maintenance_window:
    put:
      tags: [configuration]
      operationId: changeMaintenanceWindow
      summary: Set the weekly window for applying pending restarts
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
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: removeMaintenanceWindow
      summary: Remove the maintenance window, so that pending restarts are not applied automatically
      x-role: admin
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/endpoints:
    post:
      tags: [configuration]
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
                - {type: object, required: [name, type]}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/endpoints/{name}:
    parameters:
      - name: name
        in: path
        required: true
        schema: {type: string}
    put:
      tags: [configuration]
      operationId: changeEndpoint
      summary: Change an endpoint; existing connections stay open
      description: Only the given keys change, and `null` removes a key.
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
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [configuration]
      operationId: removeEndpoint
      summary: Remove an endpoint; existing connections stay open
      x-role: admin
      parameters:
        - name: force
          in: query
          description: It may also be given as a field of a JSON body.
          schema: {$ref: "#/components/schemas/Force"}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        default: {$ref: "#/components/responses/Error"}

  /v1/storage/{az}:
    parameters:
      - name: az
        in: path
        required: true
        schema: {type: string}
    post:
      tags: [operations]
      operationId: sendStorageCommand
      summary: Send a command to an AZ's storage daemon
      description: >-
        The commands and their replies are described in docs/internals/formats/control-api.md. Any other command, and any
        member that the command does not take, is refused with status 403. For `checkpoint` and `hash`, the path may name an
        additional storage node instead of an AZ.
      x-role: operator
      x-command-roles: {status: operator, checkpoint: operator, hash: operator, detach: operator, attach: operator, replace: admin}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cmd]
              additionalProperties: false
              properties:
                cmd: {type: string, enum: [status, checkpoint, hash, detach, attach, replace]}
                copy: {type: integer, description: "For detach and attach: the copy's id."}
                force: {$ref: "#/components/schemas/Force"}
                mount: {type: string, description: "For replace: the mount whose disk was replaced by an empty one."}
      responses:
        "200":
          description: The daemon's reply. If it contains `error`, the command failed, although the status is 200.
          content:
            application/json:
              schema:
                type: object
                properties:
                  ok: {type: boolean}
                  error: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /v1/storage/{az}/declare-lost:
    parameters:
      - name: az
        in: path
        required: true
        schema: {type: string}
    post:
      tags: [operations]
      operationId: declareCopiesLost
      summary: Declare copies permanently lost
      description: >
        Lets three surviving copies accept writes again (docs/how-to/disaster-recovery.md). Send the request to every AZ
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
        default: {$ref: "#/components/responses/Error"}

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: Not needed on the Unix socket.

  parameters:
    BackupLocation:
      name: from
      in: query
      description: "`s3://bucket/prefix` or the absolute path of a directory (default: `backup.url`). It requires the admin role."
      schema: {type: string}
    InstanceId:
      name: id
      in: path
      required: true
      schema: {type: string}

  requestBodies:
    NamedValues:
      required: true
      description: Names and their new values. `null` removes a name, and names that are omitted do not change.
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
    GlobalCluster:
      description: The global cluster.
      content:
        application/json:
          schema:
            type: object
            required: [ok, global_cluster]
            properties:
              ok: {type: boolean}
              global_cluster: {$ref: "#/components/schemas/GlobalCluster"}
    Snapshot:
      description: The snapshot.
      content:
        application/json:
          schema:
            type: object
            required: [ok, snapshot]
            properties:
              ok: {type: boolean}
              snapshot: {$ref: "#/components/schemas/Snapshot"}
    Upgrade:
      description: The state of the upgrade on this host.
      content:
        application/json:
          schema:
            type: object
            required: [ok, cluster, state, policy, feature_level, processes]
            properties:
              ok: {type: boolean}
              cluster: {type: string}
              state: {type: string, enum: [current, pending, running, failed]}
              policy: {type: string, enum: [immediate, maintenance_window, manual]}
              feature_level: {type: integer}
              installed:
                type: object
                nullable: true
                description: The release of the installed programs, or null if they are not one complete release.
                properties:
                  version: {type: string}
                  min_feature_level: {type: integer}
                  max_feature_level: {type: integer}
              step: {type: string, description: What a running upgrade is doing or waiting for.}
              problem: {type: string, description: Why the upgrade has failed or cannot start.}
              done: {type: integer, description: The number of processes that run the installed programs.}
              total: {type: integer}
              sessions_kept: {type: integer, description: Counted since `sixfoldd` started.}
              sessions_closed: {type: integer}
              processes:
                type: array
                description: The running processes, in the order in which they are replaced.
                items:
                  type: object
                  properties:
                    name: {type: string}
                    pid: {type: integer}
                    outdated: {type: boolean}
                    version: {type: string}
                    min_feature_level: {type: integer}
                    max_feature_level: {type: integer}
              other_clusters:
                type: array
                description: The other running clusters of this host. The list is empty in the API of a run-time cluster.
                items:
                  type: object
                  properties:
                    cluster: {type: string}
                    state: {type: string}
                    policy: {type: string}
                    feature_level: {type: integer}
    Operation:
      description: The long operation. `GET /v1/operations/{id}` shows its progress and outcome.
      content:
        application/json:
          schema:
            type: object
            required: [ok, operation]
            properties:
              ok: {type: boolean}
              operation: {$ref: "#/components/schemas/Operation"}
    Changed:
      description: The change is in the store and has been applied. With `check`, nothing was changed.
      content:
        application/json:
          schema:
            type: object
            required: [ok, changes, pending]
            properties:
              ok: {type: boolean}
              changes:
                description: Descriptions of the changes that took effect immediately.
                type: array
                items: {type: string}
              pending:
                description: Descriptions of the changes that take effect when a process restarts.
                type: array
                items: {type: string}
              warnings:
                description: Present if a changed parameter has no effect in Sixfold or is overridden by SET PERSIST, or if a host did not validate the change.
                type: array
                items: {type: string}
              revision: {type: integer, description: The revision that contains the change. Present on several hosts.}
              hosts:
                description: What each host has done with that revision. Present on several hosts.
                type: array
                items:
                  type: object
                  properties:
                    name: {type: string}
                    state: {type: string, enum: [applied, pending, failed]}
                    detail: {type: string, description: "The reason why the revision is not applied."}
    AccessKey:
      description: The access key. Only the response that creates it has its secret.
      content:
        application/json:
          schema:
            type: object
            required: [ok, key]
            properties:
              ok: {type: boolean}
              key: {$ref: "#/components/schemas/AccessKey"}
    Secret:
      description: The secret.
      content:
        application/json:
          schema:
            type: object
            required: [ok, secret]
            properties:
              ok: {type: boolean}
              secret: {$ref: "#/components/schemas/Secret"}
    Revoked:
      description: The revocation is durable and applies from the next request.
      content:
        application/json:
          schema:
            type: object
            required: [ok]
            properties:
              ok: {type: boolean}
    Error:
      description: |
        The request failed, and nothing was changed.

        - 400: The request is malformed, or a value is invalid.
        - 401: The token is missing or invalid.
        - 403: The token's role does not permit the operation.
        - 404: The resource does not exist.
        - 409: The state of the cluster does not allow the operation.
        - 429: Too many invalid tokens came from this address.
        - 500: An internal error or a disk error occurred.
        - 503: A process is unreachable, or a resource is exhausted.
      content:
        application/json:
          schema:
            type: object
            required: [ok, error]
            properties:
              ok: {type: boolean}
              error: {type: string, description: "The cause of the error and, if there is one, the remedy."}

  schemas:
    Cluster:
      type: object
      required: [id, origin, state, deletion_protection, endpoints]
      properties:
        id: {type: string}
        storage_id: {type: string, description: The ID in the names of its directories. A renaming does not change it.}
        origin: {type: string, description: "`file` for the cluster of the configuration file, or `empty`, `restored`, `cloned` or `adopted`."}
        state: {type: string, enum: [creating, starting, available, stopped, closed, deleting]}
        deletion_protection: {type: boolean}
        endpoints:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              type: {type: string}
              address: {type: string}
              host: {type: string}
              port: {type: integer}
              role: {type: string}
              members: {type: array, items: {type: string}}
              exclude: {type: array, items: {type: string}}
              instance: {type: string}
              allow: {type: array, nullable: true, items: {type: string}, description: Null if all clients may connect.}
              tags: {$ref: "#/components/schemas/StringMap"}
        instances:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              role: {type: string, enum: [writer, reader]}
              coordinator: {type: boolean, description: True for the writer to which the cluster endpoint leads.}
              status: {type: string, description: "`creating`, `available`, `starting`, `stopped` or `deleting`."}
              created_us: {type: integer}
              az: {type: string}
              tier: {type: integer}
              class: {type: string}
              capacity_acu: {type: number, description: The current capacity; 0 unless the instance is serverless and running.}
              scaled: {type: boolean}
              address: {type: string, description: "The address of its instance endpoint, or an empty string."}
              pending_reboot: {type: array, items: {type: string}}
              parameters: {$ref: "#/components/schemas/StringMap"}
              parameter_group: {type: string}
              tags: {$ref: "#/components/schemas/StringMap"}
              annotations: {$ref: "#/components/schemas/StringMap"}
        config: {$ref: "#/components/schemas/ClusterConfig"}
        state_reached: {type: boolean, description: False while this host is still starting or stopping the processes.}
        start_failed: {type: boolean, description: True while this host cannot start an available cluster. `problem` gives the reason.}
        lacks_write_quorum: {type: boolean, description: True while too few copies can acknowledge commits.}
        resource_id: {type: string, description: An identifier that no other cluster has or had.}
        default_key_file:
          type: string
          description: A key file that is generated when a new cluster first names it. It is empty on several hosts.
        can_publish_logs: {type: boolean, description: True if the section `aws` names an endpoint for CloudWatch Logs.}
        clone_group: {type: string, description: It is shared by a cluster and its clones. It is empty if there are none.}
        global_cluster:
          description: The global cluster that it is a member of.
          type: object
          nullable: true
          properties:
            id: {type: string}
            role: {type: string, enum: [primary, secondary]}
        port: {type: integer, description: The port of the cluster endpoint.}
        writer: {type: string, description: "The ID of the writer, or an empty string."}
        pending_master_password: {type: boolean, description: A new master password is waiting for a writer.}
        engine: {$ref: "#/components/schemas/Engine"}
        engine_version: {type: string, description: The version of the data. The member of `config` is the requested version.}
        upgrading_engine: {type: boolean}
        backtracking: {type: boolean}
        paused: {type: boolean, description: "True if the cluster is pausing, paused or resuming. Its state remains available."}
        secondary: {type: boolean, description: "True if the cluster is a secondary of a global cluster, which is ok without being writable."}
        standby: {type: boolean, description: "True if the cluster is the standby of a blue/green deployment. `writable` then refers only to replicated commits."}
        volume_bytes: {type: integer}
        earliest_restorable_us: {type: integer, description: This time and the next two are 0 if unknown or not running.}
        latest_restorable_us: {type: integer}
        earliest_backtrack_us: {type: integer}
        source: {type: string, description: The cluster whose configuration it inherited.}
        volume: {type: string}
        created_us: {type: integer, description: Unix time in microseconds.}
        problem: {type: string, description: "The reason why a host cannot reach the state or the cluster is not writable, or an empty string."}
        pending_hosts: {type: array, items: {type: string}, description: The hosts that have not yet reached the state.}
    BlueGreenDeployment:
      type: object
      required: [id, name, state, blue, green, production, replication, problem]
      properties:
        id: {type: string}
        name: {type: string}
        state: {type: string, enum: [creating, available, switching, moving, deleting]}
        blue: {type: string, description: The ID of the blue cluster.}
        green: {type: string, description: The ID of the green cluster.}
        production: {type: string, enum: [blue, green], description: The cluster that has the application's addresses.}
        replication:
          type: object
          properties:
            state: {type: string, enum: [unknown, stopped, connecting, running]}
            lag_s: {type: integer, nullable: true}
        problem: {type: string, description: "What prevents a switchover, or what an operation is waiting for. Empty if there is nothing."}
        last_switchover:
          type: object
          nullable: true
          properties:
            succeeded: {type: boolean}
            error: {type: string}
            warnings: {type: array, items: {type: string}}
        schema_differences:
          type: object
          description: Present only for a single deployment whose clusters have both answered.
          properties:
            blocking: {type: array, items: {type: string}, description: These prevent a switchover.}
            irreversible: {type: array, items: {type: string}, description: These might prevent switching back.}
        created_us: {type: integer, format: int64}
        tags: {type: object, additionalProperties: {type: string}}
    BlueGreenSwitchover:
      type: object
      properties:
        timeout_s: {type: integer, minimum: 1, maximum: 3600, default: 300}
        allow_irreversible: {type: boolean, default: false, description: Switch even if schema differences might prevent switching back.}
    GlobalCluster:
      type: object
      required: [id, uuid, state, generation, members]
      properties:
        id: {type: string}
        uuid: {type: string}
        state: {type: string, enum: [available, switching-over, failing-over, no-primary]}
        generation: {type: integer, description: It grows with each switchover and failover.}
        deletion_protection: {type: boolean}
        tags: {$ref: "#/components/schemas/StringMap"}
        annotations: {$ref: "#/components/schemas/StringMap"}
        created_us: {type: integer}
        endpoint: {type: string, description: "The host:port of the global writer endpoint in this region, or an empty string."}
        endpoint_problem: {type: string, description: "Why the endpoint does not listen, or an empty string."}
        last_change:
          type: object
          nullable: true
          properties:
            kind: {type: string, enum: [switchover, failover]}
            from: {type: string, description: "The old primary, as region/cluster."}
            from_state: {type: string, description: "Its state as a member, or `removed` if it has left since, even if it has joined again."}
            to: {type: string}
            time_us: {type: integer}
            fork_lsn: {type: integer, description: "After a failover, the LSN of the old primary up to which the new one has the commits."}
            fork_time_us: {type: integer, description: The time of the last of those commits; 0 if it is not known.}
            last_contact_us: {type: integer, description: When the new primary last heard from the old one; 0 if it is not known.}
        members: {type: array, description: The primary comes first., items: {$ref: "#/components/schemas/GlobalMember"}}
    GlobalMember:
      type: object
      required: [cluster, region, role, state]
      properties:
        cluster: {type: string}
        region: {type: string}
        local: {type: boolean, description: True if it is in this region.}
        role: {type: string, enum: [primary, secondary]}
        state:
          type: string
          enum: [writable, no-writer, streaming, creating, seeding, disconnected, promoting, demoting, rejoining, detaching, starting, stopped, unreachable]
        position: {type: integer, description: The LSN of the primary up to which it has the commits.}
        lag_ms: {type: number, nullable: true}
        problem: {type: string}
        snapshot: {type: string, description: "The snapshot of `divergent`, or an empty string."}
        divergent:
          description: The commits that it last lost in a failover.
          type: object
          nullable: true
          properties:
            generation: {type: integer, description: The generation that it has rejoined.}
            snapshot: {type: string, description: The snapshot in its region that contains them.}
            commits: {type: integer, nullable: true}
            bytes: {type: integer, description: "The range of LSNs that they span, which includes those that an epoch skips."}
            first_commit_time_us: {type: integer}
            last_commit_time_us: {type: integer}
        annotations: {$ref: "#/components/schemas/StringMap"}
        instances:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              writer: {type: boolean}
              replica_lag_ms: {type: number}
    ClusterConfig:
      type: object
      description: |
        The keys of the configuration file, without passwords and access keys. `settings` has those that the file lists,
        and `backtrack_window_s`.
      required: [master_user, database_name, azs, parameters, tags, annotations, backup, settings]
      additionalProperties: true
    ClusterPatch:
      type: object
      description: |
        Keys of the configuration file. Mappings are merged key by key, and null removes a key. The keys are
        `master_password`, `parameters`, `parameter_group`, `tags`, `annotations`, `serverless`, `iam_authentication`,
        `data_api`, `local_write_forwarding`, `global_write_forwarding`, `side_effects`, `engine_mode`, `engine_version`,
        `cloudwatch`, `upgrade`, `maintenance_window`, `auto_scaling`, `settings`, `backup` (`retention_days` and
        `verify_interval_s`; for a new cluster also `enabled`), `instances` and `endpoints`. `port` and `allow` apply to all TCP endpoints.

        For a new cluster, `instances` and `endpoints` are lists, whose endpoints have no `listen`. An empty cluster also
        accepts `engine`, `master_user`, `master_auth_plugin` and `database_name`; a restore or a clone accepts neither these nor
        `master_password`. For an existing cluster, `instances` and `endpoints` map names to the changes of their entries.

        A new cluster inherits the master key of its source, unless `encryption` has one of `key_file`, `kms_key` and `vault_key`.
      additionalProperties: true
      example: {tags: {team: shop, old: null}, backup: {retention_days: 7}}
    Inherit:
      type: string
      enum: [all, storage]
      description: |
        With `storage`, only the AZs, the mounts, the backup, the settings and the master account are inherited, and the
        cluster has the endpoints `cluster_writer` and `cluster_reader`. Default: `all`.
    Operation:
      type: object
      required: [id, kind, cluster, parameters, state, progress, started_us]
      properties:
        id: {type: string}
        kind: {type: string}
        cluster: {type: string, description: The cluster that the operation creates or changes.}
        parameters: {type: object, additionalProperties: true}
        state: {type: string, enum: [running, cancelling, succeeded, failed, cancelled]}
        progress:
          type: object
          properties:
            phase: {type: string}
            done: {type: integer}
            total: {type: integer, description: 0 if the amount of work is unknown.}
        started_us: {type: integer, description: Unix time in microseconds.}
        finished_us: {type: integer, description: Unix time in microseconds.}
        result: {type: object, additionalProperties: true, description: Present if the operation has succeeded.}
        error:
          type: object
          description: Present if the operation has failed or was cancelled.
          properties:
            code: {type: integer, description: The gRPC status code.}
            message: {type: string}
    DrainTimeoutSeconds:
      type: integer
      minimum: 0
      maximum: 600
      default: 5
      description: The number of seconds to wait for open transactions, and for sessions that cannot be moved, to finish.
    Force:
      type: boolean
      default: false
      description: Proceed even if that breaks the write quorum or removes the last cluster endpoint.
    StringMap:
      type: object
      additionalProperties: {type: string}
    Window:
      type: string
      description: "A weekly period of at least 30 minutes, in UTC, in the format ddd:hh:mm-ddd:hh:mm."
      example: sun:03:00-sun:04:00

    AutoScaling:
      type: object
      properties:
        min: {type: integer, minimum: 1, maximum: 15, default: 1, nullable: true, description: "The minimum number of readers, including configured ones."}
        max: {type: integer, minimum: 1, maximum: 15, description: "The maximum number of readers, including configured ones."}
        metric: {type: string, enum: [cpu, connections]}
        target: {type: integer, minimum: 1, description: "The target average per reader, in percent CPU or connections."}
        scale_out_cooldown_s: {type: integer, minimum: 0, maximum: 86400, default: 300, nullable: true}
        scale_in_cooldown_s: {type: integer, minimum: 0, maximum: 86400, default: 300, nullable: true}
        class: {type: string, nullable: true, description: The size class of the readers that auto scaling adds.}

    Serverless:
      type: object
      description: The capacity range of serverless instances, in ACUs.
      properties:
        min_acu: {type: number, minimum: 0, maximum: 256, multipleOf: 0.5, default: 0.5, nullable: true}
        max_acu: {type: number, minimum: 0.5, maximum: 256, multipleOf: 0.5, default: 8, nullable: true}
        pause_after_s: {type: integer, minimum: 1, maximum: 86400, default: 300, nullable: true}

    ClusterUsage:
      type: object
      required: [id, state, acu_seconds, instance_seconds, storage_byte_seconds, backup_byte_seconds, written_bytes, read_bytes]
      properties:
        id: {type: string}
        state: {type: string, description: "The state as in `GET /v1/clusters`, or `deleted`."}
        acu_seconds: {type: number}
        instance_seconds:
          description: The running time of the instances by class. Instances without a class count as `none`.
          type: object
          additionalProperties: {type: integer, format: int64}
        storage_byte_seconds: {type: number}
        storage_bytes_average: {type: integer, format: int64, description: The average over the whole period.}
        backup_byte_seconds: {type: number}
        backup_bytes_average: {type: integer, format: int64, description: The average over the whole period.}
        written_bytes: {type: integer, format: int64, description: "The log that was written, counted for one copy."}
        read_bytes: {type: integer, format: int64, description: The bytes that the instances read from disks.}

    MetricSeries:
      type: object
      description: The lists have one element for each step with data. Each instance contributes one value per minute.
      required: [metric, unit, instance, times, average, minimum, maximum, sum, count]
      properties:
        metric: {type: string}
        unit: {type: string}
        instance: {type: string, description: Empty for the volume and for several instances together.}
        times: {type: array, items: {type: integer, format: int64}, description: The start of each step as a Unix time.}
        average: {type: array, items: {type: number}}
        minimum: {type: array, items: {type: number}}
        maximum: {type: array, items: {type: number}}
        sum: {type: array, items: {type: number}}
        count: {type: array, items: {type: integer}}
    EncryptionResult:
      type: object
      required: [ok, encryption]
      properties:
        ok: {type: boolean}
        encryption: {$ref: "#/components/schemas/Encryption"}
        backup_rotated: {type: boolean, description: Present after a rotation. It is false if the backup is disabled.}
        needed_keys:
          type: object
          description: Present after a rotation. The IDs of the master keys that this cluster and the backups in its location need, by cluster ID.
          additionalProperties: {type: array, items: {type: string}}

    Encryption:
      type: object
      required: [enabled]
      properties:
        enabled: {type: boolean}
        data_key_id: {type: string, description: The kernel's ID of the key that encrypts the directories.}
        uses_owner_key: {type: boolean, description: True if a run-time cluster uses the data key of the cluster in the configuration file.}
        master_key_id: {type: string, description: The master key that wraps the data key. It is empty if `uses_owner_key` is true.}
        wrapped_us: {type: integer, format: int64, description: "The time at which the data key was last wrapped, in Unix microseconds."}
        key_copies: {type: integer, description: The number of current copies of the wrapped key.}
        problem: {type: string, description: Why a key cannot be used or stored or a rotation is incomplete. It is normally empty.}
        warnings: {type: array, items: {type: string}}

    PauseResult:
      type: object
      required: [ok, state]
      properties:
        ok: {type: boolean}
        state: {type: string, enum: [paused, running]}

    Pause:
      type: object
      required: [state, enabled, paused_us, resume_at_us, obstacle]
      properties:
        state: {type: string, enum: [running, pausing, paused, resuming]}
        enabled: {type: boolean, description: True if `serverless.min_acu` is 0.}
        paused_us: {type: integer, format: int64, description: "The start of the current pause in Unix microseconds, or 0."}
        resume_at_us: {type: integer, format: int64, description: "The time at which a scheduled event ends the pause, or 0."}
        obstacle: {type: string, description: Why an idle cluster has not paused. It is empty if nothing prevents that.}

    Health:
      type: object
      required: [ok, state, writable, reasons, missing, warnings]
      properties:
        paused: {type: boolean, description: "True if the cluster is pausing, paused or resuming. It then counts as ok and writable."}
        ok: {type: boolean, description: True if the state is `ok`.}
        state: {type: string, enum: [ok, degraded]}
        writable: {type: boolean, description: True if a commit would currently succeed.}
        reasons:
          description: Why the cluster is degraded, most serious first.
          type: array
          items: {type: string}
        missing:
          description: The subset of `reasons` that reports a process or an endpoint that is not up.
          type: array
          items: {type: string}
        warnings:
          description: Advice from the storage daemons. It does not make the cluster degraded.
          type: array
          items: {type: string}

    Instance:
      type: object
      properties:
        id: {type: string, description: Used only when adding.}
        az: {type: string, description: "Default: the AZ of `host`, or else the AZ with the fewest instances."}
        host: {type: string, description: "In a multi-host cluster, the host on which it runs. Default: the host of its AZ."}
        annotations: {$ref: "#/components/schemas/StringMap"}
        tier: {type: integer, minimum: 0, maximum: 15, nullable: true, description: The promotion tier; 0 is promoted first.}
        writer: {type: boolean, nullable: true, description: Makes it a writer of a multi-master cluster.}
        storage_access: {type: string, enum: [auto, remote], nullable: true, description: "With `remote`, the instance always uses read servers."}
        port: {type: integer, description: "In a multi-host cluster, the port to which the proxies of other hosts connect."}
        class:
          type: string
          nullable: true
          description: The size class, which limits CPU and memory at once. Without a class, `serverless` or else `settings` applies.
          pattern: "^db\\.(serverless|t[0-9a-z]*\\.(small|medium|large)|r[0-9a-z]*\\.(2|4|8|12|16)?x?large)$"
        parameters: {$ref: "#/components/schemas/StringMap"}
        tags: {$ref: "#/components/schemas/StringMap"}

    Endpoint:
      type: object
      properties:
        name: {type: string, description: Used only when adding.}
        type: {type: string, enum: [cluster, reader, custom, instance]}
        listen:
          type: string
          description: "`host:port` (port 0 picks a free port) or `unix:/path`. Default: an address from the pool, on the cluster's port."
        members: {type: array, nullable: true, items: {type: string}, description: "For type custom: the instances to route to."}
        exclude: {type: array, nullable: true, items: {type: string}, description: "For type custom: routes to all instances except these."}
        role: {type: string, nullable: true, enum: [reader, any, null], description: "For type custom: `reader` excludes the current writer. Default: `any`."}
        instance: {type: string, nullable: true, description: "For type instance: the instance to route to."}
        balancing: {type: string, nullable: true, enum: [least_connections, round_robin, weighted, null]}
        weights:
          type: object
          nullable: true
          additionalProperties: {type: integer, minimum: 0, maximum: 1000}
        max_lag_ms: {type: integer, minimum: 1, nullable: true, description: Readers whose replica lag exceeds this are skipped.}
        allow: {type: array, nullable: true, items: {type: string}, description: "The addresses and CIDR ranges that may connect. Default: all."}
        aliases: {type: array, nullable: true, items: {type: string}, description: Further DNS names and IP addresses for the server certificate.}
        readiness_port: {type: integer, minimum: 1, maximum: 65535, nullable: true, description: The port for the HTTP checks of load balancers.}
        handoff: {type: boolean, nullable: true, description: "If false, the proxy relays connections even to instances on its own host."}
        tags: {$ref: "#/components/schemas/StringMap"}

    InstanceParameter:
      type: object
      required: [name, value, source, dynamic, pending, allowed, has_effect]
      properties:
        name: {type: string}
        value: {type: string, description: The value as SHOW GLOBAL VARIABLES prints it.}
        source:
          type: string
          description: "The origin of the value: the configuration file (cluster, instance), SET PERSIST (persisted) or SET GLOBAL (global)."
          enum: [default, cluster, instance, persisted, global]
        dynamic: {type: boolean, description: "If false, a new value takes effect only after a restart."}
        pending: {type: boolean, description: True if a different configured value takes effect at the next start.}
        allowed: {type: string, description: A description of the allowed values.}
        has_effect: {type: boolean, description: "If false, the variable is accepted only for compatibility with MySQL."}

    ParameterGroup:
      type: object
      properties:
        name: {type: string}
        type: {type: string, enum: [cluster, instance]}
        description: {type: string}
        used_by: {type: array, items: {type: string}, description: "Cluster IDs, or instances as <cluster>/<instance>."}
        parameters: {$ref: "#/components/schemas/StringMap"}
        apply_methods: {$ref: "#/components/schemas/StringMap"}
        engine: {$ref: "#/components/schemas/Engine"}
        engine_version: {type: string, description: The version of the group's family in the RDS API.}
        tags: {$ref: "#/components/schemas/StringMap"}

    Engine: {type: string, enum: [aurora-mysql, aurora-postgresql]}

    ParameterGroupChange:
      type: object
      properties:
        description: {type: string}
        reset_all: {type: boolean, description: Removes all parameters first.}
        parameters: {type: object, description: Values by name. Null removes a parameter.}
        apply_methods: {type: object, description: "The ApplyMethod of the RDS API for each parameter that is set. It is only stored."}
        tags: {type: object, description: Values by name. Null removes a tag.}

    Load:
      type: object
      required: [ok, instance, by, from, step_s, series]
      properties:
        ok: {type: boolean}
        instance: {type: string}
        by: {type: string}
        from: {type: integer, format: int64, description: The Unix time at which the first step starts.}
        step_s: {type: integer}
        coverage:
          type: object
          description: With `seconds`, the Unix times between which samples exist.
          properties: {from: {type: integer, format: int64}, to: {type: integer, format: int64}}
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
      description: Rates and percentages cover the interval since the previous sample. A new device or process appears from its second sample.
      properties:
        engine: {type: string}
        instanceID: {type: string, description: The host name.}
        instanceResourceID: {type: string, description: The cluster id.}
        timestamp: {type: string, format: date-time}
        version: {type: number}
        uptime: {type: string, example: "10 days, 1:53:04"}
        numVCPUs: {type: integer}
        cpuUtilization:
          type: object
          description: "Percentages of all CPUs: guest, idle, irq, nice, steal, system, user and wait. `total` is everything except idle."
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
            In KiB: active, buffers, cached, dirty, free, hugePagesSize, inactive, mapped, pageTables, slab, total, writeback.
            In pages: hugePagesFree, hugePagesRsvd, hugePagesSurp, hugePagesTotal.
          additionalProperties: {type: integer}
        swap:
          type: object
          description: "In KiB: cached, free and total, and the amounts swapped in and out since the previous sample."
          additionalProperties: {type: number}
        tasks:
          type: object
          description: "Numbers of threads: blocked, running, total, and sleeping, which counts all others."
          additionalProperties: {type: integer}
        diskIO:
          type: array
          items:
            type: object
            properties:
              device: {type: string}
              avgQueueLen: {type: number, description: The average number of requests in progress.}
              avgReqSz: {type: number, description: The average request size in KiB.}
              await: {type: number, description: "The average time per request in milliseconds, including time in the queue."}
              readIOsPS: {type: number}
              readKb: {type: number}
              readKbPS: {type: number}
              rrqmPS: {type: number, description: Merged read requests per second.}
              tps: {type: number, description: Requests per second.}
              util: {type: number, description: The percentage of time with a request in progress.}
              writeIOsPS: {type: number}
              writeKb: {type: number}
              writeKbPS: {type: number}
              wrqmPS: {type: number}
        fileSys:
          type: array
          items:
            type: object
            properties:
              name: {type: string, description: "The name of an AZ, `data_dir` or `shared_memory`."}
              mountPoint: {type: string, description: The path as in the configuration file.}
              total: {type: integer, description: The size in KiB.}
              used: {type: integer, description: The used space in KiB.}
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
              rx: {type: number, description: Bytes received per second.}
              tx: {type: number, description: Bytes sent per second.}
        processList:
          type: array
          items:
            type: object
            properties:
              name: {type: string, description: "sixfoldd, proxy, storage-<az> or an instance's id."}
              id: {type: integer}
              tgid: {type: integer}
              parentID: {type: integer}
              cpuUsedPc: {type: number, description: "CPU usage in percent, where 100 is one CPU."}
              memoryUsedPc: {type: number, description: Resident memory as a percentage of the host's memory.}
              rss: {type: integer, description: "Resident memory in KiB, including shared memory."}
              vss: {type: integer, description: Virtual memory in KiB.}

    Backtrack:
      type: object
      required: [id, state, to, undo_time, keys]
      properties:
        id: {type: string, description: The ID of its operation.}
        state: {type: string, enum: [running, cancelling, succeeded, cancelled]}
        to: {type: string, description: The target time.}
        undo_time: {type: string, description: The time at which it began. A backtrack to this time undoes it.}
        finished_time: {type: string}
        keys: {type: integer, description: The number of rows and index entries that it has changed.}
    BacktrackStatus:
      type: object
      required: [window_s]
      properties:
        window_s: {type: integer, description: The value of `backtrack_window_s` that the writer uses. A change needs a reboot.}
        earliest_time: {type: string, description: Present if the volume has a window that can be read now.}
        bytes: {type: integer, description: The size of the window's row versions in one copy.}
        shortened: {type: boolean, description: True if the window was shortened for lack of space.}
        running: {$ref: "#/components/schemas/Backtrack"}
        error: {type: string, description: The reason why the writer cannot read or maintain the window or continue a backtrack.}
        history:
          type: array
          description: The oldest is first. Only `GET /v1/backtracks` returns it.
          items: {$ref: "#/components/schemas/Backtrack"}
    Backup:
      type: object
      description: The continuous backup. Times are Unix time in microseconds, and 0 means none.
      required: [state, url, retention_days, earliest_restorable_us, latest_restorable_us, lag_us, intervals, error]
      properties:
        state:
          type: string
          enum: [disabled, starting, ok, lagging, failing]
          description: "`starting` means that nothing is restorable yet."
        url: {type: string, description: The backup location. It is empty if the cluster has no backup.}
        retention_days: {type: integer}
        verify_interval_s: {type: integer}
        host: {type: string, description: The host that runs the backup of a multi-host cluster.}
        pid: {type: integer, description: 0 if the backup process is not running.}
        restarts: {type: integer}
        updated_us: {type: integer, format: int64, description: When the backup process last reported.}
        earliest_restorable_us: {type: integer, format: int64}
        latest_restorable_us: {type: integer, format: int64}
        lag_us: {type: integer, format: int64, description: "The age of the latest restorable time or, if a clock is wrong, of `confirmed_us`."}
        confirmed_us: {type: integer, format: int64, description: When the backup last held all acknowledged commits.}
        repeats_us: {type: integer, format: int64, description: For how long the writer's clock will still repeat earlier times.}
        skew_us: {type: integer, format: int64, description: The writer's clock minus that of the backup's host. It is 0 up to five seconds.}
        ahead_us: {type: integer, format: int64, description: How far commit times are ahead of the clock. It is 0 up to five seconds.}
        intervals: {$ref: "#/components/schemas/RestorablePeriods"}
        stored_bytes: {type: integer, format: int64}
        uploaded_lsn: {type: integer, format: int64}
        exporting: {type: boolean, description: True while the rows are being exported.}
        shortened: {type: boolean, description: True if some times were given up for lack of space.}
        exceeds_share: {type: boolean, description: True if the backup exceeds `max_disk_percent`.}
        low_on_space: {type: boolean, description: True if the backup has used three quarters of the space that it can get.}
        foreign: {type: boolean, description: True if the backup belongs to another copy of the cluster's files.}
        lost_old_point: {type: boolean, description: True if a lack of space has left no restorable time that is an hour old.}
        scrubbed_us: {type: integer, format: int64, description: When all objects had last been read.}
        damage: {type: string, description: "A damaged or missing object that the backup needs, or an empty string."}
        shares_disk: {type: boolean, description: True if the backup is on a file system that also holds the data.}
        gap_us: {type: integer, format: int64, description: When the newest gap in the retention period was detected.}
        error: {type: string, description: The reason why the backup is not advancing.}
        verification:
          type: object
          description: The last verification, if there has been one.
          required: [ok, url, finished_us, error, lsn, bytes]
          properties:
            ok: {type: boolean}
            url: {type: string}
            finished_us: {type: integer, format: int64}
            error: {type: string}
            lsn: {type: integer, format: int64}
            bytes: {type: integer, format: int64}
    RestorablePeriods:
      type: array
      description: The restorable periods, oldest first. Two or more indicate a gap.
      items:
        type: object
        required: [from_us, to_us]
        properties:
          from_us: {type: integer, format: int64}
          to_us: {type: integer, format: int64}
    SnapshotName: {type: string, pattern: "^[A-Za-z][A-Za-z0-9_-]*$", maxLength: 200}
    Snapshot:
      type: object
      required: [name, cluster, volume, time_us, lsn, bytes]
      properties:
        name: {$ref: "#/components/schemas/SnapshotName"}
        cluster: {type: string}
        volume: {type: string}
        time_us: {type: integer, format: int64, description: Unix time in microseconds.}
        lsn: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        tags: {$ref: "#/components/schemas/StringMap"}
        master_user: {type: string, description: This member and the next six describe the cluster when the snapshot was taken.}
        engine: {$ref: "#/components/schemas/Engine"}
        engine_version: {type: string}
        master_auth_plugin: {type: string}
        database_name: {type: string}
        encryption:
          type: object
          nullable: true
          description: The master key, or null if the cluster is not encrypted. Two of the members are empty.
          properties:
            key_file: {type: string}
            kms_key: {type: string}
            vault_key: {type: string}
        iam_authentication: {type: boolean}
        side_effects: {type: boolean, description: "If false, scheduled events, durable Lambda calls and event subscriptions are paused."}
        azs: {type: array, items: {type: string}}
        encrypted: {type: boolean}
        master_key_id: {type: string, description: "The key that wraps its data key, such as `kms:ARN`. It is empty if there is none."}
        copied_from: {type: string, description: "For a copy, the name of the original."}
        created_us: {type: integer, format: int64, description: "For a copy, the time at which it was made."}
    UnfinishedSnapshot:
      type: object
      required: [name, cluster, state, created_us, tags]
      properties:
        name: {$ref: "#/components/schemas/SnapshotName"}
        cluster: {type: string, description: The cluster whose operation is creating it.}
        state: {type: string, enum: [creating, copying]}
        created_us: {type: integer, format: int64}
        tags: {$ref: "#/components/schemas/StringMap"}
    BackupListing:
      type: object
      required: [ok, url, snapshots]
      properties:
        unfinished:
          type: array
          description: The snapshots that this host is creating.
          items: {$ref: "#/components/schemas/UnfinishedSnapshot"}
        ok: {type: boolean}
        url: {type: string}
        volumes:
          type: array
          items:
            type: object
            required: [cluster, volume, intervals]
            properties:
              cluster: {type: string}
              volume: {type: string}
              encrypted: {type: boolean}
              master_key_id: {type: string}
              intervals: {$ref: "#/components/schemas/RestorablePeriods"}
        snapshots: {type: array, items: {$ref: "#/components/schemas/Snapshot"}}
        damaged: {type: array, items: {type: string}, description: One message for each object that could not be read.}
    AccessKey:
      type: object
      required: [access_key, role, db_users, source, state, created_us]
      properties:
        access_key: {type: string}
        secret_key: {type: string}
        role: {type: string, enum: [viewer, operator, admin]}
        db_users:
          type: array
          nullable: true
          items: {type: string}
          description: Without a list, an admin key can log in as any user, and other keys as none.
        source: {type: string, enum: [file, api]}
        state: {type: string, enum: [valid, revoked]}
        created_us: {type: integer, format: int64, description: 0 for a key of the configuration file.}
    Secret:
      type: object
      required: [id, name, description, managed_by, tags, created_us, changed_us, deleted_us, purge_us, versions]
      properties:
        id: {type: string, description: The six characters at the end of its ARN.}
        name: {type: string}
        description: {type: string}
        managed_by: {type: string}
        tags: {type: object, additionalProperties: {type: string}}
        created_us: {type: integer, format: int64}
        changed_us: {type: integer, format: int64}
        deleted_us: {type: integer, format: int64, description: "The time at which its deletion was requested, or 0."}
        purge_us: {type: integer, format: int64, description: "The end of its recovery period, or 0."}
        versions:
          type: array
          items:
            type: object
            required: [id, stages, created_us]
            properties:
              id: {type: string}
              stages: {type: array, items: {type: string}}
              created_us: {type: integer, format: int64}
              secret_string: {type: string}
              secret_binary: {type: string, format: byte}
    StorageNode:
      type: object
      properties:
        name: {type: string}
        az: {type: string}
        host: {type: string, description: Empty if the cluster has a single host.}
        first: {type: boolean, description: "True for the node that is named like the AZ, and holds its copies of the log."}
        mounts: {type: array, items: {type: string}}
        state: {type: string, enum: [active, joining, draining, drained, unreachable, lost, paused]}
        reason: {type: string, description: "Explains a problem, or is empty."}
        pid: {type: integer, description: 0 unless its daemon runs on this host.}
        rebalancing: {type: boolean, description: Ranges are moving within its AZ.}
        ranges: {type: integer, description: The number of key ranges that it owns.}
        groups: {type: integer}
        bytes: {type: integer, description: The size of one copy of its rows.}
        available_bytes: {type: integer}
        lag_bytes: {type: integer, description: The durable log that it has not received yet.}
        shares_device_with: {type: array, items: {type: string}, description: The nodes of other AZs that use one of its devices.}
    Status:
      type: object
      required: [cluster, health, pid, tags, endpoints, instances, copies, storage, volume, backup, proxy, class_limits]
      properties:
        cluster: {type: string}
        engine_mode: {type: string, enum: [provisioned, multimaster]}
        engine: {$ref: "#/components/schemas/Engine"}
        engine_version: {type: string, description: "8.0, 8.4, or the major version of PostgreSQL."}
        health: {$ref: "#/components/schemas/Health"}
        pause: {$ref: "#/components/schemas/Pause"}
        encryption: {$ref: "#/components/schemas/Encryption"}
        pid: {type: integer, description: The process id of sixfoldd.}
        tags: {$ref: "#/components/schemas/StringMap"}
        backtrack: {$ref: "#/components/schemas/BacktrackStatus"}
        metrics: {type: string, description: "The address for Prometheus, if configured."}
        console: {type: string, description: "The console's URL, if configured."}
        rds_api: {type: string, description: "The URL of the AWS-compatible APIs, if this cluster serves them."}
        endpoints:
          type: array
          items:
            type: object
            required: [name, type, address, targets, tags]
            properties:
              name: {type: string}
              type: {type: string, enum: [cluster, reader, custom, instance]}
              role: {type: string, enum: [reader, any], description: Present only for type custom.}
              members: {type: array, items: {type: string}, description: "For type custom: the instances to route to."}
              exclude: {type: array, items: {type: string}, description: "For type custom: the instances to leave out."}
              allow: {type: array, items: {type: string}, description: The allow-list. It is absent if all addresses may connect.}
              aliases: {type: array, items: {type: string}}
              readiness_port: {type: integer}
              address: {type: string}
              targets:
                description: The instances that can currently receive new connections.
                type: array
                items: {type: string}
              tags: {$ref: "#/components/schemas/StringMap"}
        instances:
          type: array
          items: {$ref: "#/components/schemas/InstanceStatus"}
        serverless: {$ref: "#/components/schemas/Serverless"}
        auto_scaling:
          description: Present if auto scaling is enabled.
          allOf:
            - {$ref: "#/components/schemas/AutoScaling"}
            - {type: object, required: [average], properties: {average: {type: number, description: The current average per reader.}}}
        maintenance_window: {$ref: "#/components/schemas/Window"}
        nodes: {type: array, items: {$ref: "#/components/schemas/StorageNode"}, description: Present if an AZ has several storage nodes.}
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
            bytes: {type: integer, format: int64, description: The size of one copy.}
            groups: {type: integer}
        backup: {$ref: "#/components/schemas/Backup"}
        proxy: {$ref: "#/components/schemas/ProcessStatus"}
        certificates:
          description: The certificates that the cluster uses on this host.
          type: array
          items:
            type: object
            required: [name, file, state, expires]
            properties:
              name: {type: string, enum: [server, client_ca, host, host_ca, region, region_ca, rds_api]}
              file: {type: string}
              state: {type: string, enum: [valid, expiring, expired, not_yet_valid]}
              expires: {type: string, format: date-time}
        class_limits:
          type: object
          description: States which limits of the size classes the kernel enforces on this host.
          required: [memory, cpu, reason]
          properties:
            memory: {type: boolean}
            cpu: {type: boolean}
            reason: {type: string, description: Explains why a limit is not enforced.}
        hosts:
          description: Present in a multi-host cluster.
          type: array
          items:
            type: object
            required: [name, address, state, self, leader]
            properties:
              name: {type: string}
              address: {type: string}
              state: {type: string, enum: [up, unreachable]}
              self: {type: boolean, description: True for the host that served the request.}
              leader: {type: boolean, description: True for the host that coordinates failovers.}
        etcd:
          description: Present in a multi-host cluster. The host that served the request has measured it within the last seconds.
          type: object
          required: [managed, quorum, alarms, members]
          properties:
            managed: {type: boolean, description: True if sixfoldd runs the members.}
            quorum: {type: boolean}
            alarms: {type: array, items: {type: string, enum: [NOSPACE, CORRUPT]}}
            members:
              type: array
              items:
                type: object
                required: [endpoint, up, problem]
                properties:
                  endpoint: {type: string}
                  up: {type: boolean, description: True if the member has served a read with a quorum.}
                  problem: {type: string, description: Empty if the member is up.}
                  bytes: {type: integer, description: The size of its database. Absent if it does not answer.}

    ProcessStatus:
      type: object
      required: [pid, state, restarts]
      properties:
        pid: {type: integer}
        state: {type: string, enum: [up, down, paused]}
        restarts: {type: integer}

    InstanceStatus:
      type: object
      required: [id, role, az, tier, pid, address, state, replica_lag_ms, sessions, epoch, restarts, class, pending_reboot, scaled,
                 tags, sessions_by_endpoint]
      properties:
        id: {type: string}
        role: {type: string, enum: [writer, reader]}
        coordinator: {type: boolean, description: True for the writer to which the cluster endpoint leads.}
        az: {type: string}
        host: {type: string, description: Present in a multi-host cluster.}
        tier: {type: integer}
        pid: {type: integer}
        address: {type: string}
        state: {type: string, enum: [starting, ready, draining, fenced, hung, down, unknown, paused]}
        replica_lag_ms: {type: number}
        sessions: {type: integer}
        epoch: {type: integer, format: int64}
        restarts: {type: integer}
        class: {type: string, description: "The configured size class, or an empty string."}
        serverless: {type: boolean}
        capacity_acu: {type: number, description: The current capacity; 0 unless the instance is serverless and running.}
        workers: {type: integer, description: The workers of the class or the current capacity; 0 unless it is running.}
        memory_bytes: {type: integer, format: int64, description: The memory of the class or the current capacity.}
        storage_access: {type: string, enum: [local, remote], description: Whether the instance maps a local copy or uses read servers.}
        read_server: {type: string, description: "For a remote instance, the AZ whose read server it uses, or an empty string."}
        cache_hits: {type: integer, format: int64, description: "For a remote instance, the reads that its cache has answered."}
        cache_misses: {type: integer, format: int64, description: "For a remote instance, the reads that it has sent to a read server."}
        cache_bytes: {type: integer, format: int64, description: "For a remote instance, the memory that its cache uses."}
        pending_reboot:
          description: "The changes that take effect at the next start: static parameters, `az`, `storage_access` and `settings`."
          type: array
          items: {type: string}
        scaled: {type: boolean, description: True if auto scaling added this reader.}
        tags: {$ref: "#/components/schemas/StringMap"}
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
        reason: {type: string, description: Explains why the copy is not healthy; otherwise empty.}
        shared_bytes: {type: integer, format: int64, description: The size of the files that it shares with other clusters.}
        private_bytes: {type: integer, format: int64, description: The size of the rest of its base store.}
        run_bytes: {type: integer, format: int64, description: The size of its sorted runs.}
        role: {type: string, enum: [full, log-only]}
        durable_lsn: {type: integer, format: int64}
        applied_lsn: {type: integer, format: int64}
        corruptions_found: {type: integer}
        corruptions_repaired: {type: integer}
