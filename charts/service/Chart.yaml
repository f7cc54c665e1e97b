apiVersion: v2
name: service
description: One service of Tradewind with everything it needs around it. The same chart for every service, and for the console.
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.30.0-0"
