import { config as consoleConfig } from '@tradewind/kubernetes/console/config.ts';
import { identityConfig } from '@tradewind/kubernetes/token-issuer.ts';
import { databasesOf } from '@tradewind/access/databases.ts';
import { connectionConfigOf } from '@tradewind/kubernetes/connection-info.ts';
import { z } from 'zod';
import { shop } from './shop.ts';
import { configurations } from './configurations.ts';

interface Property {
  description?: string;
  enum?: unknown[];
}
/** As much of the schema of a chart's values as is looked at here. */
export interface ValuesSchema {
  properties: Record<string, object>;
  definitions: Record<string, object>;
}

const tool = z.object({
  ...identityConfig,
  ...connectionConfigOf(databasesOf(shop)).shape,
  GATEWAY_URL: z.url().describe('Where the gateway listens'),
  TOPOLOGY: z.enum(['environment']).describe('Where its servers are told'),
});
/** What each process that the chart starts reads, by its name in the values. */
const variables: Record<string, z.ZodObject> = {
  ...configurations,
  console: consoleConfig.extend(connectionConfigOf(databasesOf(shop)).shape),
  ledger: tool,
  operator: tool,
};

/** What probes, Services and the time to stop are made of too: values of the chart say it, such as `drain`. */
const OF_THE_CHART = ['HOST', 'PORT', 'PORT_HOLDER_FILE', 'ADMIN_PORT', 'DRAIN_MS', 'STOP_WITHIN_MS'];

/** The schema of the umbrella's values in which each service takes the variables that it reads, and no others: a typo in one is an error. */
export function withVariables(schema: ValuesSchema): ValuesSchema {
  return {
    ...schema,
    properties: {
      ...schema.properties,
      ...Object.fromEntries(Object.entries(variables).map(([name, config]) => [name, serviceValues(config)])),
    },
  };
}

/** Values that mean the same in charts/operator as in charts/service. */
const SHARED = [
  'command',
  'args',
  'minReadySeconds',
  'network',
  'env',
  'envFrom',
  'volumes',
  'volumeMounts',
  'serviceAccount',
  'nodeSelector',
  'tolerations',
  'affinity',
  'priorityClassName',
  'topologySpreadConstraints',
  'spread',
  'evictAfterSeconds',
  'podLabels',
  'podAnnotations',
  'deploymentAnnotations',
  'development',
];
const SHARED_GLOBALS = [
  'networkPolicy',
  'nodeSelector',
  'tolerations',
  'affinity',
  'priorityClassName',
  'topologySpreadConstraints',
  'env',
  'envFrom',
  'volumes',
  'volumeMounts',
];

/**
 * The schema of the operator's values, with those that it shares taken from the service's.
 * It accepts unknown keys everywhere, since the chart was released without a schema.
 */
export function withSharedValues(operator: ValuesSchema, service: ValuesSchema): ValuesSchema {
  const pick = (names: string[], { properties }: Pick<ValuesSchema, 'properties'>) =>
    Object.fromEntries(Object.entries(properties).filter(([name]) => names.includes(name)));
  const global = { type: 'object', properties: pick(SHARED_GLOBALS, service.properties.global as ValuesSchema) };
  return allowUnknownKeys({
    ...operator,
    properties: { ...operator.properties, ...pick(SHARED, service), global },
    definitions: service.definitions,
  });
}

function allowUnknownKeys(schema: ValuesSchema): ValuesSchema {
  return JSON.parse(JSON.stringify(schema), (key, value: unknown) =>
    key === 'additionalProperties' && value === false ? undefined : value,
  ) as ValuesSchema;
}

function serviceValues(config: z.ZodObject): object {
  const { properties: all = {} } = z.toJSONSchema(config, { io: 'input', unrepresentable: 'any' }) as {
    properties?: Record<string, Property>;
  };
  const properties = Object.fromEntries(Object.entries(all).filter(([name]) => !OF_THE_CHART.includes(name)));
  return {
    type: 'object',
    description: 'Values of charts/service, whose own schema holds for them.',
    properties: {
      settings: {
        type: 'object',
        additionalProperties: false,
        properties: Object.fromEntries(Object.entries(properties).map(([name, property]) => [name, setting(property)])),
      },
      secrets: { type: 'object', propertyNames: { enum: Object.keys(properties) } },
    },
  };
}

/** One that is empty counts as not there. */
function setting({ description, enum: choices }: Property): object {
  return {
    ...(description !== undefined && { description }),
    ...(choices ? { enum: [...choices, ''] } : { type: ['string', 'integer', 'boolean'] }),
  };
}
