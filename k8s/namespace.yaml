# The namespace refuses pods that do not meet the Pod Security Standard `restricted`.
apiVersion: v1
kind: Namespace
metadata:
  name: tradewind
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/enforce-version: latest
    pod-security.kubernetes.io/warn: restricted
    pod-security.kubernetes.io/audit: restricted
