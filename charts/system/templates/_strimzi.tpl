{{/* Scheduling fields of Strimzi's pods, like `service.scheduling`. Strimzi has no nodeSelector, so that becomes a node affinity. */}}
{{- define "platform.strimziScheduling" -}}
{{- $pod := include "service.scheduling" (list .Values.kafka .Values.global list) | fromYaml -}}
{{- $labels := list -}}
{{- range $label, $value := $pod.nodeSelector }}{{ $labels = append $labels (dict "key" $label "operator" "In" "values" (list $value)) }}{{ end -}}
{{- if $labels -}}
{{- $affinity := $pod.affinity | default dict -}}
{{- $terms := list -}}
{{- range dig "nodeAffinity" "requiredDuringSchedulingIgnoredDuringExecution" "nodeSelectorTerms" (list dict) $affinity -}}
{{- $terms = append $terms (set . "matchExpressions" (concat (.matchExpressions | default list) $labels)) -}}
{{- end -}}
{{- $required := dict "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) -}}
{{- $_ := set (unset $pod "nodeSelector") "affinity" (mergeOverwrite $affinity (dict "nodeAffinity" $required)) -}}
{{- end -}}
{{- include "service.pullSecrets" . }}
{{- if $pod }}
{{ toYaml $pod }}
{{- end }}
{{- end }}

{{/* Strimzi sets no security context on its containers, and a namespace with the Pod Security Standard `restricted` would refuse them. */}}
{{- define "platform.strimziSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  runAsNonRoot: true
  capabilities: { drop: [ALL] }
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* Settings of the brokers that the platform depends on, from the values of `kafka`. */}}
{{- define "platform.kafkaConfig" -}}
auto.create.topics.enable: false
default.replication.factor: {{ .replication }}
min.insync.replicas: {{ .minInSyncReplicas }}
offsets.topic.replication.factor: {{ .replication }}
offsets.topic.num.partitions: 8
transaction.state.log.replication.factor: {{ .replication }}
transaction.state.log.min.isr: {{ .minInSyncReplicas }}
group.initial.rebalance.delay.ms: 0
{{- end }}

{{/*
Whether Kafka's listener lists its clients. Only a cluster on the user's own machine needs no registry, and `tradewind cluster up` installs
a Strimzi there that opens nothing.
*/}}
{{- define "platform.listsKafkaPeers" -}}
{{- if or .Values.kafka.networkPolicyPeers .Values.global.image.registry }}yes{{ end -}}
{{- end }}
