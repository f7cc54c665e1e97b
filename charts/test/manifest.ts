/** The fields of Kubernetes objects that the tests read. */
export interface Manifest {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string>; annotations?: Record<string, string> };
  spec?: Record<string, unknown>;
  data?: Record<string, string>;
  stringData?: Record<string, string>;
}

export interface Container {
  name: string;
  image: string;
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: { secretKeyRef?: { name: string; key: string } } }[];
  volumeMounts?: { name: string; mountPath: string }[];
  ports?: { hostPort?: number }[];
  resources?: { requests?: Record<string, string>; limits?: Record<string, string> };
  securityContext?: {
    allowPrivilegeEscalation?: boolean;
    privileged?: boolean;
    readOnlyRootFilesystem?: boolean;
    runAsUser?: number;
    capabilities?: { drop?: string[]; add?: string[] };
  };
  lifecycle?: { preStop?: Probe };
  startupProbe?: Probe;
  livenessProbe?: Probe;
  readinessProbe?: Probe;
}
type Probe = Record<string, unknown> & { exec?: { command: string[] } };

export interface PodSpec {
  serviceAccountName?: string;
  priorityClassName?: string;
  automountServiceAccountToken?: boolean;
  hostNetwork?: boolean;
  hostPID?: boolean;
  hostIPC?: boolean;
  terminationGracePeriodSeconds?: number;
  securityContext?: { runAsNonRoot?: boolean; runAsUser?: number; seccompProfile?: { type: string } };
  containers: Container[];
  initContainers?: Container[];
  volumes?: Record<string, unknown>[];
  topologySpreadConstraints?: { topologyKey: string; labelSelector?: object; matchLabelKeys?: string[] }[];
}

interface Pod {
  metadata: { labels?: Record<string, string>; annotations?: Record<string, string> };
  spec: PodSpec;
}

export interface NetworkRule {
  from?: NetworkPeer[];
  to?: NetworkPeer[];
  ports?: { port: number; protocol: string }[];
}
export interface NetworkPeer {
  podSelector?: Selector;
  namespaceSelector?: Selector;
}
interface Selector {
  matchLabels?: Record<string, string>;
}

/** Returns the pod that an object makes, if it makes any. */
export function podOf({ kind, spec }: Manifest): Pod | undefined {
  if (kind === 'CronJob') return (spec as { jobTemplate: { spec: { template: Pod } } }).jobTemplate.spec.template;
  return ['Deployment', 'StatefulSet', 'Job'].includes(kind) ? (spec as { template: Pod }).template : undefined;
}

/**
 * Finds the manifest of this kind and name. The caller states the type of its spec.
 * @throws Error when there is none
 */
export function findManifest<Spec = Record<string, unknown>>(
  manifests: Manifest[],
  kind: string,
  name: string,
): Manifest & { spec: Spec } {
  const found = manifests.find((each) => each.kind === kind && each.metadata.name === name);
  if (!found) throw new Error(`no ${kind} ${name}`);
  return found as Manifest & { spec: Spec };
}
