apiVersion: v2
name: system
description: The servers, rights, listeners, alerts and dashboards of a system, as templates for the chart that `tradewind generate` writes.
type: library
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.30.0-0"
