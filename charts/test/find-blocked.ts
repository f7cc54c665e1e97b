import { podOf, type Container, type Manifest, type NetworkPeer, type NetworkRule } from './manifest.ts';

type Labels = Record<string, string>;
interface Policy {
  podSelector: NetworkPeer['podSelector'];
  egress?: NetworkRule[];
}

const DEFAULT_PORTS: Labels = { http: '80', https: '443' };
const STRIMZI = { 'strimzi.io/cluster': 'kafka', 'strimzi.io/name': 'kafka-kafka' };

/** Lists the addresses that a pod gets in its variables, also by the chart's Secrets, and that no rule of egress allows. */
export function findBlocked(manifests: Manifest[]): string[] {
  const policies = specsOf<Policy>(manifests, 'NetworkPolicy');
  return manifests.flatMap((owner) => {
    const { metadata, spec } = podOf(owner) ?? {};
    const rules = policies
      .filter(({ podSelector }) => selects(podSelector, metadata?.labels))
      .flatMap(({ egress = [] }) => egress);
    return (spec?.containers ?? [])
      .flatMap((container) => addressesOf(container, manifests))
      .filter(({ host, port }) => !rules.some((rule) => allows(rule, port, podsBehind(host, manifests))))
      .map(({ host, port }) => `${owner.metadata.name} to ${host}:${port}`);
  });
}

function specsOf<Spec>(manifests: Manifest[], kind: string, name?: string): Spec[] {
  return manifests
    .filter((each) => each.kind === kind && (name ?? each.metadata.name) === each.metadata.name)
    .map(({ spec }) => spec as Spec);
}

function addressesOf({ env = [] }: Container, manifests: Manifest[]): { host: string; port: number }[] {
  const secret = ({ name = '', key = '' } = {}) =>
    manifests.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name)?.stringData?.[key] ?? '';
  return env
    .filter(({ name }) => /_(URL|BROKERS|ENDPOINT)$/.test(name))
    .flatMap(({ value, valueFrom }) => (value ?? secret(valueFrom?.secretKeyRef)).split(','))
    .flatMap((address) => {
      const [, scheme = '', host, port] = /^(?:([\w+]+):\/\/)?(?:.*@)?([\w.-]+)(?::(\d+))?(?:\/|$)/.exec(address) ?? [];
      return host ? [{ host, port: Number(port ?? DEFAULT_PORTS[scheme]) }] : [];
    });
}

/** Returns the labels of the pods behind a host, or nothing for a host outside of the release. */
function podsBehind(host: string, manifests: Manifest[]): Labels | undefined {
  const name = host.replace(/\.\w+\.svc.*/, '');
  if (specsOf(manifests, 'Cluster', name.replace(/-rw$/, '')).length > 0)
    return { 'cnpg.io/cluster': name.replace(/-rw$/, '') };
  return name === 'kafka-kafka-bootstrap'
    ? STRIMZI
    : specsOf<{ selector: Labels }>(manifests, 'Service', name)[0]?.selector;
}

function allows({ to, ports }: NetworkRule, port: number, pods: Labels | undefined): boolean {
  const isPeer = (peer: NetworkPeer) =>
    pods ? selects(peer.podSelector, pods) : 'ipBlock' in peer || 'namespaceSelector' in peer;
  return (ports?.some((each) => each.port === port) ?? true) && (to?.some(isPeer) ?? true);
}

function selects(selector: NetworkPeer['podSelector'], labels: Labels = {}): boolean {
  return (
    selector !== undefined && Object.entries(selector.matchLabels ?? {}).every(([key, value]) => labels[key] === value)
  );
}
