{{- $writer := include "sixfold.aliases" (list . .Release.Name) | fromYaml }}
{{- $reader := include "sixfold.aliases" (list . (print .Release.Name "-ro")) | fromYaml }}
{{- $config := mergeOverwrite (dict "endpoints" (dict "main" $writer "main-ro" $reader)) .Values.initialConfig }}
{{- if (.Values.initialConfig.aws).secret_key }}
{{- fail "initialConfig is not secret; pass the credentials of AWS with envFrom instead" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "sixfold.labels" . }}
spec:
  replicas: 3
  serviceName: {{ .Release.Name }}-hosts
  podManagementPolicy: Parallel   # No pod can become ready alone.
  minReadySeconds: 10
  selector:
    matchLabels: {{ include "sixfold.labels" . }}
  template:
    metadata:
      labels: {{ include "sixfold.labels" . }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 180
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      dnsConfig:
        options: [{name: ndots, value: "2"}]   # The names of the hosts are then resolved with one query.
      {{- if .Values.topologyKey }}
      affinity:
        nodeAffinity:   # The anti-affinity does not apply to a node without the label.
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: {{ .Values.topologyKey }}, operator: Exists}]}]
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.topologyKey }}
              labelSelector:
                matchLabels: {{ include "sixfold.labels" . }}
      {{- end }}
      containers:
        - name: sixfold
          image: {{ required "set `image` to the name under which you have pushed the image" .Values.image | quote }}
          env:
            - {name: SIXFOLD_HOSTS, value: {{ include "sixfold.hosts" . | quote }}}
            - {name: SIXFOLD_INITIAL_CONFIG, value: {{ toYaml $config | quote }}}
            - {name: SIXFOLD_ADVERTISED_HOST, value: ""}
            - {name: MYSQL_ROOT_PASSWORD_FILE, value: /etc/sixfold/invitations/root-password}
            - {name: MYSQL_DATABASE, value: {{ quote .Values.database }}}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: writer, containerPort: 3306}
            - {name: reader, containerPort: 3307}
            - {name: readiness, containerPort: 6306}
            - {name: console, containerPort: 8306}
            - {name: metrics, containerPort: 9405}
          # There is no liveness probe: sixfoldd restarts the processes that hang, and a restart cannot restore a quorum.
          readinessProbe:
            httpGet: {port: readiness, path: /}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:   # A restarted pod is ready before its copies have caught up, so the next one waits for them here.
              exec: {command: [sixfoldctl, wait, --healthy, --timeout, "120"]}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mysql}
            - {name: invitations, mountPath: /etc/sixfold/invitations, readOnly: true}
            - {name: shared-memory, mountPath: /dev/shm}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: invitations, secret: {secretName: {{ include "sixfold.secret" . }}}}
        - {name: shared-memory, emptyDir: {medium: Memory, sizeLimit: {{ .Values.sharedMemory }}}}
        - {name: temporary, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
