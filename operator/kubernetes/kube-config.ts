import { KubeConfig, type Cluster } from '@kubernetes/client-node';

/** An API server that is named without a kubeconfig. */
export interface Address {
  /** The API server's URL, such as `https://10.96.0.1:443`. */
  url: string;
  /**
   * Folder with `token` and `ca.crt`, as a pod has it. Without one there are no credentials, as for `kubectl proxy`.
   */
  account?: string | undefined;
}

export function kubeConfigAt({ url, account }: Address): KubeConfig {
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromClusterAndUser(
    allowPlainHttp({
      name: 'cluster',
      server: url.replace(/\/$/, ''),
      skipTLSVerify: false,
      ...(account !== undefined && { caFile: `${account}/ca.crt` }),
    }),
    {
      name: 'user',
      ...(account !== undefined && { authProvider: { name: 'tokenFile', config: { tokenFile: `${account}/token` } } }),
    },
  );
  return kubeConfig;
}

/**
 * Allows plain HTTP for a cluster. The client refuses an http:// server, such as `kubectl proxy`, unless TLS
 * verification is switched off.
 */
export function allowPlainHttp(cluster: Cluster): Cluster {
  return cluster.server.startsWith('http:') ? { ...cluster, skipTLSVerify: true } : cluster;
}
