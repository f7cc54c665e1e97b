# Takes pods of the Deployment `shop` out of the traffic when they do not answer, and replaces them.
# Without signals the operator does not scale the Deployment, so a HorizontalPodAutoscaler may do that.
apiVersion: tradewind.dev/v1alpha1
kind: ResilientService
metadata: { name: shop }
spec:
  deployment: shop
  health: {}
