import { logConfig, processConfig, tasksConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { SHORTEST_LEASE_SECONDS } from './kubernetes/lease-times.ts';

const { HOST, DUAL_STACK, ADMIN_PORT, LOG_LEVEL } = processConfig;
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

const httpUrl = z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' });

const rabbitConfig = {
  RABBITMQ_URL: tasksConfig.RABBITMQ_URL,
  RABBITMQ_CA_FILE: tasksConfig.RABBITMQ_CA_FILE,
  RABBITMQ_MANAGEMENT_URL: httpUrl
    .optional()
    .describe('The management API; default: on the same host, at port 15671 with TLS and 15672 without'),
};

/** Environment variables of the operator. */
export const config = z.object({
  HOST,
  DUAL_STACK,
  ADMIN_PORT,
  LOG_LEVEL,
  ...logConfig,
  ...rabbitConfig,
  NAMESPACE: z
    .string()
    .optional()
    .describe('Namespace that the operator manages; default: that of its pod, or of the context'),
  POD_NAME: z
    .string()
    .optional()
    .describe('Identity of this process in the leader election; default: host name and process id'),
  PROMETHEUS_URL: httpUrl
    .optional()
    .describe('URL of Prometheus, for `prometheus` signals; with its path, if it has one'),
  KUBERNETES_URL: httpUrl
    .default('https://kubernetes.default.svc')
    .describe('The API server. If this or KUBERNETES_ACCOUNT is set, no kubeconfig is read'),
  KUBERNETES_ACCOUNT: z
    .string()
    .default(ACCOUNT)
    .describe('Folder with `token` and `ca.crt`; `none` for a `kubectl proxy`, which needs neither'),
  KUBECONFIG: z.string().optional().describe('Kubeconfig files, as for kubectl; default outside a pod: ~/.kube/config'),
  CONTEXT: z.string().optional().describe('Context of the kubeconfig; default: the current one'),
  REACH_PODS: z
    .stringbool('must be true or false')
    .optional()
    .describe('Whether the addresses of pods can be reached from here; default: not with a kubeconfig'),
  LEASE_SECONDS: z.coerce
    .number('must be whole seconds')
    .int('must be whole seconds')
    .min(SHORTEST_LEASE_SECONDS, `must be ${SHORTEST_LEASE_SECONDS} or more`)
    .max(300, 'must be 300 or less')
    .default(SHORTEST_LEASE_SECONDS)
    .describe("How long the leader's Lease lasts at least. A leader that dies is replaced after this time"),
  SIGNALS_EVERY_MS: z.coerce
    .number('must be milliseconds')
    .int('must be milliseconds')
    .min(20, 'must be 20 or more')
    .default(100)
    .describe('Interval between two reconciles of a resource, each of which reads its signals'),
});

export type Settings = z.infer<typeof config>;
export type RabbitConfig = z.infer<z.ZodObject<typeof rabbitConfig>>;
