# Tries each new pod template of the Deployment `shop` in one pod first. The operator's chart needs `canaries: [shop]`.
apiVersion: tradewind.dev/v1alpha1
kind: ResilientService
metadata: { name: shop }
spec:
  deployment: shop
  canary: { analysisSeconds: 120 }
