apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "gamut.metadata" (list . "") | nindent 2 }}
  annotations:
    gamut/persistence: {{ toJson .Values.persistence | quote }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "gamut.name" . }}-nodes
  # No node is ready until a majority runs. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # `kubectl scale` bypasses the drain, so a removed pod's volume may hold the only copy of data.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "gamut.nodeLabels" . | nindent 6 }}
  template:
    {{- include "gamut.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
