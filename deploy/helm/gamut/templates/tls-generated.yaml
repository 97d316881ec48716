{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) (not .Values.tls.certManager.enabled) }}
{{- /* Helm cannot put URIs in certificates. A node accepts these three common names instead. */}}
{{- $name := include "gamut.name" . }}
{{- $ca := dict }}
{{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name)).data }}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- if and (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) .Release.IsUpgrade }}
{{- fail (printf "the Secret %s-ca does not exist, and the running nodes would not trust a new CA. Restore it, or see \"Rotate the CA\" in docs/how-to/operate/kubernetes.md." $name) }}
{{- end }}
{{- $ca = genCA "gamut:ca" 3650 }}
{{- end }}
{{- $days := int .Values.tls.validityDays }}
{{- $node := genSignedCert "gamut:node" (include "gamut.certificateAddresses" . | fromJsonArray) (include "gamut.certificateHosts" . | fromJsonArray) $days $ca }}
{{- $admin := genSignedCert "gamut:admin" nil nil $days $ca }}
{{- $trusted := printf "%s\n%s\n" (trim $ca.Cert) (trim .Values.tls.extraCas) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "gamut.metadata" (list . "-ca") | nindent 2 }}
  annotations:
    # Outlives the release, as the volumes do, so that clients can keep their ca.crt.
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
{{- range $suffix, $certificate := dict "-tls" $node "-admin" $admin }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "gamut.metadata" (list $ $suffix) | nindent 2 }}
  annotations:
    # After a change of the source, pods mount this Secret until they are replaced.
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $trusted }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
{{- end }}
