{{- if .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "gamut.metadata" (list . "-node") | nindent 2 }}
spec:
  secretName: {{ include "gamut.nodeSecret" . }}
  commonName: {{ include "gamut.name" . }}
  dnsNames: {{ include "gamut.certificateHosts" . }}
  ipAddresses: {{ include "gamut.certificateAddresses" . }}
  uris: ["gamut:node"]
  # Nodes are clients of each other.
  usages: [digital signature, server auth, client auth]
  duration: {{ mul 24 .Values.tls.validityDays }}h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "gamut.metadata" (list . "-admin") | nindent 2 }}
spec:
  secretName: {{ include "gamut.adminSecret" . }}
  commonName: admin
  uris: ["gamut:admin"]
  usages: [digital signature, client auth]
  duration: {{ mul 24 .Values.tls.validityDays }}h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
{{- end }}
