import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The autoscaler that sets a consumer's size. */
export type ScalerName = 'operator' | 'keda' | 'hpa';

export const GROUP_PREFIX = 'scaled-by-';
export const MOST = 10;
export const BURST = 10_000;

export const NAMESPACE = 'tradewind-scaling';
/** The port on which pods reach Kafka, and its address, which also works from other namespaces. */
const INSIDE = 9092;
export const BROKER = `kafka.${NAMESPACE}:${INSIDE}`;

const KAFKA_IMAGE = 'apache/kafka:4.3.1';
/** The image of both the operator and the consumer. */
export const PLATFORM_IMAGE = `tradewind/platform:${process.env['TAG'] || 'dev'}`;

const meta = (name: string) => ({ name, labels: { app: name } });
const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: meta(name),
  spec,
});

/**
 * Builds the manifests of one Kafka broker.
 * @param outside port of this machine that leads to it
 */
export function kafka(outside: number): object[] {
  const env = {
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_LISTENERS: `INSIDE://:${INSIDE},OUTSIDE://:${outside},CONTROLLER://:9093`,
    KAFKA_ADVERTISED_LISTENERS: `INSIDE://${BROKER},OUTSIDE://127.0.0.1:${outside}`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
    KAFKA_HEAP_OPTS: '-Xmx512m',
  };
  const container = {
    name: 'kafka',
    image: KAFKA_IMAGE,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    readinessProbe: { tcpSocket: { port: INSIDE }, periodSeconds: 1 },
  };
  return [
    object('apps/v1', 'Deployment', 'kafka', {
      selector: { matchLabels: { app: 'kafka' } },
      template: {
        metadata: { labels: { app: 'kafka' } },
        spec: { enableServiceLinks: false, containers: [container] },
      },
    }),
    object('v1', 'Service', 'kafka', { selector: { app: 'kafka' }, ports: [{ port: INSIDE }] }),
  ];
}

/** Returns the consumer's program. */
export function program(): object {
  const text = readFileSync(path.join(import.meta.dirname, 'consumer.js'), 'utf8');
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: meta('consumer'), data: { 'consumer.js': text } };
}

/**
 * Builds the consumer's Deployment.
 * @param node if given, one pod runs there, and the others wait to be scheduled, which costs nothing
 */
export function consumer(scaler: ScalerName, node?: string): object {
  const name = `${GROUP_PREFIX}${scaler}`;
  const container = {
    name: 'consumer',
    image: PLATFORM_IMAGE,
    imagePullPolicy: 'IfNotPresent',
    args: ['consumer.js'],
    env: [
      { name: 'BROKER', value: BROKER },
      { name: 'TOPIC', value: name },
    ],
    resources: { requests: { cpu: '20m', memory: '64Mi' } },
    volumeMounts: [{ name: 'program', mountPath: '/app/consumer.js', subPath: 'consumer.js' }],
  };
  const alone = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: name } } },
        ],
      },
    },
  };
  return object('apps/v1', 'Deployment', name, {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        enableServiceLinks: false,
        terminationGracePeriodSeconds: 5,
        containers: [container],
        volumes: [{ name: 'program', configMap: { name: 'consumer' } }],
        ...(node !== undefined && alone),
      },
    },
  });
}

interface Behaviour {
  /** The scale-down stabilisation window: for how many seconds fewer pods must have been enough. */
  calmSeconds: number;
}

/** Builds a scaler in its quickest configuration: KEDA and the HorizontalPodAutoscaler may grow tenfold in a step. */
export function scaler(name: ScalerName, { calmSeconds }: Behaviour): object {
  const target = `${GROUP_PREFIX}${name}`;
  const behavior = {
    scaleUp: { stabilizationWindowSeconds: 0, policies: [{ type: 'Percent', value: 900, periodSeconds: 1 }] },
    scaleDown: {
      stabilizationWindowSeconds: calmSeconds,
      policies: [{ type: 'Percent', value: 100, periodSeconds: 1 }],
    },
  };
  const share = BURST / MOST;
  switch (name) {
    case 'operator':
      return object('tradewind.dev/v1alpha1', 'ResilientService', target, {
        deployment: target,
        maxReplicas: MOST,
        scaleDownAfterSeconds: calmSeconds,
        signals: [{ kafkaLag: { group: target, perReplica: share } }],
      });
    case 'keda':
      return object('keda.sh/v1alpha1', 'ScaledObject', target, {
        scaleTargetRef: { name: target },
        pollingInterval: 1,
        minReplicaCount: 1,
        maxReplicaCount: MOST,
        advanced: { horizontalPodAutoscalerConfig: { behavior } },
        triggers: [
          {
            type: 'kafka',
            metadata: {
              bootstrapServers: BROKER,
              consumerGroup: target,
              topic: target,
              lagThreshold: String(share),
            },
          },
        ],
      });
    case 'hpa':
      return object('autoscaling/v2', 'HorizontalPodAutoscaler', target, {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: target },
        minReplicas: 1,
        maxReplicas: MOST,
        behavior,
        metrics: [
          { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
        ],
      });
  }
}
