{{- include "platform.system" . }}
