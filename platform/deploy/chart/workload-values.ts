import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { KEYS_VARIABLE, PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { ServiceManifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { databaseVariable, rabbitmqVariable } from '@tradewind/kubernetes/connection-info.ts';
import { ledgerCronJobOf, NEEDS, recoveryCronJobOf, retentionCronJobOf } from '@tradewind/kubernetes/releases.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { pathInProject, type Project } from '../project.ts';
import { workloadsOf, type Workload } from '../workloads.ts';
import { callerValues } from './program-values.ts';
import { requiredSettings } from './required-settings.ts';
import type { Values } from './yaml.ts';

const KEYS_URL = 'http://console:8080/.well-known/jwks.json';
const TOKENS = { TOKENS_ISSUER: tokenIdentity.issuer };
const POD = 'platform/deploy/pod/main.ts';

/**
 * Builds a workload's values for charts/service: the program that it runs, and the servers and services that it
 * reaches.
 */
export function workloadValues(project: Project, workload: Workload): Values {
  const { name, kind, image } = workload;
  const manifest = project.declared.services.find((each) => each.name === name);
  const derived: Values = {
    ...(image.repository !== `tradewind/${name}` && { image: { repository: image.repository } }),
    ...(manifest
      ? serviceValues(project, manifest)
      : kind === 'gateway'
        ? gatewayValues(project)
        : toolValues(project)[name]),
    ...requiredSettings(
      project,
      image,
      kind === 'gateway'
        ? [{ settings: upstreamSettings(project.system) }]
        : project.system.services.filter((each) => each.name === name),
    ),
    ...callerValues(project, [name]),
  };
  return withDefaults(derived, project.defaults[name]);
}

/** A project's own defaults replace the derived values, but add to the maps in which a service finds its partners and programs. */
function withDefaults(derived: Values, defaults: Values = {}): Values {
  const maps = ['settings', 'secrets', 'deploymentAnnotations'].filter((key) => derived[key] && defaults[key]);
  const merged = maps.map((key) => [key, { ...(derived[key] as Values), ...(defaults[key] as Values) }] as const);
  return { ...derived, ...defaults, ...Object.fromEntries(merged) };
}

function gatewayValues(project: Project): Values {
  return {
    ...(!project.imagePerService && { args: [POD, 'gateway', project.manifest] }),
    asks: workloadsOf(project).flatMap(({ name, kind }) => (kind === 'service' ? [name] : [])),
    balances: true,
    reaches: ['console'],
    callers: ['console', 'operator'],
    findsRoutes: true,
    settings: {
      TOKENS_JWKS_URL: KEYS_URL,
      ...TOKENS,
      OPERATIONS_JWKS_URL: KEYS_URL,
      CONSOLE_URL: 'http://console:8080',
    },
  };
}

function serviceValues(project: Project, { name, databases: own, log, tasks, calls }: ServiceManifest): Values {
  const { system, declared, imagePerService } = project;
  const databases = { ...own, ...keyStoreOf(system.services.filter((each) => each.name === name)) };
  const file = pathInProject(project, system.serviceFiles.get(name) ?? system.file);
  const run = (verb: string) => (imagePerService ? {} : { args: [POD, verb, file, name] });
  const callers = declared.services.filter((each) => each.calls.includes(name)).map((each) => each.name);
  return {
    ...run('service'),
    ...(Object.keys(databases).length > 0 && { databases, migration: { enabled: true, ...run('migrate') } }),
    ...(log && { kafka: true }),
    ...(tasks && { rabbitmq: true }),
    ...(calls.length > 0 && { asks: calls, balances: true }),
    callers: ['gateway', ...callers],
    ...(system.partOf !== undefined && { podLabels: { 'tradewind.dev/routes': 'announced' } }),
    ...partnerValues(project, name),
  };
}

/** Names the external services that a service needs, so that it starts without them, and `status` can say who is missing. */
function partnerValues({ system }: Project, name: string): Values {
  const { sends = [], reads = [], calls = [] } = system.services.find((each) => each.name === name)?.needs ?? {};
  const among = (used: readonly { service: string }[]) =>
    (system.external ?? []).filter(({ service }) => used.some((each) => each.service === service));
  const needed = among([...sends, ...reads, ...calls]).map(({ service }) => service);
  return {
    ...(among(reads).length > 0 && { settings: externalTopics(among(reads)) }),
    ...(needed.length > 0 && { deploymentAnnotations: { [NEEDS]: needed.join() } }),
  };
}

function externalTopics(external: readonly { service: string }[] = []): Values {
  return external.length > 0 ? { KAFKA_EXTERNAL_TOPICS: external.map(({ service }) => topicOf(service)).join() } : {};
}

/** The ledger of a part has no users of its own. It reads each database as its owner, in read-only transactions. */
function partLedgerValues({ system, declared }: Project): Values {
  const ofDatabases = declared.services.flatMap(secretsOf).filter(([variable]) => variable.endsWith('_DATABASE_URL'));
  return {
    name: ledgerCronJobOf(system),
    borrowsCredentials: true,
    // On RabbitMQ, `ledger` may read the dead letters of the first release only.
    users: { postgres: 'ledger', kafka: 'ledger', rabbitmq: 'operator' },
    secrets: { ...Object.fromEntries(ofDatabases), ...keySecretOf(system.services) },
  };
}

/** Returns the database of personal keys, if one of these services seals something without a setting. */
export function keyStoreOf(services: readonly DeclaredService[]): Record<string, string> {
  const seals = services.some(({ personal }) => personal?.fields.some(({ setting }) => setting === undefined));
  return seals ? { [KEYS_VARIABLE]: PERSONAL_KEYS } : {};
}

/**
 * Gives a Job a service's credentials for the store of personal keys, of which `ledger` sees only the ids. The Job `recover`
 * needs them to build a saga's commands from the saga's sealed (encrypted) input.
 */
function keySecretOf(services: readonly DeclaredService[]): Values {
  const holder = services.find((each) => KEYS_VARIABLE in keyStoreOf([each]));
  return holder ? { [KEYS_VARIABLE]: { secret: `${holder.name}-credentials`, key: KEYS_VARIABLE } } : {};
}

/** Builds the values of the console and the Jobs, which read from all servers. */
function toolValues(project: Project): Record<string, Values> {
  const { system } = project;
  const brokers = { RABBITMQ_MANAGEMENT_URL: 'https://rabbitmq:15671', ...externalTopics(system.external) };
  const toRabbitmq = { podSelector: { matchLabels: { 'app.kubernetes.io/name': 'rabbitmq' } } };
  const databases = Object.fromEntries(databasesOf(system).map(({ name }) => [databaseVariable(name), name]));
  const reader = {
    databases: { ...databases, ...keyStoreOf(system.services) },
    kafka: true,
    rabbitmq: true,
    scratch: true,
    network: { egress: [{ to: [toRabbitmq], ports: [{ port: 15671, protocol: 'TCP' }] }] },
  };
  const issuer = { asks: ['gateway'], files: { 'identity.pem': { secret: 'identity', key: 'private.pem' } } };
  const settings = { IDENTITY_KEY_FILE: '/etc/tradewind/identity.pem', ...TOKENS, ...brokers };
  return {
    console: {
      args: ['platform/kubernetes/console/main.ts'],
      users: { postgres: 'ledger', kafka: 'ledger', rabbitmq: 'ledger' },
      ...reader,
      ...issuer,
      callers: ['gateway'],
      showsTraces: true,
      checksLedger: true,
      settings,
    },
    ledger: {
      workload: 'CronJob',
      args: ['platform/cli/main.ts', 'ledger', 'check'],
      scheduledArgs: ['--allow-in-flight'],
      test: { enabled: true, args: ['--allow-in-flight'] },
      checksLedger: true,
      ...reader,
      settings: { TOPOLOGY: 'environment', ...brokers },
      ...(system.partOf !== undefined && partLedgerValues(project)),
    },
    operator: {
      workload: 'CronJob',
      args: ['platform/cli/main.ts', 'status'],
      test: { enabled: true },
      users: { postgres: 'ledger' },
      ...reader,
      ...issuer,
      settings: { ...settings, TOPOLOGY: 'environment' },
    },
    ...ownerJobValues(project, databases, brokers),
  };
}

/** Builds the values of the Jobs that change the services' data, and so have their users. */
function ownerJobValues({ system, declared }: Project, databases: Values, brokers: Values): Record<string, Values> {
  const secrets = Object.fromEntries(declared.services.flatMap(secretsOf));
  const recover = {
    workload: 'CronJob',
    args: ['platform/cli/main.ts', 'recover', '--dry-run'],
    users: { postgres: 'ledger', rabbitmq: 'ledger' },
    borrowsCredentials: true,
    databases: { ...databases, ...keyStoreOf(system.services) },
    kafka: true,
    rabbitmq: true,
    secrets: { ...secrets, ...keySecretOf(system.services) },
    settings: { TOPOLOGY: 'environment', ...brokers },
    resources: { limits: { memory: '1Gi' } },
  };
  // The job of retention reads personal keys only to show `closed` the real state.
  const closing = system.services.filter(({ parts }) => parts.some((part) => isAggregate(part) && part.rules.closed));
  const retention = {
    ...recover,
    name: retentionCronJobOf(system),
    args: ['platform/cli/main.ts', 'storage', 'expire'],
    schedule: '17 * * * *',
    databases,
    secrets: { ...secrets, ...keySecretOf(closing) },
  };
  return {
    recover: { ...recover, ...(system.partOf !== undefined && { name: recoveryCronJobOf(system) }) },
    retention,
  };
}

/**
 * Maps each variable in which the Job `recover` expects a service's connection string to its key in that service's
 * Secret.
 */
function secretsOf({ name, databases, tasks }: ServiceManifest): [string, object][] {
  const keys = Object.entries(databases).map(([key, database]) => ({ variable: databaseVariable(database), key }));
  if (tasks) keys.push({ variable: rabbitmqVariable(name), key: 'RABBITMQ_URL' });
  return keys.map(({ variable, key }) => [variable, { secret: `${name}-credentials`, key }]);
}
