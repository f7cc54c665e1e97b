# Scales the Deployment `invoices` so that no record waits longer than 10 s.
apiVersion: tradewind.dev/v1alpha1
kind: ResilientService
metadata: { name: invoices }
spec:
  deployment: invoices
  minReplicas: 1
  maxReplicas: 10
  signals:
    - kafkaLag:
        group: invoices
        targetDelay: 10s
        fromBeginning: true # Leave it out if your consumer starts at the newest record.
