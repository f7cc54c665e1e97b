{{/*
Creates the cache of generated secrets. Each is read from the cluster if it exists there, and is otherwise generated once for all
charts of a rendering, so that the chart that reads a Secret sees the value that another chart writes. The cache is kept in
`.Release`, the only object that the charts share.
*/}}
{{- define "service.begin" -}}
{{- if not (hasKey .Release "kept") }}{{ $_ := set .Release "kept" dict }}{{ end -}}
{{- end }}

{{/* Whether the charts generate a Secret, which they do unless `global.secrets.existing` lists it. `(list scope name)` */}}
{{- define "service.generates" -}}
{{- $existing := (index . 0).Values.global.secrets.existing -}}
{{- if not (or (has "*" $existing) (has (index . 1) $existing)) -}}{{ include "service.refuseArgo" . }}yes{{- end -}}
{{- end }}

{{/* Argo CD renders without asking the cluster, so each sync would replace a generated Secret. Helm itself gets a list, if an empty one. `(list scope name)` */}}
{{- define "service.refuseArgo" -}}
{{- $scope := index . 0 -}}
{{- if and ($scope.Capabilities.APIVersions.Has "argoproj.io/v1alpha1") (not $scope.Release.asksCluster) -}}
{{- if not (lookup "v1" "Secret" $scope.Release.Namespace "") -}}
{{- fail (printf "under Argo CD, each sync would make new passwords and keys for the Secret %s: make the Secrets once, and set global.secrets.existing to [\"*\"] (docs/operate/gitops.md)" (index . 1)) -}}
{{- end -}}
{{- $_ := set $scope.Release "asksCluster" true -}}
{{- end -}}
{{- end }}

{{/* Returns a password. It is empty if the charts do not generate the Secret and cannot look it up. `(list scope secret key)` */}}
{{- define "service.password" -}}
{{- $scope := index . 0 -}}
{{- include "service.begin" $scope -}}
{{- $kept := $scope.Release.kept -}}
{{- $place := printf "%s/%s" (index . 1) (index . 2) -}}
{{- if not (hasKey $kept $place) -}}
{{- $there := dig "data" (index . 2) "" (lookup "v1" "Secret" $scope.Release.Namespace (index . 1) | default dict) | b64dec -}}
{{- if and (not $there) (include "service.generates" .) }}{{ $there = randAlphaNum 32 }}{{ end -}}
{{- $_ := set $kept $place $there -}}
{{- end -}}
{{ get $kept $place }}
{{- end }}

{{/* Key and certificate of the CA that signs the certificates of the platform's own servers, as JSON. */}}
{{- define "service.authority" -}}
{{- include "service.begin" . -}}
{{- $kept := .Release.kept -}}
{{- if not (hasKey $kept "authority") -}}
{{- $there := dig "data" dict (lookup "v1" "Secret" .Release.Namespace "servers-authority" | default dict) -}}
{{- if hasKey $there "tls.crt" -}}
{{- $_ := set $kept "authority" (dict "tls.crt" (get $there "tls.crt" | b64dec) "tls.key" (get $there "tls.key" | b64dec)) -}}
{{- else if include "service.generates" (list . "servers-authority") -}}
{{- $made := genCA "Tradewind servers" (int .Values.global.authorityDays) -}}
{{- $_ := set $kept "authority" (dict "tls.crt" $made.Cert "tls.key" $made.Key) -}}
{{- else -}}
{{- fail "global.secrets.existing: where the cluster cannot be asked for servers-authority, nothing can be signed by it: name servers-ca, postgres-tls and rabbitmq-tls too" -}}
{{- end -}}
{{- end -}}
{{ toJson $kept.authority }}
{{- end }}

{{/* The key that signs tokens of the platform's own issuer. */}}
{{- define "service.identity" -}}
{{- include "service.begin" . -}}
{{- $kept := .Release.kept -}}
{{- if not (hasKey $kept "identity") -}}
{{- $_ := set $kept "identity" (dig "data" "private.pem" "" (lookup "v1" "Secret" .Release.Namespace "identity" | default dict) | b64dec | default (genPrivateKey "ed25519")) -}}
{{- end -}}
{{ $kept.identity }}
{{- end }}

{{/*
The value of a key in a Secret: the value that the charts generate, or else the one in the cluster, if that can be looked up.
`(list scope secret key)`
*/}}
{{- define "service.content" -}}
{{- $scope := index . 0 -}}
{{- $there := lookup "v1" "Secret" $scope.Release.Namespace (index . 1) | default dict -}}
{{- $ours := and (include "service.generates" .) (or (not $there) (eq (dig "metadata" "labels" "app.kubernetes.io/part-of" "" $there) "tradewind")) -}}
{{- if and $ours (eq (index . 1) "servers-ca") -}}
{{ get (include "service.authority" $scope | fromJson) "tls.crt" }}
{{- else if and $ours (eq (index . 1) "identity") -}}
{{ include "service.identity" $scope }}
{{- else if and $ours (eq (index . 1) "callers") (eq (index . 2) "secret") -}}
{{ include "service.password" . }}
{{- else if and $ours (hasSuffix "-program-credentials" (index . 1)) (eq (index . 2) "TRADEWIND_SECRET") -}}
{{ include "service.password" . }}
{{- else -}}
{{ dig "data" (index . 2) "" $there }}
{{- end -}}
{{- end }}

{{/* Annotations of a resource that holds data, or the key to data. Helm, Argo CD and Flux each prune unless they find their own. */}}
{{- define "service.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}
