import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import { accessOf, type ServiceAccess } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig } from '@tradewind/gateway/config.ts';
import { peerVariable, topicsConfig, sharingConfig } from '@tradewind/host/config.ts';
import { pickVariables, type Environment } from '../../running-system/local-config.ts';
import { tokenIdentity } from '../../running-system/token-identity.ts';
import { tracingVariables } from './traces.ts';

/** The servers that the services use, and how each service reaches them. */
export type ServerConnections =
  /** One PostgreSQL server holds everything; its database `brokers` serves as log and work queue. */
  | { type: 'postgres'; url(database: string): string }
  | {
      type: 'servers';
      /** The path of the CA certificate (PEM). */
      caFile: string;
      /** Returns a database's URL, with the credentials of that service. */
      database(name: string, service: string): string;
      kafka: { brokers: string[]; client: string; password(service: string): string };
      rabbitmq(service: string): string;
    };

export interface FleetSettings {
  system: System;
  servers: ServerConnections;
  /** The origins of each service's processes. */
  origins: Record<string, string[]>;
  jwksFile: string;
  console: string;
  /** Shared secret with which services prove who calls them. */
  secret: string;
  logLevel: string;
  /** The environment from which each process gets its own settings and the variables of OpenTelemetry. */
  env?: Environment;
  /** The file through which several gateways agree on which of them holds the port. */
  gatewayHolder?: string | undefined;
}

/** Builds the environment of a service's process, with credentials only for what this service may reach. */
export function serviceEnvironment(
  service: string,
  { port, adminPort }: { port: number; adminPort: number },
  all: FleetSettings,
): Record<string, string> {
  const { env = {} } = all;
  const { databases, log, tasks, calls, settings } = describeProcess(all.system, service);
  return {
    ...pickVariables(
      env,
      (name) =>
        name in settings ||
        name === 'STOP_WITHIN_MS' ||
        (log !== undefined && name === 'KAFKA_SESSION_MS') ||
        (log !== undefined && name in { ...topicsConfig, ...sharingConfig }),
    ),
    NODE_ENV: 'production',
    PORT: String(port),
    ADMIN_PORT: String(adminPort),
    LOG_LEVEL: all.logLevel,
    CALLERS_SECRET: all.secret,
    ...tracingVariables(env),
    ...Object.fromEntries(
      Object.entries(databases).map(([variable, name]) => [variable, databaseUrl(all.servers, name, service)]),
    ),
    ...(log && logVariables(service, all.servers)),
    ...(tasks && tasksVariables(service, all.servers)),
    ...Object.fromEntries(calls.map((peer) => [peerVariable(peer), all.origins[peer]?.join(',') ?? ''])),
    ...(service === 'gateway' && {
      ...tokenVariables(env, all.jwksFile),
      CONSOLE_URL: all.console,
      ...(all.gatewayHolder !== undefined && { PORT_HOLDER_FILE: all.gatewayHolder }),
    }),
  };
}

/** With an identity provider, the platform's own issuer is the second one. */
function tokenVariables(env: NonNullable<FleetSettings['env']>, ownKeys: string): Record<string, string> {
  if (!env['TOKENS_ISSUER']) return { TOKENS_JWKS_FILE: ownKeys, TOKENS_ISSUER: tokenIdentity.issuer };
  return { ...pickVariables(env, (name) => name.startsWith('TOKENS_')), OPERATIONS_JWKS_FILE: ownKeys };
}

/** Returns the resources that a service or the gateway may reach, and the settings that it reads. */
export function describeProcess({ services, upstreams }: System, name: string): ServiceAccess & { settings: object } {
  const declared = services.find((each) => each.name === name);
  return declared
    ? { ...accessOf(declared), settings: declared.settings }
    : {
        databases: {},
        calls: services.map((each) => each.name),
        settings: { ...admissionConfig, ...upstreamSettings({ upstreams }) },
      };
}

function databaseUrl(servers: ServerConnections, name: string, service: string): string {
  return servers.type === 'postgres' ? servers.url(name) : servers.database(name, service);
}

function logVariables(service: string, servers: ServerConnections): Record<string, string> {
  if (servers.type === 'postgres') return { LOG: 'postgres', LOG_DATABASE_URL: servers.url('brokers') };
  const { brokers, client, password } = servers.kafka;
  return {
    LOG: 'kafka',
    KAFKA_BROKERS: brokers.join(','),
    KAFKA_CLIENT: client,
    KAFKA_CA_FILE: servers.caFile,
    KAFKA_MECHANISM: 'plain',
    KAFKA_USERNAME: service,
    KAFKA_PASSWORD: password(service),
  };
}

function tasksVariables(service: string, servers: ServerConnections): Record<string, string> {
  if (servers.type === 'postgres') return { TASKS: 'postgres', TASKS_DATABASE_URL: servers.url('brokers') };
  return { TASKS: 'rabbitmq', RABBITMQ_URL: servers.rabbitmq(service), RABBITMQ_CA_FILE: servers.caFile };
}
