import { readConfig } from '@tradewind/chassis/config.ts';
import { logConfig, requireSetting, tasksConfig } from '@tradewind/host/config.ts';
import { databaseConfig } from '@tradewind/host/config.ts';
import { oauthSettings } from '@tradewind/log/kafka/config.ts';
import type { BrokerCredentials, ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { ACKNOWLEDGEMENTS_FILE } from '@tradewind/run/running-system/data-folder.ts';
import type { OwnerAccess } from '@tradewind/run/running-system/recovery.ts';
import { z } from 'zod';

const { DATABASE_URL: databaseUrl } = databaseConfig;
const brokers = z.object({
  KAFKA_BROKERS: logConfig.KAFKA_BROKERS.unwrap(),
  KAFKA_EXTERNAL_TOPICS: logConfig.KAFKA_EXTERNAL_TOPICS,
  KAFKA_CA_FILE: logConfig.KAFKA_CA_FILE,
  KAFKA_CERT_FILE: logConfig.KAFKA_CERT_FILE,
  KAFKA_KEY_FILE: logConfig.KAFKA_KEY_FILE,
  KAFKA_MECHANISM: logConfig.KAFKA_MECHANISM,
  KAFKA_USERNAME: logConfig.KAFKA_USERNAME,
  KAFKA_PASSWORD: logConfig.KAFKA_PASSWORD,
  ...oauthSettings.shape,
  RABBITMQ_URL: tasksConfig.RABBITMQ_URL.unwrap(),
  RABBITMQ_CA_FILE: tasksConfig.RABBITMQ_CA_FILE,
  RABBITMQ_MANAGEMENT_URL: z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }),
});
const brokersInPostgres = z.object({ LOG_DATABASE_URL: databaseUrl, TASKS_DATABASE_URL: databaseUrl });
const acknowledgements = z.object({
  ACKNOWLEDGED_BREACHES_FILE: z
    .string()
    .min(1)
    .default(`/etc/tradewind-ledger/${ACKNOWLEDGEMENTS_FILE}`)
    .describe("The file with the ledger's acknowledged breaches. The charts mount a ConfigMap there."),
});

/** Builds the schema of the environment variables with a pod's connection details. */
export function connectionConfigOf(databases: { name: string }[]) {
  return databasesConfigOf(databases).extend(brokers.shape).extend(acknowledgements.shape);
}

function databasesConfigOf(databases: { name: string }[]) {
  return z.object(Object.fromEntries(databases.map(({ name }) => [databaseVariable(name), databaseUrl])));
}

/**
 * Reads a pod's connection details, with one user for each server: `ORDERS_DATABASE_URL` and so on, the services'
 * variables for Kafka and RabbitMQ, and `RABBITMQ_MANAGEMENT_URL`.
 * @param databases those that the pod needs.
 * @throws CodedError `config-invalid`
 */
export function readConnectionInfo(databases: { name: string }[], env: NodeJS.ProcessEnv): ConnectionInfo {
  const urls = readDatabaseUrls(databases, env);
  const common = {
    ...(env['PERSONAL_KEYS_URL'] && { personalKeys: env['PERSONAL_KEYS_URL'] }),
    acknowledgementsFile: readAcknowledgementsFile(env),
    databases: urls,
  };
  if (hasNoBrokers(env)) {
    const { LOG_DATABASE_URL, TASKS_DATABASE_URL: tasksUrl } = readConfig(brokersInPostgres, env);
    return { ...common, topology: 'embedded', databases: { ...common.databases, brokers: LOG_DATABASE_URL }, tasksUrl };
  }
  const access = toBrokerCredentials(readConfig(brokers, env));
  return { ...common, topology: 'environment', operator: access, ledger: access };
}

/** Whether the services have their log and their work queue in PostgreSQL. */
function hasNoBrokers({ LOG, TASKS }: NodeJS.ProcessEnv): boolean {
  return LOG === 'postgres' && TASKS === 'postgres';
}

/** Returns the path of the file with the ledger's acknowledged breaches. @throws CodedError `config-invalid` */
export function readAcknowledgementsFile(env: NodeJS.ProcessEnv): string {
  return readConfig(acknowledgements, env).ACKNOWLEDGED_BREACHES_FILE;
}

/**
 * Reads the connection details of the Job `recover`. The Job connects to each database as the service that owns it, and
 * to RabbitMQ as each service, by `ORDERS_RABBITMQ_URL` and so on.
 * @throws CodedError `config-invalid`
 */
export function readOwnerAccess(databases: { name: string }[], env: NodeJS.ProcessEnv): OwnerAccess {
  return (service, undeclared) => {
    const own = { ...env, RABBITMQ_URL: env[rabbitmqVariable(service)] ?? env.RABBITMQ_URL };
    const more = undeclared && env[databaseVariable(undeclared.database)] ? [{ name: undeclared.database }] : [];
    const reach = readConnectionInfo([...databases, ...more], own);
    if (reach.topology === 'embedded') return reach;
    const { kafka, rabbitmq } = reach.operator;
    return { ...reach, operator: { kafka, rabbitmq: { ...rabbitmq, management: '' } } };
  };
}

export function rabbitmqVariable(service: string): string {
  return `${service.replaceAll('-', '_').toUpperCase()}_RABBITMQ_URL`;
}

function needsPassword(settings: z.infer<typeof brokers>): boolean {
  if (settings.KAFKA_OAUTH_MODULE !== undefined) return false;
  return settings.KAFKA_USERNAME !== undefined || (settings.KAFKA_CERT_FILE ?? settings.KAFKA_KEY_FILE) === undefined;
}

function toBrokerCredentials(settings: z.infer<typeof brokers>): BrokerCredentials {
  const { KAFKA_CERT_FILE: certFile, KAFKA_KEY_FILE: keyFile } = settings;
  return {
    kafka: {
      brokers: settings.KAFKA_BROKERS.split(',').map((each) => each.trim()),
      externalTopics: settings.KAFKA_EXTERNAL_TOPICS?.split(',').map((each) => each.trim()),
      mechanism: settings.KAFKA_MECHANISM,
      ...(settings.KAFKA_MECHANISM === 'oauthbearer' && { oauth: oauthSettings.parse(settings) }),
      ...(needsPassword(settings) && {
        username: requireSetting(settings, 'KAFKA_USERNAME'),
        password: requireSetting(settings, 'KAFKA_PASSWORD'),
      }),
      ...(certFile !== undefined && { certFile }),
      ...(keyFile !== undefined && { keyFile }),
      ...(settings.KAFKA_CA_FILE !== undefined && { caFile: settings.KAFKA_CA_FILE }),
    },
    rabbitmq: {
      url: settings.RABBITMQ_URL,
      management: settings.RABBITMQ_MANAGEMENT_URL,
      ...(settings.RABBITMQ_CA_FILE !== undefined && { caFile: settings.RABBITMQ_CA_FILE }),
    },
  };
}

/**
 * Reads the URL of each of these databases, by its name.
 * @throws CodedError `config-invalid`
 */
export function readDatabaseUrls(databases: { name: string }[], env: NodeJS.ProcessEnv): Record<string, string> {
  const urls = readConfig(databasesConfigOf(databases), env);
  return Object.fromEntries(databases.map(({ name }) => [name, urls[databaseVariable(name)] ?? '']));
}

/** Returns the variable with a database's URL, such as `ORDER_HISTORY_DATABASE_URL` for `order_history`. */
export function databaseVariable(name: string): string {
  return `${name.toUpperCase()}_DATABASE_URL`;
}
