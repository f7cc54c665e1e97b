{{/* All alerts. Each has its section in docs/reference/alerts.md. */}}
{{- define "platform.alerts" -}}
{{- $here := printf "namespace=%q" .Release.Namespace }}
{{- include "platform.podAlerts" . }}
{{- include "platform.operatorAlerts" . }}
{{- include "platform.brokerAlerts" . }}
- alert: TradewindServiceInactive
  expr: sum by (service) (service_active{ {{- $here }}}) == 0
  for: 5m
  labels: { severity: critical }
  annotations: { summary: "No process of {{ "{{ $labels.service }}" }} takes requests" }
- alert: TradewindStoreBehindLog
  expr: max by (service) (store_behind_log{ {{- $here }}}) > 0
  labels: { severity: critical }
  annotations: { summary: "The database of {{ "{{ $labels.service }}" }} is behind its log: tradewind recover" }
- alert: TradewindLogBehindStore
  expr: max by (service) (log_behind_store{ {{- $here }}}) > 0
  labels: { severity: critical }
  annotations: { summary: "The log has lost events of {{ "{{ $labels.service }}" }}: tradewind recover" }
- alert: TradewindStoreUnchecked
  expr: max by (service) (store_unchecked{ {{- $here }}}) > 0
  for: 10m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} cannot compare its database with its log" }
- alert: TradewindFiguresMissing
  expr: max by (service, source) (metrics_source_readable{ {{- $here }}}) == 0
  for: 5m
  labels: { severity: warning }
  annotations: { summary: "No process of {{ "{{ $labels.service }}" }} can read its figures of {{ "{{ $labels.source }}" }}, so their alerts are blind" }
- alert: TradewindRequestsFail
  expr: >-
    sum(rate(http_requests_total{ {{- $here }}, service="gateway", status=~"5.."}[5m])) / sum(rate(http_requests_total{ {{- $here }}, service="gateway"}[5m])) > 0.01
    and sum(increase(http_requests_total{ {{- $here }}, service="gateway", status=~"5.."}[1h])) >= {{ .Values.alerts.minimumFailures }}
  for: 5m
  labels: { severity: critical }
  annotations: { summary: "More than one request in a hundred fails" }
{{- include "platform.budgetAlerts" . }}
{{- include "platform.own.alerts" . }}
{{- include "platform.postgresAlerts" . }}
- alert: TradewindStepWaits
  expr: >-
    max by (step) (saga_oldest_step_seconds{ {{- $here }}}) > 300
    unless on (step) max by (step) (sagas_in_progress{ {{- $here }}, waits_for="operator"}) > 0
  for: 1m
  labels: { severity: warning }
  annotations:
    summary: >-
      A saga has waited for {{ "{{ $labels.step }}" }} for {{ "{{ $value | humanizeDuration }}" }}
      {{ "{{-" }} with printf `max(sagas_in_progress{ {{- $here }}, step=%q, waits_for="answer"})` $labels.step | query {{ "}}" }}. Sagas at that step: {{ "{{ . | first | value }}{{ end }}" }}
- alert: TradewindSagasTimeOut
  expr: sum by (saga, step) (increase(sagas_timed_out_total{ {{- $here }}, waits_for="answer"}[15m])) > 0
  labels: { severity: warning }
  annotations: { summary: "About {{ "{{ $value | printf `%.0f` }}" }} of the saga {{ "{{ $labels.saga }}" }} were cancelled in 15 minutes, since {{ "{{ $labels.step }}" }} had no answer in time" }
- alert: TradewindProviderDown
  expr: max by (worker) (worker_state{ {{- $here }}, state="probing"}) > 0
  for: 5m
  labels: { severity: warning }
  annotations: { summary: "The calls of {{ "{{ $labels.worker }}" }} fail, and its commands wait: tradewind workers list" }
- alert: TradewindWorkerPaused
  expr: max by (worker) (worker_state{ {{- $here }}, state="paused"}) > 0
  for: 15m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.worker }}" }} is still paused: tradewind workers list" }
- alert: TradewindCommandsKeepFailing
  expr: max by (worker) (worker_commands_oldest_seconds{ {{- $here }}}) > 900 and on (worker) worker_commands{ {{- $here }}, state="retry"} > 0
  for: 5m
  labels: { severity: warning }
  annotations: { summary: "Some commands of {{ "{{ $labels.worker }}" }} keep failing: tradewind workers list" }
- alert: TradewindSagaParked
  expr: increase(sagas_parked_total{ {{- $here }}}[15m]) > 0
  labels: { severity: warning }
  annotations: { summary: "A saga needs a person: tradewind sagas list" }
- alert: TradewindSagaWaits
  expr: max by (step) (sagas_in_progress{ {{- $here }}, waits_for="operator"}) > 0
  for: 15m
  labels: { severity: warning }
  annotations: { summary: "Sagas still need a person, at {{ "{{ $labels.step }}" }}: tradewind sagas list" }
# The error is looked up for the summary, and is no label of the alert, so that another text does not begin a new alert.
- alert: TradewindSagaOverdue
  expr: >-
    max by (step, queue) (sagas_overdue{ {{- $here }}}) > 0
    unless on (queue) label_replace(worker_state{ {{- $here }}, state=~"paused|probing"} > 0, "queue", "$1", "worker", "(.+)")
  for: 1m
  labels: { severity: warning }
  annotations:
    summary: >-
      Sagas need a person, at {{ "{{ $labels.step }}" }}: tradewind sagas list --needs-operator
      {{ "{{-" }} with printf `topk(1, command_last_failure_timestamp_seconds{ {{- $here }}, queue=%q})` $labels.queue | query {{ "}}" }}. Last error: {{ "{{ . | first | label `error` }}{{ end }}" }}
- alert: TradewindCanaryAborted
  expr: max by (deployment, why) (canary_phase{ {{- $here }}, phase="Aborted"}) > 0
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.deployment }}" }} runs its previous release. {{ "{{ $labels.why }}" }}" }
- alert: TradewindOutboxWaits
  expr: max by (service, lane) (outbox_oldest_seconds{ {{- $here }}}) > 60
  for: 2m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} has not published its outbox ({{ "{{ $labels.lane }}" }}) for {{ "{{ $value | humanizeDuration }}" }}" }
- alert: TradewindNobodyPublishes
  expr: sum by (service, lane) (outbox_leader{ {{- $here }}}) == 0
  for: 2m
  labels: { severity: critical }
  annotations: { summary: "No process of {{ "{{ $labels.service }}" }} publishes its outbox ({{ "{{ $labels.lane }}" }})" }
- alert: TradewindWorkerHangs
  expr: sum by (worker) (worker_calls_overdue{ {{- $here }}}) > 0
  for: 2m
  labels: { severity: warning }
  annotations: { summary: "Calls of the worker {{ "{{ $labels.worker }}" }} do not return" }
- alert: TradewindDeadLetters
  expr: max by (queue) (tasks_messages{ {{- $here }}, state="dead"}) > 0
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.queue }}" }} has dead letters: tradewind dead-letters list" }
- alert: TradewindRecordsParked
  expr: max by (service) (parked_records{ {{- $here }}}) > 0
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} cannot handle records of the log: tradewind parked list" }
# Kafka cannot remove partitions, so this alert ends by itself after a day.
- alert: TradewindPartitionsChanged
  expr: >-
    max by (topic) (log_topic_partitions{ {{- $here }}} != log_topic_partitions_expected{ {{- $here }}})
    unless max by (topic) (log_topic_partitions{ {{- $here }}}) == max by (topic) (log_topic_partitions{ {{- $here }}} offset 1d)
  labels: { severity: warning }
  annotations: { summary: "The number of partitions of {{ "{{ $labels.topic }}" }} has changed to {{ "{{ $value }}" }}" }
# A breaker stays open when calls stop, so the alert also requires refused calls. Prometheus renames the metric's own label `service`,
# the called service, to `exported_service`.
- alert: TradewindBreakerOpen
  expr: >-
    min by (service, exported_service) (balancer_breaker_state{ {{- $here }}, state="closed"}) == 0
    and sum by (service, exported_service) (increase(balancer_refused_total{ {{- $here }}, reason="breaker-open"}[5m])) > 0
  for: 5m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} has stopped calling {{ "{{ $labels.exported_service }}" }}" }
# A program has no metrics of ours. Its callers report on it while they call it, and kube-state-metrics at any time.
- alert: TradewindProgramDown
  expr: >-
    max by (program) (program_failed_calls{ {{- $here }}}) >= 3
    or max by (program) (label_replace(kube_deployment_status_replicas_available{ {{- $here }}, deployment=~".+-program"}, "program", "$1", "deployment", "(.+)")) == 0
  for: 1m
  labels: { severity: critical }
  annotations: { summary: "{{ "{{ $labels.program }}" }} does not answer" }
- alert: TradewindSourceUnread
  expr: max by (group) (source_reachable{ {{- $here }}} or source_subscribed{ {{- $here }}}) == 0
  for: 5m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.group }}" }} does not reach its topic" }
- alert: TradewindSourceGap
  expr: time() - max by (group) (source_gap_timestamp_seconds{ {{- $here }}} > 0) < 24 * 3600
  for: 1m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.group }}" }} may have missed records of its topic" }
- alert: TradewindRetentionOverdue
  expr: min by (service) (retention_overdue_seconds{ {{- $here }}}) > 6 * 3600
  for: 30m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} keeps data beyond its retention" }
{{- $pending := printf "retention_pending_until_timestamp_seconds{%s}" $here }}
{{- $doomed := printf "max(retention_pending_before_timestamp_seconds{%s} and %s == %%f)" $here $pending }}
- alert: TradewindRetentionPending
  expr: max by (service) ({{ $pending }}) > 0
  for: 1m
  labels: { severity: warning }
  annotations:
    summary: >-
      From {{ "{{ $value | humanizeTimestamp }}" }} on, a new retention deletes the data of {{ "{{ $labels.service }}" }}
      {{- printf "{{ with printf `%s` $value | query }} from before {{ . | first | value | humanizeTimestamp }}{{ end }}" $doomed }}:
      tradewind storage expire --dry-run
- alert: TradewindTokenKeysOld
  expr: min by (service, issuer) (token_keys_current{ {{- $here }}}) == 0
  for: 10m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.service }}" }} cannot fetch the keys of {{ "{{ $labels.issuer }}" }}" }
{{- include "platform.ledgerAlerts" . }}
- alert: TradewindDiskFills
  expr: min by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{ {{- $here }}} / kubelet_volume_stats_capacity_bytes{ {{- $here }}}) < 0.1
  for: 5m
  labels: { severity: critical }
  annotations: { summary: "{{ "{{ $labels.persistentvolumeclaim }}" }} has {{ "{{ $value | humanizePercentage }}" }} left" }
- alert: TradewindDiskFills
  expr: >-
    min by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{ {{- $here }}} / kubelet_volume_stats_capacity_bytes{ {{- $here }}}) < 0.4
    and min by (persistentvolumeclaim) (predict_linear(kubelet_volume_stats_available_bytes{ {{- $here }}}[6h], 4 * 86400)) < 0
  for: 1h
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $labels.persistentvolumeclaim }}" }} is full within four days if it goes on like this" }
{{- range include "platform.certificateEnds" . | fromJsonArray }}
- alert: TradewindCertificateEnds
  expr: vector({{ .ends }}) - time() < {{ .warn }}
  labels: { severity: warning, secret: {{ .secret }} }
  annotations: { summary: "The certificate in {{ .secret }} ends in {{ "{{ $value | humanizeDuration }}" }}: an upgrade renews it" }
{{- end }}
{{- end }}

{{/* The alerts of a part. The other rules cover a whole namespace, so they would fire twice if each release had them. */}}
{{- define "platform.partAlerts" -}}
{{- include "platform.podAlerts" . }}
{{- include "platform.budgetAlerts" . }}
{{- include "platform.own.alerts" . }}
{{- include "platform.postgresAlerts" . }}
{{- if .Subcharts.ledger }}{{ include "platform.ledgerAlerts" . }}{{ end }}
{{- end }}

{{- define "platform.podAlerts" -}}
{{- $here := printf "namespace=%q" .Release.Namespace }}
{{- with include "platform.scraped" . }}
- alert: TradewindServiceDown
  expr: up{ {{- $here }}, service=~"{{ . }}"} == 0
  for: 1m
  labels: { severity: critical }
  annotations: { summary: "{{ "{{ $labels.pod }}" }} does not answer" }
# A service without pods has no `up` series, so TradewindServiceDown cannot fire for it.
- alert: TradewindServiceMissing
  expr: >-
    {{- range $index, $service := splitList "|" . }}
    {{ if $index }}or {{ end }}absent(up{ {{- $here }}, service={{ $service | quote }}})
    {{- end }}
  for: 1m
  labels: { severity: critical }
  annotations: { summary: "There is no pod of {{ "{{ $labels.service }}" }}" }
{{- end }}
{{- end }}

{{- define "platform.operatorAlerts" -}}
{{- $operator := get .Subcharts "tradewind-operator" }}
{{- if and $operator $operator.Values.monitor.enabled }}
{{- $here := printf "namespace=%q, service=%q" .Release.Namespace $operator.Values.name }}
- alert: TradewindOperatorGone
  expr: absent(service_active{ {{- $here }}} == 1)
  for: 2m
  labels: { severity: critical }
  annotations: { summary: "No operator leads, so nothing scales, heals or fails over" }
- alert: TradewindReconcilesFail
  expr: sum by (reconciler) (increase(operator_reconciles_total{ {{- $here }}, result="error"}[5m])) > 0
  for: 10m
  labels: { severity: warning }
  annotations: { summary: "The operator keeps failing at {{ "{{ $labels.reconciler }}" }}" }
{{- end }}
{{- end }}

{{- define "platform.brokerAlerts" -}}
{{- if include "platform.runsServices" . }}
{{- $here := printf "namespace=%q" .Release.Namespace }}
- alert: TradewindKafkaUnderReplicated
  expr: sum(kafka_server_replicamanager_underreplicatedpartitions{ {{- $here }}}) > 0
  for: 10m
  labels: { severity: warning }
  annotations: { summary: "{{ "{{ $value }}" }} partitions of Kafka have fewer copies than they should" }
{{- range $resource, $metric := dict "memory" "memory_used" "disk space" "free_disk_space" }}
- alert: TradewindRabbitMQAlarm
  expr: max by (pod) (rabbitmq_alarms_{{ $metric }}_watermark{ {{- $here }}}) == 1
  for: 1m
  labels: { severity: critical, resource: {{ $resource }} }
  annotations: { summary: "{{ "{{ $labels.pod }}" }} is short of {{ $resource }}, so RabbitMQ takes no commands" }
{{- end }}
{{- end }}
{{- end }}

{{- define "platform.ledgerAlerts" -}}
{{- $here := printf "namespace=%q" .Release.Namespace }}
{{- $checker := .Subcharts.ledger | default .Subcharts.oneDatabaseLedger | include "service.name" }}
# A scheduled Job shows a breach as a gauge. Any other Job ends with code 1, and so does one whose gauge was not read. That is the only
# failure of a Job for which kube-state-metrics reports an empty `reason`.
- alert: TradewindLedgerBreached
  expr: >-
    max by (job_name) (max_over_time(ledger_job_breached{ {{- $here }}, job_name=~"{{ $checker }}-.+"}[10m])) > 0
    or max by (job_name) (kube_job_status_failed{ {{- $here }}, job_name=~"{{ $checker }}-.+", reason=""}) > 0
  for: 1m
  keep_firing_for: 1h
  labels: { severity: critical }
  annotations: { summary: "The books do not agree: kubectl logs job/{{ "{{ $labels.job_name }}" }}" }
{{- $ledger := printf "%s, cronjob=%q" $here $checker }}
# A ledger check that is killed or cannot read reports no breach, so missing successes need their own alert. It does not fire for a
# CronJob that was never scheduled.
- alert: TradewindLedgerUnchecked
  expr: >-
    time() - max(kube_cronjob_status_last_successful_time{ {{- $ledger }}} or kube_cronjob_created{ {{- $ledger }}}) > {{ int .Values.alerts.ledgerCheckedWithinHours }} * 3600
    and on () kube_cronjob_spec_suspend{ {{- $ledger }}} == 0
    and on () kube_cronjob_status_last_schedule_time{ {{- $ledger }}}
  for: 1h
  labels: { severity: warning }
  annotations: { summary: "No check of the ledger has ended well for {{ "{{ $value | humanizeDuration }}" }}" }
{{- end }}

{{/*
Burn-rate alerts for each objective: two critical windows and one that warns. Each long window is paired with a short one, so that
the alert ends soon after the failure does.
*/}}
{{- define "platform.budgetAlerts" -}}
{{- $here := printf "namespace=%q" .Release.Namespace }}
{{- $objectives := .Files.Get "files/objectives.json" | fromJson }}
{{- $windows := list (dict "long" "1h" "short" "5m" "burn" 14.4 "for" "2m" "severity" "critical") (dict "long" "6h" "short" "30m" "burn" 6 "for" "15m" "severity" "critical") }}
{{- range $objective, $told := $objectives }}
{{- range append $windows (dict "long" "3d" "short" "6h" "burn" 1 "for" "1h" "severity" "warning") }}
{{- $of := printf "{%s, objective=%q}" $here $objective }}
- alert: {{ $told.alert }}
  expr: >-
    tradewind:error_budget_burn:rate{{ .long }}{{ $of }} > {{ .burn }}
    and tradewind:error_budget_burn:rate{{ .short }}{{ $of }} > {{ .burn }}
    {{- if not $told.measuresTime }}
    and sum_over_time(tradewind:objective_errors:rate5m{{ $of }}[{{ .long }}:1m]) * 60 >= {{ $.Values.alerts.minimumFailures }}
    {{- end }}
  for: {{ .for }}
  labels: { severity: {{ .severity }}, window: {{ .long }} }
  annotations: { summary: "{{ $told.summary }}: the error budget burns {{ "{{ $value | humanize }}" }} times as fast as it may" }
{{- end }}
{{- end }}
{{- end }}
