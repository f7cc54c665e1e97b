apiVersion: v2
name: operator
description: Scales Deployments by their load, and replaces pods that do not answer.
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.30.0-0"
