# Strimzi's operator watches every namespace. It leaves NetworkPolicies to the platform's chart, because Strimzi's own policies would
# open Kafka to all pods.
watchAnyNamespace: true
generateNetworkPolicy: false
