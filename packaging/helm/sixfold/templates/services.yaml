# The hosts must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-hosts
  labels: {{ include "sixfold.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "sixfold.labels" . }}
  ports: [{name: metrics, port: 9405, targetPort: metrics}]
{{- range $suffix, $port := dict "" "writer" "-ro" "reader" }}
---
# Every ready pod serves this endpoint, so a failover does not change the Service.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}{{ $suffix }}
  labels: {{ include "sixfold.labels" $ }}
  annotations: {{ toJson $.Values.service.annotations }}
spec:
  type: {{ $.Values.service.type }}
  selector: {{ include "sixfold.labels" $ }}
  ports: [{name: mysql, port: 3306, targetPort: {{ $port }}}]
{{- end }}
