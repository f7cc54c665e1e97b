apiVersion: v2
name: service
description: One Tradewind service with its Kubernetes resources. Every service, and the console, uses this chart.
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.30.0-0"
