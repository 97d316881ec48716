# The installed revision, as validate.yaml and the scale-down Job see it before the next is applied.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "gamut.metadata" (list . "-installed") | nindent 2 }}
data:
  replicas: {{ .Values.replicas | quote }}
  podChecksum: {{ include "gamut.pod" . | sha256sum | quote }}
  persistence: {{ toJson .Values.persistence | quote }}
  fixedSettings: {{ include "gamut.fixedSettings" . | quote }}
  tlsSource: {{ include "gamut.tlsSource" . }}
