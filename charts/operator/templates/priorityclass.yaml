{{- with include "operator.ownPriorityClass" . }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels: {{- include "operator.labels" $ | nindent 4 }}
value: {{ int $.Values.priority }}
# The operator's pod never displaces a running one, which could be a database or a broker.
preemptionPolicy: Never
description: Has the operator of Tradewind placed first and evicted last, since it is needed most on a full node.
{{- end }}
