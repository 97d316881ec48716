# Gives each pod its host name. Nodes must reach each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "gamut.metadata" (list . "-nodes") | nindent 2 }}
    app.kubernetes.io/component: node
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "gamut.nodeLabels" . | nindent 4 }}
  ports:
    {{- include "gamut.servicePorts" . | nindent 4 }}
---
# Balances clients over the ready nodes.
apiVersion: v1
kind: Service
metadata:
  {{- include "gamut.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "gamut.nodeLabels" . | nindent 4 }}
  ports:
    {{- include "gamut.servicePorts" . | nindent 4 }}
