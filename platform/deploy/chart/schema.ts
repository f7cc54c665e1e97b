import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import { gatewayConfigOf } from '@tradewind/gateway/config.ts';
import { configOf } from '@tradewind/host/declared-config.ts';
import { connectionConfigOf, rabbitmqVariable } from '@tradewind/kubernetes/connection-info.ts';
import { config as consoleConfig } from '@tradewind/kubernetes/console/config.ts';
import { identityConfig } from '@tradewind/kubernetes/token-issuer.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { z } from 'zod';
import { hostedProgramsOf, workloadNameOf } from '../programs.ts';
import type { Project } from '../project.ts';
import { readTemplate, readToolkitJson } from '../toolkit.ts';
import { objectivesSchema } from './objectives.ts';
import { oneDatabaseVariables } from './one-database.ts';

interface Property {
  description?: string;
  enum?: unknown[];
}

interface ObjectSchema {
  properties: Record<string, ObjectSchema>;
}

/**
 * Variables that cannot be set directly, because probes, Services and the grace period depend on them too. Chart values
 * such as `drain` set them.
 */
const OF_THE_CHART = ['HOST', 'PORT', 'PORT_HOLDER_FILE', 'ADMIN_PORT', 'DRAIN_MS', 'STOP_WITHIN_MS'];

/** The Helm values of each server that a release may still set if it uses the servers of another system (`partOf`). */
const OF_A_PART: Record<string, string[]> = {
  postgres: ['enabled', 'cloudNativePG', 'backups'],
  rabbitmq: ['enabled'],
  kafka: ['enabled', 'partitions', 'keep'],
};

/**
 * Builds the JSON Schema of the chart's values. Each service accepts only the variables that it reads, so a typo is an
 * error.
 */
export function valuesSchema(project: Project): object {
  const { properties } = JSON.parse(readTemplate('values.schema.json')) as ObjectSchema;
  const { definitions } = readToolkitJson<{ definitions: object }>('charts/service/values.schema.json');
  const workloads = Object.entries(variablesOf(project)).map(([name, config]) => [name, workloadSchema(config)]);
  const alerts = { ...properties.alerts?.properties, objectives: objectivesSchema(project.system) };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: `Values of ${project.chart}`,
    type: 'object',
    additionalProperties: false,
    properties: {
      ...(Object.fromEntries(workloads) as object),
      ...Object.fromEntries(hostedProgramsOf(project).map((each) => [workloadNameOf(each), { type: 'object' }])),
      ...(project.system.partOf === undefined ? properties : partSchemas(properties)),
      alerts: { ...properties.alerts, properties: alerts },
    },
    definitions,
  };
}

function partSchemas(all: ObjectSchema['properties']): object {
  const pick = (from: object | undefined, names: string[]) =>
    Object.fromEntries(Object.entries(from ?? {}).filter(([name]) => names.includes(name)));
  const servers = Object.entries(OF_A_PART).map(([server, names]) => [
    server,
    { ...all[server], properties: pick(all[server]?.properties, names) },
  ]);
  return {
    ...(Object.fromEntries(servers) as object),
    ...pick(all, ['dashboards', 'global', 'listeners', 'resilience', 'system']),
  };
}

/** Returns the schema of the environment variables of each process, keyed by its name in the values. */
function variablesOf({ system, declared }: Project): Record<string, z.ZodObject> {
  const services = Object.fromEntries(system.services.map((each) => [each.name, configOf(each)]));
  const connections = connectionConfigOf(databasesOf(system)).shape;
  const job = z.object({
    ...identityConfig,
    ...connections,
    GATEWAY_URL: z.url().describe('Address at which the gateway listens'),
    TOPOLOGY: z.enum(['environment']).describe('Where its servers are told'),
  });
  const console = consoleConfig.extend(connections);
  const recover = z.object({
    ...Object.assign({}, ...system.services.map(({ settings }) => settings)),
    ...connections,
    ...Object.fromEntries(system.services.map(({ name }) => [rabbitmqVariable(name), connections.RABBITMQ_URL])),
    TOPOLOGY: job.shape.TOPOLOGY,
  } as z.ZodRawShape);
  const expiry = system.retention && { retention: recover };
  if (system.partOf !== undefined)
    return { ...services, ...expiry, recover, ledger: job.extend({ [KEYS_VARIABLE]: z.string() }) };
  const oneDatabase = oneDatabaseVariables(system);
  const tools = { console, ledger: job, operator: job, recover, oneDatabase, oneDatabaseLedger: oneDatabase };
  return { gateway: gatewayConfigOf(declared).extend(upstreamSettings(system)), ...services, ...expiry, ...tools };
}

function workloadSchema(config: z.ZodObject): object {
  const { properties: all = {} } = z.toJSONSchema(config, { io: 'input', unrepresentable: 'any' }) as {
    properties?: Record<string, Property>;
  };
  const properties = Object.fromEntries(Object.entries(all).filter(([name]) => !OF_THE_CHART.includes(name)));
  return {
    type: 'object',
    description: 'Values of charts/service, whose own schema validates them.',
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

/** Builds the schema of one setting. An empty value counts as unset. */
function setting({ description, enum: choices }: Property): object {
  return {
    ...(description !== undefined && { description }),
    ...(choices ? { enum: [...choices, ''] } : { type: ['string', 'integer', 'boolean'] }),
  };
}
