{{- $login := .Values.keda.loginSecret }}
{{- if and .Values.keda.consumers .Values.security.secret (not .Values.broker.address) (not $login) }}
{{- fail "KEDA has to log in at the broker. Name a Secret with username, password and ca in keda.loginSecret." }}
{{- end }}
{{- if $login }}
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ .Release.Name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  secretTargetRef:
    {{- range list "username" "password" "ca" }}
    - {parameter: {{ . }}, name: {{ quote $login }}, key: {{ . }}}
    {{- end }}
{{- end }}
{{- range .Values.keda.consumers }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ .deployment }}
  {{- include "millrace.metadata" (list $ dict) | nindent 2 }}
spec:
  scaleTargetRef: {name: {{ .deployment }}}
  minReplicaCount: {{ dig "min" 1 . }}
  maxReplicaCount: {{ dig "max" 8 . }}
  triggers:
    - type: kafka
      metadata:
        bootstrapServers: {{ include "millrace.brokers" $ | quote }}
        consumerGroup: {{ quote .group }}
        topic: {{ quote .topic }}
        lagThreshold: {{ dig "lag" 1000 . | int | quote }}
        {{- if $login }}
        sasl: scram_sha512
        tls: enable
      authenticationRef: {name: {{ $.Release.Name }}}
        {{- end }}
{{- end }}
