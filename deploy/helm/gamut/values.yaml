# Settings of the Gamut chart. See docs/how-to/operate/kubernetes.md.

# Number of nodes: 1 for development, or 3 to 62. Lowering it drains the nodes first.
replicas: 3

# No image is published. Build one from a release, and push it to your registry.
image:
  repository: gamut
  # On the command line, a numeric tag needs --set-string.
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

resources:
  requests:
    cpu: 250m
    memory: 2Gi
  limits:
    memory: 2Gi

# Memory of a node in MiB, at most resources.limits.memory. Default: derived from that limit.
memory: null
# Event loops of a node. Default: derived at the first start. Can only be raised to a multiple.
# Without a CPU limit, the default counts all cores of the host, so set this on large hosts.
loops: null
# text or json.
logFormat: json
# Web origins that may use the HTTP API (CORS).
allowedOrigins: []
# Further environment variables, as in a container's `env`. They can set any other option of
# `gamut serve`, such as GAMUT_LOG_FILE for --log-file.
extraEnv: []
# A Secret with the key of encrypted backups, mounted at /etc/gamut/backup.
backupKeySecret: ""

redis:
  # Serves the Redis protocol on port 7410.
  enabled: false
  # The tables for databases 0, 1 and so on. If empty: redis, and redis-1 to redis-15.
  databases: []

# Each node's volume. These settings cannot be changed by an upgrade.
persistence:
  size: 20Gi
  # Default: the cluster's default storage class.
  storageClass: ""

# The Service for clients.
service:
  type: ClusterIP
  # With type LoadBalancer: the networks (CIDR) that may connect. Default: all.
  loadBalancerSourceRanges: []
  annotations: {}

tls:
  # Enables encryption and authentication. Cannot be changed by an upgrade. Without existingSecret
  # or certManager, the chart creates a CA, and reissues the certificates at every upgrade.
  enabled: false
  # Validity of the certificates that the chart or cert-manager issues.
  validityDays: 365
  # Further host names or IP addresses for those certificates, such as those of a load balancer.
  extraHosts: []
  # Further CA certificates (PEM) to trust alongside the chart's CA, for a CA rotation.
  extraCas: ""
  # Your own Secrets with ca.crt, tls.crt and tls.key: one for all nodes, one for the administrator.
  existingSecret: ""
  existingAdminSecret: ""
  certManager:
    enabled: false
    # The issuer must provide ca.crt, as a CA issuer does. Example: {name: my-ca, kind: Issuer}
    issuerRef: {}
  # Confirms a change of the source of the certificates: chart, certManager or existingSecret.
  previousSource: ""

zones:
  # Uses the zone of a pod as the node's site. Needs Kubernetes 1.35; otherwise nodes have no site.
  asSites: true
  # Leaves a pod pending rather than spreading the pods unevenly over the zones.
  required: false

hosts:
  # Leaves a pod pending rather than running two nodes on one host. Recommended for production.
  required: false

# How long a stopping node keeps serving after it reports that it is not ready, so that Services and
# load balancers can stop sending it requests.
shutdownDelaySeconds: 5
# How long a started pod is reported as not ready, which delays the next restart or eviction. Must
# exceed the time for which the cluster's DNS caches names: two pods whose addresses changed within
# that time cannot find each other.
readinessDelaySeconds: 35

scaleDown:
  # A drain fails if no replica has moved for this long.
  stallSeconds: 600
  # For the Job that runs before every upgrade and rollback, for example to disable the sidecar of
  # a service mesh, which would keep it from finishing.
  podAnnotations: {}
  podLabels: {}
  # Default: requests of 100m CPU and 256Mi, a limit of 512Mi, and the nodes' CPU limit if any.
  resources: {}

podDisruptionBudget:
  # Allows one voluntary eviction at a time. Not created for a single node.
  enabled: true

# Requires the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
  # With TLS: a Secret whose key `token` has the token of a Gamut user.
  tokenSecret: ""

# The Kubernetes cluster's DNS domain. Cannot be changed by an upgrade.
clusterDomain: cluster.local

podAnnotations: {}
podLabels: {}
nodeSelector: {}
nodeAffinity: {}
tolerations: []
priorityClassName: ""
# An existing service account. Gamut does not use the Kubernetes API.
serviceAccountName: ""

# On OpenShift, which assigns the IDs, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
