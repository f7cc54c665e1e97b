import { pickVariables, type Environment } from '@tradewind/access/local-config.ts';
import { tokenIdentity } from '@tradewind/access/token-identity.ts';
import { accessOf, type ServiceAccess } from '@tradewind/declaration/access.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { admissionConfig } from '@tradewind/gateway/config.ts';
import { peerVariable, topicsConfig } from '@tradewind/service-runner/config.ts';
import { tracingVariables } from './traces.ts';

/** The servers that the services use, and how each service reaches them. */
export type ServerConnections =
  /** One PostgreSQL for everything; the database `brokers` is log and work queue. */
  | { type: 'postgres'; url(database: string): string }
  | {
      type: 'servers';
      /** Certificate of the authority (PEM file). */
      caFile: string;
      /** With the user of that service. */
      database(name: string, service: string): string;
      kafka: { brokers: string[]; client: string; password(service: string): string };
      rabbitmq(service: string): string;
    };

export interface FleetSettings {
  system: System;
  servers: ServerConnections;
  /** Origins of each service. */
  origins: Record<string, string[]>;
  jwksFile: string;
  console: string;
  /** Shared secret with which services prove who calls them. */
  secret: string;
  logLevel: string;
  /** A process gets its own settings from here, and the variables of OpenTelemetry. */
  env?: Environment;
  /** File by which several gateways share their port. */
  gatewayHolder?: string | undefined;
}

/** Environment variables of a service's process: only what this service may reach. */
export function serviceEnvironment(
  service: string,
  { port, adminPort }: { port: number; adminPort: number },
  all: FleetSettings,
): Record<string, string> {
  const { env = {} } = all;
  const { databases, log, tasks, calls, settings } = describeProcess(all.system, service);
  return {
    ...pickVariables(env, (name) => name in settings || (log !== undefined && name in topicsConfig)),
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
      TOKENS_JWKS_FILE: all.jwksFile,
      TOKENS_ISSUER: tokenIdentity.issuer,
      TOKENS_AUDIENCE: tokenIdentity.audience,
      CONSOLE_URL: all.console,
      ...(all.gatewayHolder !== undefined && { PORT_HOLDER_FILE: all.gatewayHolder }),
    }),
  };
}

/** What the process of a service or of the gateway may reach, and the settings that it knows. */
export function describeProcess({ services }: System, name: string): ServiceAccess & { settings: object } {
  const declared = services.find((each) => each.name === name);
  return declared
    ? { ...accessOf(declared), settings: declared.settings }
    : { databases: {}, calls: services.map((each) => each.name), settings: admissionConfig };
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
