{{- define "millrace.labels" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selectors cannot change, so they have the labels above only. Takes the chart's context and further labels. */}}
{{- define "millrace.labelsWith" -}}
{{- include "millrace.labels" (first .) }}
{{- range $name, $value := last . }}
{{- if has $name (list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component") }}
{{- fail (printf "The chart selects its pods by the label %s. Remove it from commonLabels and podLabels." $name) }}
{{- end }}
{{ quote $name }}: {{ quote $value }}
{{- end }}
{{- end }}

{{- define "millrace.podLabels" -}}
{{- include "millrace.labelsWith" (list . (merge dict (.Values.podLabels | default dict) (.Values.commonLabels | default dict))) }}
{{- end }}

{{/* The labels and annotations of an object. Takes the chart's context and the object's own annotations. */}}
{{- define "millrace.metadata" -}}
{{- $ := first . -}}
labels: {{- include "millrace.labelsWith" (list $ $.Values.commonLabels) | nindent 2 }}
{{- with merge dict (last . | default dict) ($.Values.commonAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* A standby is never ready, so with OrderedReady it would keep the other pod from being created. */}}
{{- define "millrace.podManagementPolicy" -}}
{{- if not (.Values.standby).enabled }}
{{- .Values.podManagementPolicy | default "" }}
{{- else if eq (.Values.podManagementPolicy | default "") "OrderedReady" }}
{{- fail "A standby is never ready, so standby.enabled needs podManagementPolicy=Parallel." }}
{{- else -}}
Parallel
{{- end }}
{{- end }}

{{/*
The values that Kubernetes does not let a StatefulSet change. It would refuse such an upgrade only after Helm has applied the new SQL.
They are compared as they were written, because Kubernetes stores a size such as 1024Gi as 1Ti.
*/}}
{{- define "millrace.immutableValues" -}}
{{- $policy := include "millrace.podManagementPolicy" . | default "OrderedReady" }}
{{- $wanted := printf "storage.size=%s,storage.className=%s,podManagementPolicy=%s" .Values.storage.size .Values.storage.className $policy }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "metadata" "annotations" "millrace/immutable-values" $wanted }}
{{- if ne $installed $wanted }}
{{- $delete := printf "kubectl -n %s delete statefulset %s --cascade=orphan" .Release.Namespace .Release.Name }}
{{- fail (printf "A StatefulSet cannot change from %s to %s. Keep these values, or first run '%s', which keeps the pod and its volume as they are." $installed $wanted $delete) }}
{{- end }}
{{- $wanted }}
{{- end }}

{{- define "millrace.serviceAccountName" -}}
{{- .Values.serviceAccountName | default (ternary .Release.Name "" (not (empty .Values.createServiceAccount))) }}
{{- end }}

{{/* Where other pods find the brokers. */}}
{{- define "millrace.brokers" -}}
{{ .Values.broker.address | default (printf "%s.%s.svc:9093" .Release.Name .Release.Namespace) }}
{{- end }}

{{/* How a process lets others in. Takes the chart's context and the name of its Service. */}}
{{- define "millrace.doors" -}}
{{- $ := first . -}}
{{- $name := printf "%s.%s" (last .) $.Release.Namespace -}}
- --host=0.0.0.0
- --outside-name={{ $name }}.svc
- --allow-host={{ concat (list $name (print $name ".svc")) $.Values.security.hosts | join "," }}
{{- if $.Values.security.secret }}
- --secure=/etc/millrace/secure
- --no-local-trust # the proxy of a service mesh passes connections on from a loopback address
{{- else if $.Values.security.insecure }}
- --insecure
{{- else }}
{{- fail "Nobody would be asked for a login. Name a Secret with the files of 'millrace secure' in security.secret, or set security.insecure=true." }}
{{- end }}
{{- end }}

{{- define "millrace.pod" -}}
{{- with include "millrace.serviceAccountName" . -}}
serviceAccountName: {{ . | quote }}
{{ end -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "millrace.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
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
  {{- range .Values.env }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* Both take the chart's context and the Secret with the login at the brokers. */}}
{{- define "millrace.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if (first .).Values.security.secret }}
- {name: secure, mountPath: /etc/millrace/secure, readOnly: true}
{{- end }}
{{- if last . }}
- {name: login, mountPath: /etc/millrace/broker, readOnly: true}
{{- end }}
{{- end }}

{{- define "millrace.volumes" -}}
- {name: tmp, emptyDir: {}}
{{- with (first .).Values.security.secret }}
- {name: secure, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- with last . }}
- {name: login, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- end }}
