{{- include "platform.render.secrets" . }}
{{- include "platform.listenerSecrets" . }}
