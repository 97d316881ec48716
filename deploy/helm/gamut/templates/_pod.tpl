{{/* The pod of a node. Any change of it restarts all nodes. */}}
{{- define "gamut.pod" -}}
{{- $scheme := ternary "HTTPS" "HTTP" .Values.tls.enabled -}}
metadata:
  labels:
    {{- include "gamut.nodeLabels" . | nindent 4 }}
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "gamut.podSettings" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ add 60 .Values.shutdownDelaySeconds }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.zones.required }}
      labelSelector:
        matchLabels:
          {{- include "gamut.nodeLabels" . | nindent 10 }}
  affinity:
    {{- with .Values.nodeAffinity }}
    nodeAffinity:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "gamut.nodeLabels" . | fromYaml)) }}
    podAntiAffinity:
      {{- if .Values.hosts.required }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - {{ toYaml $term | indent 10 | trim }}
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            {{- toYaml $term | nindent 12 }}
      {{- end }}
  containers:
    - name: gamut
      {{- include "gamut.containerSettings" . | nindent 6 }}
      args: [serve]
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        # Stops a rollout at a pod that cannot reach a quorum.
        - name: GAMUT_POD_REVISION
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['controller-revision-hash']
        - name: GAMUT_HOST
          value: $(POD_NAME).{{ include "gamut.domain" . }}
        {{- if eq (int .Values.replicas) 1 }}
        - name: GAMUT_SINGLE_NODE
          value: "true"
        {{- else }}
        - name: GAMUT_SEEDS
          value: {{ include "gamut.seeds" . }}
        {{- end }}
        {{- if .Values.zones.asSites }}
        # Empty, and therefore unset, if Kubernetes does not copy this label from the host.
        - name: GAMUT_SITE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        {{- end }}
        - name: GAMUT_SHUTDOWN_DELAY
          value: {{ .Values.shutdownDelaySeconds }}s
        - name: GAMUT_LOG_FORMAT
          value: {{ .Values.logFormat }}
        {{- with .Values.memory }}
        - name: GAMUT_MEMORY
          value: {{ int . | quote }}
        {{- end }}
        {{- with .Values.loops }}
        - name: GAMUT_LOOPS
          value: {{ int . | quote }}
        {{- end }}
        {{- with .Values.allowedOrigins }}
        - name: GAMUT_ALLOWED_ORIGINS
          value: {{ join "," . | quote }}
        {{- end }}
        {{- if .Values.redis.enabled }}
        - name: GAMUT_REDIS_PORT
          value: "7410"
        {{- with .Values.redis.databases }}
        - name: GAMUT_REDIS_DATABASES
          value: {{ join "," . | quote }}
        {{- end }}
        {{- end }}
        {{- if .Values.tls.enabled }}
        - name: GAMUT_TLS
          value: /etc/gamut/tls
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {name: native, containerPort: 7400}
        - {name: http, containerPort: 7401}
        {{- if .Values.redis.enabled }}
        - {name: redis, containerPort: 7410}
        {{- end }}
      startupProbe:
        httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 900
      livenessProbe:
        httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}
        {{- if gt (int .Values.replicas) 1 }}
        # Unlike minReadySeconds, this also delays evictions, and rollouts in every version.
        initialDelaySeconds: {{ .Values.readinessDelaySeconds }}
        {{- end }}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 2
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
        {{- if .Values.backupKeySecret }}
        - {name: backup, mountPath: /etc/gamut/backup, readOnly: true}
        {{- end }}
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.tls.enabled }}
        - {name: tls, mountPath: /etc/gamut/tls, readOnly: true}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- with .Values.backupKeySecret }}
    - name: backup
      secret:
        secretName: {{ . | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- if .Values.tls.enabled }}
    - name: tls
      secret:
        secretName: {{ include "gamut.nodeSecret" . }}
        defaultMode: 288 # 0440
    {{- end }}
{{- end }}
