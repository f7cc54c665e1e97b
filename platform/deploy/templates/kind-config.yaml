# A local kind cluster. Replicas are spread over three workers, so that the system survives the loss of one.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
kubeadmConfigPatches:
  - |
    # kube-proxy waits this long between two changes. Its default of 1 s would delay each failover.
    kind: KubeProxyConfiguration
    iptables: { minSyncPeriod: 100ms }
  - |
    # A single control plane needs no election. On a busy machine its leaders would lose their leases and restart, and replace no pod meanwhile.
    kind: ClusterConfiguration
    controllerManager: { extraArgs: { leader-elect: "false" } }
    scheduler: { extraArgs: { leader-elect: "false" } }
nodes:
  - role: control-plane
  - role: worker
  - role: worker
  - role: worker
