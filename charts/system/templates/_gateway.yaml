{{- define "platform.render.gateway" }}
# The addresses of the gateway's pods, published before the pods are ready. Services trust these addresses without proof
# (CALLERS_EXEMPT), because gateways of an earlier release, which still run during an upgrade or a rollback, send none.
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
# The pods of other releases whose routes the gateway serves. The gateway asks each pod for its routes.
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
