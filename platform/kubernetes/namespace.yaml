# Generated from k8s/namespace.yaml by `make docs`, because earlier releases named this path. Edit that file.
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
