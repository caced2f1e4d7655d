{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  {{- include "millrace.metadata" (list . dict) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "millrace.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}, {port: 8081}, {port: 5432}, {port: 9093}]
      from:
        - podSelector:
            matchLabels: {{- include "millrace.labels" . | nindent 14 }}
        {{- range .Values.networkPolicy.from }}
        - {{ toJson . }}
        {{- end }}
    {{- if .Values.keda.consumers }}
    - ports: [{port: 9093}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote .Values.keda.namespace }}}
    {{- end }}
{{- end }}
