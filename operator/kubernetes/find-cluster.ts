import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { configErrors } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Settings } from '../config.ts';
import { allowPlainHttp, kubeConfigAt } from './kube-config.ts';

/** The cluster and namespace that the operator acts on. */
export interface Cluster {
  /**
   * Where the cluster's address came from: KUBERNETES_URL and KUBERNETES_ACCOUNT, the pod's service account, or a
   * kubeconfig.
   */
  source: 'variables' | 'pod' | 'kubeconfig';
  kubeConfig: KubeConfig;
  namespace: string;
}

type ClusterSettings = Pick<Settings, 'KUBERNETES_URL' | 'KUBERNETES_ACCOUNT' | 'KUBECONFIG' | 'CONTEXT' | 'NAMESPACE'>;

/**
 * Finds the cluster from the first source that exists: the operator's own variables, KUBECONFIG, the pod's service
 * account, ~/.kube/config.
 * @param env shows which variables are really set, since `settings` includes defaults
 * @param root the folder that has a pod's `/var/run/secrets`
 * @throws CodedError `config-invalid`
 */
export function findCluster(settings: ClusterSettings, env: NodeJS.ProcessEnv, root = ''): Cluster {
  const { KUBERNETES_URL: url, KUBERNETES_ACCOUNT: account, KUBECONFIG, NAMESPACE } = settings;
  if (env['KUBERNETES_URL'] || env['KUBERNETES_ACCOUNT']) {
    if (NAMESPACE === undefined) throw invalid('NAMESPACE: is missing');
    const kubeConfig = kubeConfigAt({ url, account: account === 'none' ? undefined : account });
    return { source: 'variables', kubeConfig, namespace: NAMESPACE };
  }
  const isInPod = Boolean(env['KUBERNETES_SERVICE_HOST']) && KUBECONFIG === undefined;
  const kubeConfig = isInPod ? loadInPod(root) : loadFiles(settings, env);
  const namespace = NAMESPACE ?? namespaceOf(kubeConfig);
  return { source: isInPod ? 'pod' : 'kubeconfig', kubeConfig, namespace };
}

/** Returns log fields that describe the chosen cluster. */
export function describeCluster({ source, kubeConfig, namespace }: Cluster): Record<string, string | undefined> {
  const { name, server } = kubeConfig.getCurrentCluster() ?? {};
  return {
    ...(source === 'kubeconfig' && { cluster: name, context: kubeConfig.getCurrentContext() }),
    server,
    namespace,
  };
}

function namespaceOf(kubeConfig: KubeConfig): string {
  return kubeConfig.getContextObject(kubeConfig.getCurrentContext())?.namespace?.trim() || 'default';
}

function loadInPod(root: string): KubeConfig {
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromCluster(root);
  return kubeConfig;
}

/**
 * Merges kubeconfig files as kubectl does: files that do not exist are skipped, and the first file to set a name or the
 * current context wins. The client's `loadFromDefault` lets the last context win, and falls back to localhost:8080.
 */
function loadFiles({ KUBECONFIG, CONTEXT }: ClusterSettings, env: NodeJS.ProcessEnv): KubeConfig {
  const wanted = KUBECONFIG ?? path.join(env['HOME'] ?? homedir(), '.kube', 'config');
  const files = wanted
    .split(path.delimiter)
    .filter((file) => existsSync(file))
    .map(loadFile);
  if (files.length === 0) throw invalid(`there is no kubeconfig at ${wanted}: set KUBECONFIG, or KUBERNETES_URL`);
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromOptions({
    clusters: files.flatMap(({ clusters }) => clusters.map((each) => allowPlainHttp(each))),
    users: files.flatMap(({ users }) => users),
    contexts: files.flatMap(({ contexts }) => contexts),
    currentContext: CONTEXT ?? files.find(({ currentContext }) => currentContext)?.currentContext ?? '',
  });
  checkContext(kubeConfig, wanted);
  return kubeConfig;
}

function loadFile(file: string): KubeConfig {
  const kubeConfig = new KubeConfig();
  try {
    kubeConfig.loadFromFile(path.resolve(file));
  } catch (error) {
    // Only the error's first line is shown: the others quote the file, which holds credentials.
    throw invalid(`the kubeconfig ${file} cannot be read: ${errorMessage(error).split('\n')[0]}`);
  }
  return kubeConfig;
}

function checkContext(kubeConfig: KubeConfig, where: string): void {
  const name = kubeConfig.getCurrentContext();
  const context = kubeConfig.getContextObject(name);
  if (!context) {
    const known = kubeConfig.contexts.map((each) => each.name).join(', ') || 'none';
    const lack = name ? `no context ${name}` : 'no current context';
    throw invalid(`the kubeconfig ${where} has ${lack}: set CONTEXT to one of its contexts (${known})`);
  }
  if (!kubeConfig.getCurrentCluster())
    throw invalid(`the context ${name} names the cluster ${context.cluster}, which ${where} does not have`);
  if (kubeConfig.getCurrentUser()) return;
  if (context.user) throw invalid(`the context ${name} names the user ${context.user}, which ${where} does not have`);
  // For a context without a user, the client would not even apply the cluster's certificate authority.
  kubeConfig.addUser({ name: context.user });
}

function invalid(message: string): Error {
  return configErrors.error('config-invalid', message);
}
