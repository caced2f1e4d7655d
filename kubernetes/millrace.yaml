---
# Source: millrace/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: "millrace"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: "millrace"
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}, {port: 8081}, {port: 5432}, {port: 9093}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: millrace
              app.kubernetes.io/instance: "millrace"
        - {"podSelector":{}}

---
# Source: millrace/templates/pipelines.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: "millrace"
data:
  millrace.yaml: "{}"
  revenue.sql: |
    CREATE TABLE sales (country text, amount numeric(10, 2)) WITH (connector = 'kafka');
    CREATE TABLE revenue AS SELECT country, SUM(amount) AS revenue FROM sales GROUP BY country;
---
# Source: millrace/templates/pipelines.yaml
apiVersion: v1
kind: Service
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: "millrace"
spec:
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: "millrace"
    app.kubernetes.io/component: pipelines
  ports:
    - {name: api, port: 8080}
    - {name: registry, port: 8081}
    - {name: sql, port: 5432}
    - {name: kafka, port: 9093}

---
# Source: millrace/templates/pipelines.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: "millrace"
  annotations:
    millrace/immutable-values: storage.size=20Gi,storage.className=,podManagementPolicy=OrderedReady
spec:
  replicas: 1 # a pipeline runs in one process
  serviceName: millrace
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: "millrace"
      app.kubernetes.io/component: pipelines
  template:
    metadata:
      labels:
        app.kubernetes.io/name: millrace
        app.kubernetes.io/instance: "millrace"
        app.kubernetes.io/component: pipelines
      annotations:
        checksum/settings: "44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a" # they are read at the start only
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      containers:
        - name: millrace
          args:
            - up
            - --host=0.0.0.0
            - --outside-name=millrace.millrace.svc
            - --allow-host=millrace.millrace,millrace.millrace.svc
            - --secure=/etc/millrace/secure
            - --no-local-trust
          image: "millrace:0.1.0-SNAPSHOT"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          startupProbe: # after a crash, a broker goes through its log first
            httpGet: {path: /health/live, port: 8080}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: 8080}
            timeoutSeconds: 5
            failureThreshold: 6
          env:
            - {name: JAVA_TOOL_OPTIONS, value: "-XX:MaxRAMPercentage=65 -Dmillrace.cache=/data/.millrace/plans"}
          readinessProbe:
            httpGet: {path: /ready, port: 8080}
            periodSeconds: 2
            failureThreshold: 15 # a table that is being read anew is no reason to cut producers off
          resources: {"limits":{"memory":"4Gi"},"requests":{"cpu":"1","memory":"4Gi"}}
          volumeMounts:
            - {name: sql, mountPath: /data}
            - {name: state, mountPath: /data/.millrace}
            - {name: tmp, mountPath: /tmp}
            - {name: secure, mountPath: /etc/millrace/secure, readOnly: true}
      volumes:
        - {name: sql, configMap: {name: millrace}}
        - {name: tmp, emptyDir: {}}
        - {name: secure, secret: {secretName: "millrace-secure"}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
