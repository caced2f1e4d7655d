{{- if .Values.createServiceAccount -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "millrace.serviceAccountName" . | quote }}
  {{- include "millrace.metadata" (list . .Values.serviceAccountAnnotations) | nindent 2 }}
automountServiceAccountToken: false
{{- else if .Values.serviceAccountAnnotations }}
{{- fail "serviceAccountAnnotations needs createServiceAccount=true. Annotate an existing account with kubectl." }}
{{- end }}
