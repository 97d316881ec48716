{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "gamut.metadata" (list . "") | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  jobLabel: app.kubernetes.io/name
  # Selects only the headless Service, so that each pod is scraped once.
  selector:
    matchLabels:
      {{- include "gamut.nodeLabels" . | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      relabelings:
        # A pod's address changes at every restart; its name does not.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "gamut.name" . }}-0.{{ include "gamut.domain" . }}
        ca:
          secret: {name: {{ include "gamut.nodeSecret" . }}, key: ca.crt}
      authorization:
        credentials: {name: {{ .Values.serviceMonitor.tokenSecret | quote }}, key: token}
      {{- end }}
{{- end }}
