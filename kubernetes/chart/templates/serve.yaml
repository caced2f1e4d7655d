{{- if .Values.serve.replicas }}
{{- $name := print .Release.Name "-serve" }}
{{- $login := .Values.serve.loginSecret | default .Values.broker.loginSecret }}
{{- if and .Values.security.secret (not .Values.broker.address) (not $login) }}
{{- fail "Pods that serve have to log in at the broker. Name a Secret with a client.properties in serve.loginSecret." }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  replicas: {{ .Values.serve.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
      app.kubernetes.io/component: serve
  template:
    metadata:
      labels: {{- include "millrace.podLabels" . | nindent 8 }}
        app.kubernetes.io/component: serve
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec: {{- include "millrace.pod" . | nindent 6 }}
      containers:
        - name: millrace
          args:
            - serve
            {{- include "millrace.doors" (list . $name) | nindent 12 }}
            - --broker={{ include "millrace.brokers" . }}
            {{- if $login }}
            - --broker-config=/etc/millrace/broker/client.properties
            {{- end }}
          {{- include "millrace.container" . | nindent 10 }}
          readinessProbe:
            httpGet: {path: /ready, port: 8080}
            periodSeconds: 2
            failureThreshold: 60 # while the broker restarts, readers get the rows that are there
          resources: {{ toJson .Values.serve.resources }}
          volumeMounts: {{- include "millrace.mounts" (list . $login) | nindent 12 }}
      volumes: {{- include "millrace.volumes" (list . $login) | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  sessionAffinity: ClientIP # a browser's login is known to one pod
  selector: {{- include "millrace.labels" . | nindent 4 }}
    app.kubernetes.io/component: serve
  ports:
    - {name: api, port: 8080}
    - {name: sql, port: 5432}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
      app.kubernetes.io/component: serve
{{- end }}
