# docs/how-to/kubernetes.md explains how to use this chart.

# The image, with its registry and its tag. Required.
image: ""
imagePullSecrets: []

# These three values apply only when the cluster is created. Afterwards, use sixfoldctl.
# The password of root (default: a random one).
rootPassword: ""
# A database to create.
database: ""
# Further keys of the cluster, as for `sixfoldctl init --with`. Set at least the backup location:
#   backup: {url: "s3://bucket/prefix", retention_days: 7}
initialConfig: {}

# A Secret to use instead of the generated one. It has the key root-password, and the files of `sixfoldctl init --prepare`.
existingSecret: ""
# Sources of environment variables, such as a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
envFrom: []

# The volume of each pod. It holds two copies of the data, and must not be a network file system.
storage:
  size: 50Gi
  className: ""

# The shared memory counts toward the memory of the pod.
sharedMemory: 1Gi
resources:
  requests: {cpu: "1", memory: 4Gi}

# No two pods run on nodes that have the same value of this label. Without three zones, use kubernetes.io/hostname. An
# empty value lets the pods share a node, which is suitable only for tests.
topologyKey: topology.kubernetes.io/zone
nodeSelector: {}
tolerations: []
clusterDomain: cluster.local

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

service:
  type: ClusterIP
  annotations: {}

# The ServiceMonitor is created if the Prometheus Operator is installed.
serviceMonitor:
  labels: {}
