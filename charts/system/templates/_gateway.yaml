{{- define "platform.render.gateway" }}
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
