{{/* The labels that select the pods. */}}
{{- define "sixfold.labels" -}}
{app.kubernetes.io/name: sixfold, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The DNS domain in which each pod has a name that outlasts its address. */}}
{{- define "sixfold.domain" -}}
{{ .Release.Name }}-hosts.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "sixfold.secret" -}}
{{ .Values.existingSecret | default .Release.Name }}
{{- end }}

{{/* The argument of `sixfoldctl init --hosts`. */}}
{{- define "sixfold.hosts" -}}
{{- range $i := until 3 }}{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}={{ $.Release.Name }}-{{ $i }}.{{ include "sixfold.domain" $ }}{{ end }}
{{- end }}

{{/* The names of a Service, for the server certificate. Takes a list of the context and the Service's name. */}}
{{- define "sixfold.aliases" -}}
{{- $name := printf "%s.%s" (last .) (first .).Release.Namespace -}}
aliases: [{{ last . }}, {{ $name }}, {{ $name }}.svc, {{ $name }}.svc.{{ (first .).Values.clusterDomain }}]
{{- end }}
