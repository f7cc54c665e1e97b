{{- define "platform.render.gateway" }}
# Addresses of the gateway's pods, the moment they have one. Services believe them without proof: those of an earlier release, while an upgrade or a rollback
# takes its time, have none.
apiVersion: v1
kind: Service
metadata:
  name: gateway-pods
  labels: {{- include "platform.labels" (list . "gateway-pods") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: http, port: 8080, targetPort: http }
  selector:
    app.kubernetes.io/name: gateway
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/component: service
---
# The pods of other releases whose routes the gateway serves. It asks each of them which those are.
apiVersion: v1
kind: Service
metadata:
  name: gateway-routes
  labels: {{- include "platform.labels" (list . "gateway-routes") | nindent 4 }}
spec:
  clusterIP: None
  ports:
    - { name: http, port: 8080, targetPort: http }
  selector:
    tradewind.dev/routes: announced
    app.kubernetes.io/component: service
---
# The routes of listeners. The gateway reads them again while it runs.
apiVersion: v1
kind: ConfigMap
metadata:
  name: gateway-routes
  labels: {{- include "platform.labels" (list . "gateway-routes") | nindent 4 }}
data:
  routes.json: {{ include "platform.listenerRoutes" . | quote }}
{{- end }}
