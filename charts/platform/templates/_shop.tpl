{{/* The shop's additions to the templates of charts/system. */}}

{{- define "platform.own.alerts" }}
{{- $here := printf "namespace=%q" .Release.Namespace }}
# The settlement objective counts only orders that settle, so orders that never settle need their own alert.
- alert: TradewindOrdersPileUp
  expr: >-
    sum(increase(orders_confirmed_total{ {{- $here }}}[10m])) + sum(increase(orders_cancelled_total{ {{- $here }}}[10m]))
    < 0.5 * (sum(increase(orders_placed_total{ {{- $here }}}[10m])) >= {{ max 1 .Values.alerts.minimumFailures }})
  for: 5m
  labels: { severity: critical }
  annotations: { summary: "Less than half of the orders that are placed are settled" }
{{- end }}

{{/* Keeps the trace of an order whose customer has not been notified when the collector decides, even if its saga has settled. */}}
{{- define "platform.own.tracePolicies" }}
- name: unsettled
  type: and
  and:
    and_sub_policy:
      - name: accepted
        type: ottl_condition
        ottl_condition: { span: ['span.name == "POST /orders" and span.attributes["http.response.status_code"] == 202'] }
      - name: nobody-notified
        type: not
        not: { not_sub_policy: { name: notified, type: string_attribute, string_attribute: { key: service.name, values: [notifications] } } }
{{- end }}

{{- define "platform.own.firstSteps" -}}
Place a first order from a checkout of the project (the commands open their own port-forwards):
  export TOPOLOGY=kubernetes NAMESPACE={{ .Release.Namespace }}
  npx tradewind products register --id p-1 --name Lantern --price 12.50 --stock 100
  npx tradewind customers register --id c-1 --name Ada --credit-limit 5000
  npx tradewind orders place --customer c-1 --line p-1:2 --watch
  npx tradewind ledger check --wait 60s
{{- end }}
