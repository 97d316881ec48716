{{/* The name of the StatefulSet and the client Service, and the prefix of all other names. */}}
{{- define "gamut.name" -}}
{{ .Release.Name }}{{ if not (contains "gamut" .Release.Name) }}-gamut{{ end }}
{{- end }}

{{/* The DNS domain of the pods. A node's identity is its host name in this domain. */}}
{{- define "gamut.domain" -}}
{{ include "gamut.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The addresses of the first three pods. They do not depend on the number of replicas, so scaling
restarts no pod. */}}
{{- define "gamut.seeds" -}}
{{- $seeds := list }}
{{- range until (min 3 .Values.replicas | int) }}
{{- $seeds = append $seeds (printf "%s-%d.%s:7400" (include "gamut.name" $) . (include "gamut.domain" $)) }}
{{- end }}
{{- join "," $seeds }}
{{- end }}

{{/* The settings that no upgrade or rollback may change. */}}
{{- define "gamut.fixedSettings" -}}
tls.enabled={{ .Values.tls.enabled }} clusterDomain={{ .Values.clusterDomain }}
{{- end }}

{{/* The source of the certificates, as tls.previousSource names it. */}}
{{- define "gamut.tlsSource" -}}
{{ if .Values.tls.existingSecret }}existingSecret{{ else if .Values.tls.certManager.enabled }}certManager{{ else }}chart{{ end }}
{{- end }}

{{/* The number of bytes in a Kubernetes quantity, such as 2Gi, 1.5G or 2e9. */}}
{{- define "gamut.bytes" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- $factors := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x400 "Mi" 0x100000 "Gi" 0x40000000 "Ti" 0x10000000000 "Pi" 0x4000000000000 "Ei" 0x1000000000000000 }}
{{- mulf (toString . | trimSuffix $unit) (get $factors $unit) }}
{{- end }}

{{- define "gamut.releaseLabels" -}}
app.kubernetes.io/name: gamut
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "gamut.nodeLabels" -}}
{{ include "gamut.releaseLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "gamut.labels" -}}
{{ include "gamut.releaseLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The metadata of an object. Takes a list of the root context and the suffix of the name. */}}
{{- define "gamut.metadata" -}}
{{- $root := first . -}}
name: {{ include "gamut.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "gamut.labels" $root | nindent 2 }}
{{- end }}

{{- define "gamut.nodeSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "gamut.name" .)) }}
{{- end }}

{{- define "gamut.adminSecret" -}}
{{ .Values.tls.existingAdminSecret | default (printf "%s-admin" (include "gamut.name" .)) }}
{{- end }}

{{/* The host names of the node certificate, as a JSON array. localhost serves forwarded ports. */}}
{{- define "gamut.certificateHosts" -}}
{{- $name := include "gamut.name" . }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := list (printf "*.%s" (include "gamut.domain" .)) $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) "localhost" }}
{{- $addresses := include "gamut.certificateAddresses" . | fromJsonArray }}
{{- range .Values.tls.extraHosts }}
{{- if not (has . $addresses) }}{{ $hosts = append $hosts . }}{{ end }}
{{- end }}
{{- toJson $hosts }}
{{- end }}

{{/* The IP addresses of the node certificate, as a JSON array. */}}
{{- define "gamut.certificateAddresses" -}}
{{- $addresses := list "127.0.0.1" }}
{{- range .Values.tls.extraHosts }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ end }}
{{- end }}
{{- toJson $addresses }}
{{- end }}

{{- define "gamut.servicePorts" -}}
- {name: native, port: 7400, targetPort: native}
- {name: http, port: 7401, targetPort: http}
{{- if .Values.redis.enabled }}
- {name: redis, port: 7410, targetPort: redis}
{{- end }}
{{- end }}

{{/* The parts of a pod that nodes and the scale-down Job share. */}}
{{- define "gamut.podSettings" -}}
{{- with .Values.serviceAccountName -}}
serviceAccountName: {{ . | quote }}
{{ end -}}
automountServiceAccountToken: false
# Service links would define variables such as GAMUT_PORT, which are settings of a node.
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- end }}

{{- define "gamut.containerSettings" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}
