{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
# A partition with three replicas tolerates one missing node, however large the cluster is.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "gamut.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "gamut.nodeLabels" . | nindent 6 }}
{{- end }}
