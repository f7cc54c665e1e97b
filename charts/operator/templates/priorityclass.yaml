{{- with include "operator.ownPriorityClass" . }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels: {{- include "operator.labels" $ | nindent 4 }}
value: {{ int $.Values.priority }}
description: Gives the operator of Tradewind a place on a full node, where it is needed most.
{{- end }}
