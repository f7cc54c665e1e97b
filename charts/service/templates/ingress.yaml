{{- if and (eq .Values.workload "Deployment") .Values.ingress.enabled }}
{{- $ingress := .Values.ingress }}
{{- $prefix := include "service.pathPrefix" . }}
{{- $path := ternary $prefix (print $prefix $ingress.path) (and (ne $prefix "") (eq $ingress.path "/")) }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.ingressClassName }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with $ingress.tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range $ingress.hosts | default (list "") }}
    - http:
        paths:
          - path: {{ $path }}
            pathType: {{ $ingress.pathType }}
            backend: { service: { name: {{ include "service.name" $ }}, port: { name: http } } }
      {{- with . }}
      host: {{ . | quote }}
      {{- end }}
    {{- end }}
{{- end }}
