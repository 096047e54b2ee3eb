# The defaults of the chart. examples/ has complete values files, and docs/deploy/kubernetes.md the steps.
# No value holds a secret: the chart only names Secrets, so that Helm can never replace or delete a key.

image:
  # Required, such as registry.example.com/orleanspim/node.
  repository: ""
  # Default: the chart's version.
  tag: ""
  # The names of Secrets for the registry. They must exist in both namespaces.
  pullSecrets: []

# One node on two volumes, in place of a cluster. It needs no regions and no Secret.
trial:
  enabled: false
  # Default: the default storage class.
  storageClass: ""
  # Of each volume. The first holds three copies of the data.
  size: 10Gi

# Clusters on the same regions need different ids. Default: the namespace without "orleanspim-".
clusterId: ""

# Three or five regions, in an order that never changes. Each has a name, and one of:
#   azure: {containerUri: https://ACCOUNT.blob.core.windows.net/CONTAINER}
#   s3: {bucket: NAME, region: eu-central-1, owner: "111122223333", endpoint: URL, virtualHosted: false, withoutVersioning: false, stsEndpoint: URL}
# A process uses the credential file with the region's name, unless it has an identity, which is an Azure client id or the ARN of an IAM role:
#   identities: {silo: ID, collector: ID, vault: ID}
regions: []

# An empty store in the same form, for `pim region replace`.
standby: {}

# The backup.
vault:
  # False in a second cluster, which still needs the location for its restores.
  enabled: true
  namespace: orleanspim-vault
  # Required: azure or s3, as for a region. Optional: identities, for `vault` and `pruner`.
  resources:
    requests: {cpu: 100m, memory: 1Gi}
    limits: {memory: 2Gi}
  # Scratch space of the vault process, and of the pruner.
  scratch: 16Gi

# The names of the Secrets. scripts/secrets.sh creates those with the default names; the guide lists their keys.
secrets:
  silo: orleanspim-silo
  gateway: orleanspim-gateway
  siloCredentials: orleanspim-credentials
  collectorCredentials: orleanspim-collector-credentials
  clusterCertificate: orleanspim-cluster-certificate
  tls: orleanspim-tls
  # In the vault's namespace.
  vault: orleanspim-vault
  vaultCredentials: orleanspim-vault-credentials
  pruner: orleanspim-vault-pruner
  prunerCredentials: orleanspim-vault-pruner-credentials

# Mutual TLS between silos and gateways, and TLS for operators' tokens. `false` states that a service mesh provides both, also in the vault's namespace.
# A running cluster cannot switch.
mutualTls: true

ingress:
  # The public host name. With it, the chart creates a Gateway and its routes. Without it, point your own proxy at the Service orleanspim-gateway.
  host: ""
  gatewayClass: eg
  # Of the Gateway, such as cert-manager.io/cluster-issuer. The issuer must use DNS-01: nothing listens on port 80.
  annotations: {}
  # Raises the connection limit of Envoy Gateway. With another controller, set it to false, and set the equivalent there.
  envoyPolicy: true
  # The proxy's namespace. Those with the label orleanspim/ingress=true may connect too.
  namespace: envoy-gateway-system
  # The networks from which X-Forwarded-For is trusted. Gateways do not start without one.
  proxies: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]

monitoring:
  # Installs targets, alerts and dashboards for the Prometheus operator. Once for each Kubernetes cluster.
  enabled: false
  # Where they go. This namespace may reach the admin ports, like those with the label orleanspim/operators=true.
  namespace: monitoring
  # The labels by which your Prometheus selects them. kube-prometheus-stack selects by the name of its Helm release.
  labels:
    release: kube-prometheus-stack

outbound:
  # Allows mail, push messages and external calendars.
  enabled: true
  # Further egress rules of a NetworkPolicy for silos and gateways, as for a webhook's receiver.
  egress: []

# Environment variables; see docs/reference/settings.md. Passwords belong into the Secrets.
# A process refuses an unknown name, which stops an upgrade at its first pod.
settings:
  # For silos, gateways, the vault process and all jobs.
  all: {}
  silo: {}
  gateway: {}
  # Also for the pruner.
  vault: {}

# The sizes are for 100,000 subscribers.
silo:
  replicas: 3
  # Without a CPU limit, .NET would size its threads, and the service its queues, for all cores of the machine.
  processors: 4
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 2Gi}

gateway:
  replicas: 2
  processors: 4
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 2Gi}

collector:
  schedule: "23 2 * * *"

pruner:
  schedule: "17 3 1 * *"
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1Gi}

restore:
  shards: 8
  # How many run at once. Default: all.
  parallelism: 0
  # Of each shard.
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 1Gi}
  scratch: 64Gi

# A new version beside the running one; see docs/operate/kubernetes.md.
canary:
  # Its tag starts new silos.
  tag: ""
  # Starts new gateways too.
  gateways: false
  # Their share of the requests.
  percent: 0
  # Stops the new silos, and takes the new gateways out of the route.
  stopped: false

# False if another release in this Kubernetes cluster has created them.
priorityClasses: true

# For all pods.
nodeSelector: {}
tolerations: []
