{{- $login := ternary .Values.broker.loginSecret "" (ne .Values.broker.address "") -}}
{{- $standby := (.Values.standby).enabled -}}
{{- if and $standby (not (and .Values.broker.address (get (.Values.settings | default dict) "state-store"))) -}}
{{- fail "The two pods of standby.enabled share only a broker and a state store. Set broker.address, and settings.state-store to s3://BUCKET/PREFIX." -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
data:
  millrace.yaml: {{ toYaml .Values.settings | quote }}
  {{- range $name, $sql := .Values.pipelines }}
  {{- dict (print $name ".sql") $sql | toYaml | nindent 2 }}
  {{- end }}
{{- with .Values.dashboards }}
---
apiVersion: v1
kind: ConfigMap # of their own, since a ConfigMap has no subfolders
metadata:
  name: {{ $.Release.Name }}-dashboards
  {{- include "millrace.metadata" (list $ dict) | nindent 2 }}
data:
  {{- range $name, $text := . }}
  {{- dict (print $name ".yaml") $text | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  {{- include "millrace.metadata" (list . (dict "millrace/immutable-values" (include "millrace.immutableValues" .))) | nindent 2 }}
spec:
  {{- if $standby }}
  replicas: 2 # only the leader is ready, so the Service leads to it
  updateStrategy: # a rolling update would wait forever for the standby to be ready
    type: OnDelete
  {{- else }}
  replicas: 1 # a pipeline runs in one process
  {{- end }}
  serviceName: {{ .Release.Name }}
  {{- with include "millrace.podManagementPolicy" . }}
  podManagementPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
      app.kubernetes.io/component: pipelines
  template:
    metadata:
      labels: {{- include "millrace.podLabels" . | nindent 8 }}
        app.kubernetes.io/component: pipelines
      annotations:
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
        checksum/settings: {{ toYaml .Values.settings | sha256sum | quote }} # they are read at the start only
    spec: {{- include "millrace.pod" . | nindent 6 }}
      {{- if $standby }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "millrace.labels" . | nindent 20 }}
                    app.kubernetes.io/component: pipelines
      {{- end }}
      containers:
        - name: millrace
          args:
            - up
            {{- if $standby }}
            - --standby
            {{- end }}
            {{- include "millrace.doors" (list . .Release.Name) | nindent 12 }}
            {{- with .Values.broker.address }}
            - --broker={{ . }}
            {{- end }}
            {{- if $login }}
            - --broker-config=/etc/millrace/broker/client.properties
            {{- end }}
          {{- include "millrace.container" . | nindent 10 }}
          readinessProbe:
            httpGet: {path: /ready, port: 8080}
            periodSeconds: 2
            failureThreshold: 15 # a table that is being read anew is no reason to cut producers off
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: sql, mountPath: /data}
            - {name: state, mountPath: /data/.millrace}
            {{- if .Values.dashboards }}
            - {name: dashboards, mountPath: /data/dashboards}
            {{- end }}
            {{- include "millrace.mounts" (list . $login) | nindent 12 }}
      volumes:
        - {name: sql, configMap: {name: {{ .Release.Name }}}}
        {{- if .Values.dashboards }}
        - {name: dashboards, configMap: {name: {{ .Release.Name }}-dashboards}}
        {{- end }}
        {{- include "millrace.volumes" (list . $login) | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  selector: {{- include "millrace.labels" . | nindent 4 }}
    app.kubernetes.io/component: pipelines
  ports:
    - {name: api, port: 8080}
    - {name: registry, port: 8081}
    - {name: sql, port: 5432}
    {{- if not .Values.broker.address }}
    - {name: kafka, port: 9093}
    {{- end }}
