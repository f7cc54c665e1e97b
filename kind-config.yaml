# Written by `tradewind generate` (ad52194d). Once you edit it, it is left alone.
# A cluster on this machine: what has replicas is spread over three workers, so that one of them can be lost.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
kubeadmConfigPatches:
  - |
    # kube-proxy waits this long between two changes. Its default of 1 s would delay each failover.
    kind: KubeProxyConfiguration
    iptables: { minSyncPeriod: 100ms }
nodes:
  - role: control-plane
  - role: worker
  - role: worker
  - role: worker
