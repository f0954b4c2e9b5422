# A commit needs four of the six copies, and therefore two of the three pods.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "sixfold.labels" . }}
spec:
  minAvailable: 2
  selector:
    matchLabels: {{ include "sixfold.labels" . }}
