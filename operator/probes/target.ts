import type { Container, Deployment, Pod, Probe } from '../kubernetes/objects.ts';
import { urlHost } from '../kubernetes/pods.ts';
import { chooseContainer, portOf, type ChosenContainer, type ContainerChoice } from './container.ts';

/** Settings that override the target of the pod's own probes. */
export interface TargetChoice extends ContainerChoice {
  /** The HTTP path to probe. Without one, the probe only opens a connection to `port`. */
  path?: string | undefined;
}

export interface HttpTarget {
  protocol: 'http' | 'https';
  host: string;
  port: number;
  /** The request path, including its query. */
  path: string;
  /** The values of each header, by its name in lower case. */
  headers: Record<string, string[]>;
}

export interface GrpcTarget {
  protocol: 'grpc';
  host: string;
  port: number;
  service: string;
}

/** The address and protocol of a liveness probe. */
export type Target = { protocol: 'tcp'; host: string; port: number } | HttpTarget | GrpcTarget;

export type TargetFinding =
  | ({ state: 'found'; target: Target } & ChosenContainer)
  /** The pod has no address yet. */
  | { state: 'early' }
  /** The pod offers nothing to probe. `advice` says what the user can do about it. */
  | { state: 'nothing'; advice: string };

type HttpGet = NonNullable<Probe['httpGet']>;

/** Applications and proxies recognise probes by this prefix, for example to keep them out of their logs. */
export const USER_AGENT = 'kube-probe/1.0 (tradewind-operator)';
/** Istio points probes at such a path of its agent, which passes them on to the container. */
const REWRITTEN_BY_ISTIO = /^\/app-health\/[^/]+\/(livez|readyz)$/;
const UNPRINTABLE = /[^!-~]+/gu;

/**
 * Derives the probe target from the livenessProbe of the application's container. Without one, the target is a TCP
 * connection to the readinessProbe's port, since an unready pod is still alive. The address is always the pod's IP,
 * because a probe's `host` is meant as seen from the pod's node.
 */
export function findTarget(pod: Pod, deployment: Deployment, choice: TargetChoice = {}): TargetFinding {
  const chosen = chooseContainer(pod, deployment, choice);
  if (!chosen) return nothing(`they have no container ${choice.container}; correct spec.health.container`);
  const { container } = chosen;
  const probe = chooseProbe(container, choice);
  if (!probe) return nothing('Istio has rewritten their probes; set spec.health.port beside spec.health.path');
  const port = resolvePort(portOf(probe), container);
  if (port === undefined) return nothing(explainMissingPort(portOf(probe), container));
  const host = pod.status?.podIP;
  return host ? { state: 'found', target: describeTarget(probe, { host, port }), ...chosen } : { state: 'early' };
}

function nothing(advice: string): TargetFinding {
  return { state: 'nothing', advice };
}

function explainMissingPort(port: number | string | undefined, { name }: Container): string {
  return port === undefined
    ? `give the container ${name} a livenessProbe by HTTP, TCP or gRPC, or set spec.health.port`
    : `the container ${name} has no port named ${port}; correct its probe, or set spec.health.port`;
}

/**
 * Chooses the probe to imitate.
 * @returns undefined if a path is configured but Istio has rewritten the probes, which hides the application's port
 */
function chooseProbe({ livenessProbe, readinessProbe }: Container, { port, path }: TargetChoice): Probe | undefined {
  if (port !== undefined) return path === undefined ? { tcpSocket: { port } } : { httpGet: { port, path } };
  const own = [livenessProbe, readinessProbe].find((probe) => portOf(probe) !== undefined);
  const ownPort = portOf(own);
  if (!own || ownPort === undefined) return {};
  if (path !== undefined) return withPath({ ...own.httpGet, port: ownPort }, path);
  return own === livenessProbe ? own : { tcpSocket: { port: ownPort } };
}

function withPath(httpGet: HttpGet, path: string): Probe | undefined {
  return REWRITTEN_BY_ISTIO.test(httpGet.path ?? '') ? undefined : { httpGet: { ...httpGet, path } };
}

/** Resolves a port as the kubelet does: a name is looked up in this container only, and may be a quoted number. */
function resolvePort(port: number | string | undefined, { ports = [] }: Container): number | undefined {
  if (typeof port !== 'string') return port;
  return ports.find(({ name }) => name === port)?.containerPort ?? (/^\d+$/.test(port) ? Number(port) : undefined);
}

function describeTarget({ httpGet, grpc }: Probe, where: { host: string; port: number }): Target {
  if (grpc) return { protocol: 'grpc', ...where, service: grpc.service ?? '' };
  if (!httpGet) return { protocol: 'tcp', ...where };
  return {
    protocol: httpGet.scheme === 'HTTPS' ? 'https' : 'http',
    ...where,
    path: normalizePath(httpGet.path ?? ''),
    headers: describeHeaders(httpGet, where.port),
  };
}

/** Normalizes a probe's path as the kubelet does, which reads it as a URL and sends its path and query. */
function normalizePath(text: string): string {
  const path = text
    .replace(/#.*/s, '')
    .replace(/^([a-z][a-z\d+.-]*:)?\/\/[^/?]+/i, '')
    .toWellFormed()
    .replaceAll(UNPRINTABLE, encodeURIComponent);
  return path.startsWith('/') ? path : `/${path}`;
}

/**
 * Returns the headers of an HTTP probe. A probe's own header replaces the default of that name. An empty value removes
 * the default.
 */
function describeHeaders({ host, httpHeaders = [] }: HttpGet, port: number): HttpTarget['headers'] {
  const defaults = { 'user-agent': [USER_AGENT], accept: ['*/*'], ...(host && { host: [`${urlHost(host)}:${port}`] }) };
  const own = [...Map.groupBy(httpHeaders, ({ name }) => name.toLowerCase())].map(
    ([name, headers]) => [name, headers.map(({ value }) => value)] as const,
  );
  const isRemoved = (name: string, [first]: string[]) => !first && ['user-agent', 'accept', 'host'].includes(name);
  const headers = Object.entries({ ...defaults, ...Object.fromEntries(own) });
  return Object.fromEntries(headers.filter(([name, values]) => !isRemoved(name, values)));
}
