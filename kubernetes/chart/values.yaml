image:
  repository: millrace # where you have pushed the image of the release
  tag: "" # default: the version of the chart
  pullSecrets: []

# SQL by the name of its pipeline: --set-file pipelines.revenue=shop/revenue.sql. A change takes effect without a restart.
pipelines: {}
# Dashboards by their name: --set-file dashboards.sales=shop/dashboards/sales.yaml.
dashboards: {}
# What millrace.yaml takes, such as {allow-ddl: true, set: {REGION: eu}}. Addresses and ports are the chart's.
settings: {}
# For ${env:NAME} in the SQL, in the form that containers take.
env: []

security:
  secret: "" # a Secret with users.json and server.pem of `millrace secure`
  insecure: false # instead: everybody whom the network policy lets through may do everything
  hosts: [] # further names by which the page is called, such as that of an Ingress

broker:
  address: "" # Kafka brokers of your own; default: one in the pod
  loginSecret: "" # a Secret with client.properties, if they ask for a login

# A second pod that takes over when the first fails. It needs broker.address and settings.state-store, and implies podManagementPolicy=Parallel.
# An upgrade then restarts no pod: delete the standby, and then the leader.
standby:
  enabled: false

storage: # can only be set at installation
  size: 20Gi # for state, and for the log of a broker in the pod
  className: ""

resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}
nodeSelector: {}
tolerations: []
serviceAccountName: "" # an existing one, such as one that is bound to a cloud role
createServiceAccount: false # creates it instead; its default name is that of the release
serviceAccountAnnotations: {} # of the created one, such as eks.amazonaws.com/role-arn
commonLabels: {} # on every object and pod
commonAnnotations: {} # on every object, but not on pods
podLabels: {}
podAnnotations: {}
podManagementPolicy: "" # Parallel lets a rollback replace a pod that never got ready; it can only be set at installation

# Pods that serve tables and run no pipeline.
serve:
  replicas: 0
  loginSecret: "" # a Secret with client.properties; default: that of the broker above
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}

networkPolicy:
  enabled: true
  from: # who may connect, beside the pods of this release
    - podSelector: {}

# KEDA scales your own Deployments by how far their consumer groups are behind.
keda:
  namespace: keda # where its operator runs, which has to reach the broker
  loginSecret: "" # a Secret with username, password and ca, for SCRAM-SHA-512 over TLS
  consumers: []
  # - {deployment: mailer, group: mailer, topic: notifications, lag: 1000, min: 1, max: 8}
