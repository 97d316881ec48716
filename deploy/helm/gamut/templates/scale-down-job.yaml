# Runs before every upgrade and rollback, because a rollback uses the hooks that were rendered for
# the earlier revision, when it was not known from how many replicas it would start.
# Tools that ignore Helm hooks must let this Job complete before they apply the other objects.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "gamut.metadata" (list . "-scale-down") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        {{- include "gamut.releaseLabels" . | nindent 8 }}
        app.kubernetes.io/component: scale-down
        {{- with merge (dict) .Values.scaleDown.podLabels .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.scaleDown.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "gamut.podSettings" . | nindent 6 }}
      {{- with .Values.nodeAffinity }}
      affinity:
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
      {{- end }}
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      containers:
        - name: scale-down
          {{- include "gamut.containerSettings" . | nindent 10 }}
          command:
            - bash
            - -c
            # Kubernetes reduces $$ to $, and would otherwise expand $(NAME).
            - |
              {{- .Files.Get "files/scale-down.sh" | replace "$" "$$" | nindent 14 }}
          env:
            - name: STATEFUL_SET
              value: {{ include "gamut.name" . }}
            - name: DOMAIN
              value: {{ include "gamut.domain" . }}
            - name: SEEDS
              value: {{ include "gamut.seeds" . }}
            - name: STALL_SECONDS
              value: {{ .Values.scaleDown.stallSeconds | quote }}
            - name: SHUTDOWN_DELAY_SECONDS
              value: {{ .Values.shutdownDelaySeconds | quote }}
            - name: REPLICAS
              value: {{ .Values.replicas | quote }}
            - name: FIXED_SETTINGS
              value: {{ include "gamut.fixedSettings" . | quote }}
            - name: PERSISTENCE
              value: {{ toJson .Values.persistence | quote }}
            - name: POD_CHECKSUM
              value: {{ include "gamut.pod" . | sha256sum | quote }}
            - name: INSTALLED_POD_CHECKSUM
              valueFrom:
                configMapKeyRef: {name: {{ include "gamut.name" . }}-installed, key: podChecksum, optional: true}
            - name: INSTALLED_PERSISTENCE
              valueFrom:
                configMapKeyRef: {name: {{ include "gamut.name" . }}-installed, key: persistence, optional: true}
            - name: INSTALLED_REPLICAS
              valueFrom:
                configMapKeyRef: {name: {{ include "gamut.name" . }}-installed, key: replicas, optional: true}
            - name: INSTALLED_FIXED_SETTINGS
              valueFrom:
                configMapKeyRef: {name: {{ include "gamut.name" . }}-installed, key: fixedSettings, optional: true}
            {{- if .Values.tls.enabled }}
            - name: GAMUT_CREDENTIALS
              value: /etc/gamut/admin
            - name: TLS_SOURCE
              value: {{ include "gamut.tlsSource" . }}
            {{- with .Values.tls.previousSource }}
            - name: PREVIOUS_TLS_SOURCE
              value: {{ . }}
            {{- end }}
            - name: INSTALLED_TLS_SOURCE
              valueFrom:
                configMapKeyRef: {name: {{ include "gamut.name" . }}-installed, key: tlsSource, optional: true}
            {{- end }}
          resources:
            {{- /* A ResourceQuota requires the same kinds of limits and requests of every pod. */}}
            {{- $nodes := .Values.resources | default dict }}
            {{- $requests := merge (dict "cpu" "100m" "memory" "256Mi") (pick ($nodes.requests | default dict) "ephemeral-storage") }}
            {{- $limits := merge (dict "memory" "512Mi") (pick ($nodes.limits | default dict) "cpu" "ephemeral-storage") }}
            {{- .Values.scaleDown.resources | default (dict "requests" $requests "limits" $limits) | toYaml | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.enabled }}
            - {name: admin, mountPath: /etc/gamut/admin, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.enabled }}
        - name: admin
          secret:
            secretName: {{ include "gamut.adminSecret" . }}
            defaultMode: 288 # 0440
            optional: true
        {{- end }}
