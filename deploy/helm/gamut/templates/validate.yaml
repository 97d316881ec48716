{{- /* Rejects values that cannot work, and changes that the installed release cannot follow. */}}
{{- $name := include "gamut.name" . }}
{{- $tls := .Values.tls }}
{{- if eq (int .Values.replicas) 2 }}
{{- fail "replicas is 2, but two nodes tolerate no failure. Specify 1, or at least 3." }}
{{- end }}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) }}
{{- fail (printf "%s cannot name a StatefulSet and a Service. Choose a release name of at most 46 characters that starts with a letter and has no dot." $name) }}
{{- end }}
{{- $limit := dig "limits" "memory" "" (.Values.resources | default dict) }}
{{- if and .Values.memory $limit }}
{{- if gt (mulf .Values.memory 1048576) (include "gamut.bytes" $limit | float64) }}
{{- fail (printf "memory is %d MiB, which exceeds resources.limits.memory (%v). Raise the limit, or lower memory." (int .Values.memory) $limit) }}
{{- end }}
{{- end }}
{{- if and .Values.service.loadBalancerSourceRanges (ne .Values.service.type "LoadBalancer") }}
{{- fail "service.loadBalancerSourceRanges applies only to a load balancer. Set service.type=LoadBalancer." }}
{{- end }}
{{- range keys .Values.podLabels .Values.scaleDown.podLabels }}
{{- if hasKey (include "gamut.nodeLabels" $ | fromYaml) . }}
{{- fail (printf "the pod label %s is set by the chart. Choose another key." .) }}
{{- end }}
{{- end }}
{{- if and (not $tls.enabled) (or $tls.existingSecret $tls.existingAdminSecret $tls.certManager.enabled) }}
{{- fail "certificates are configured, but TLS is off. Set tls.enabled=true." }}
{{- end }}
{{- if ne (empty $tls.existingSecret) (empty $tls.existingAdminSecret) }}
{{- fail "tls.existingSecret and tls.existingAdminSecret must be set together." }}
{{- end }}
{{- if and $tls.existingSecret $tls.certManager.enabled }}
{{- fail "tls.existingSecret and tls.certManager.enabled are mutually exclusive." }}
{{- end }}
{{- if and $tls.extraCas (or $tls.existingSecret $tls.certManager.enabled) }}
{{- fail "tls.extraCas applies only to the chart's own CA. Add the certificates to ca.crt in your Secrets instead." }}
{{- end }}
{{- if and $tls.extraCas (not (contains "-----BEGIN CERTIFICATE-----" $tls.extraCas)) }}
{{- fail "tls.extraCas contains no PEM certificate. To pass a file, use --set-file tls.extraCas=FILE." }}
{{- end }}
{{- if and $tls.certManager.enabled (not $tls.certManager.issuerRef.name) }}
{{- fail "tls.certManager.issuerRef.name is required with cert-manager." }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled $tls.enabled (not .Values.serviceMonitor.tokenSecret) }}
{{- fail "with TLS, metrics require authentication. Set serviceMonitor.tokenSecret." }}
{{- end }}

{{- /* A rollback renders nothing, so files/scale-down.sh repeats the remaining checks. */}}
{{- with (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-installed" $name)).data }}
{{- if ne .fixedSettings (include "gamut.fixedSettings" $) }}
{{- fail (printf "the release was installed with %s, which cannot be changed. Specify the same values, or restore a backup into a new release." .fixedSettings) }}
{{- end }}
{{- if $tls.enabled }}
{{- $source := .tlsSource }}
{{- if not $source }}
{{- /* The chart of release 0.5.0 did not record the source. */}}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace (printf "%s-tls" $name) }}
{{- $source = "existingSecret" }}
{{- if dig "metadata" "labels" "helm.sh/chart" "" $secret | hasPrefix (printf "%s-" $.Chart.Name) }}{{ $source = "chart" }}{{ end }}
{{- if dig "metadata" "annotations" "cert-manager.io/certificate-name" "" $secret | eq (printf "%s-node" $name) }}
{{- $source = "certManager" }}
{{- /* That Secret can also be unused, or come from a Certificate outside the chart. */}}
{{- range lookup "apps/v1" "StatefulSet" $.Release.Namespace $name | dig "spec" "template" "spec" "volumes" list }}
{{- if and $tls.existingSecret (eq $tls.existingSecret (dig "secret" "secretName" "" .)) }}{{ $source = "existingSecret" }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- if not (has $source (list (include "gamut.tlsSource" $) $tls.previousSource)) }}
{{- fail (printf "the source of the certificates would change from %s to %s, and the nodes might not trust each other. Specify the installed tls values, or see \"Change the source\" in docs/how-to/operate/kubernetes.md." $source (include "gamut.tlsSource" $)) }}
{{- end }}
{{- end }}
{{- if and (eq (int $.Values.replicas) 1) (ne .replicas "1") }}
{{- fail (printf "a cluster of %s nodes cannot become a single node. Specify at least 3 replicas, or restore a backup into a new release." .replicas) }}
{{- end }}
{{- end }}

{{- /* Kubernetes would reject this change too, but only after the hook has removed nodes. */}}
{{- with (lookup "apps/v1" "StatefulSet" .Release.Namespace $name).metadata }}
{{- $installed := dig "annotations" "gamut/persistence" "" . }}
{{- if ne $installed (toJson $.Values.persistence) }}
{{- fail (printf "persistence is %s, which an upgrade cannot change. Specify the same values, or see \"Enlarge the volumes\" in docs/how-to/operate/kubernetes.md." $installed) }}
{{- end }}
{{- end }}
