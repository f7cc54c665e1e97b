import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Objective } from '@tradewind/core/services/objective.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { Project } from '../project.ts';
import { readTemplate } from '../toolkit.ts';
import { serves, workloadsOf, type Workload } from '../workloads.ts';
import { chartObjectives, objectiveKey } from './objectives.ts';
import { oneDatabaseDefaults } from './one-database.ts';
import { programDefaults } from './program-values.ts';
import { workloadValues } from './workload-values.ts';
import { toYaml, toYamlBlock } from './yaml.ts';

/** A raise stops the services, so a new project has more partitions than one PostgreSQL can keep busy. */
export const PRODUCTION_PARTITIONS = 48;
const PRODUCTION_REPLICAS = 3;
/** `spare` is for the console, the Jobs and the further pods of a rollout. A change restarts PostgreSQL, so the steps are large. */
const CONNECTIONS = { ofPod: 12, spare: 100, step: 250 };
/** PostgreSQL's least connections and its memory limit with them. Each further step of connections adds 1 GiB. */
const POSTGRES = {
  default: { name: 'values.yaml', replicas: 1, least: 250, mebibytes: 768 },
  production: { name: 'values-production.yaml', replicas: PRODUCTION_REPLICAS, least: 500, mebibytes: 4_096 },
};
const OPERATOR = 'tradewind-operator';
/** The default image of charts/operator. */
const OPERATOR_IMAGE = 'tradewind/platform';
/** An older project may have its data in the chart's own pod. */
const CLOUDNATIVE_PG = '  postgres: { cloudNativePG: true }\n';
/** Outlasts a stall of 12 s: docs/evidence/runs.md has the figures. An older project keeps its quicker takeover. */
const KAFKA_SESSION = '  kafka: { sessionMs: 15000 }\n';

const ABOUT: Record<string, string> = {
  gateway:
    'The only entry for clients. It also serves the console, which hands an operator\'s token to whoever may forward a port: set `settings.CONSOLE_URL` to "" in production. This and the following services take the values of charts/service',
  console: 'Issues tokens and shows the console; reads from all servers as the read-only user `ledger`',
  ledger:
    "Checks the ledger from the stores of all services: the command line's `ledger check`, or `kubectl create job --from=cronjob/ledger …`",
  operator: 'Runs the commands that need the brokers: dead letters, events, status',
  recover:
    'Runs `tradewind recover`. It alone may write every topic of this release, and its `secrets` give it the users of its services on PostgreSQL and RabbitMQ',
};

/**
 * Generates the chart's values.yaml: each workload's dependencies, then the servers' defaults. Its comments are for
 * helm-docs.
 */
export function defaultValues(project: Project): string {
  const workloads = workloadsOf(project);
  const describe = (workload: Workload) => {
    const { name } = workload;
    const about = describeWorkload(workload, project);
    return `# -- ${about}.\n# @default -- its dependencies\n${toYamlBlock(name, workloadValues(project, workload))}`;
  };
  const operator = workloads.find(({ name }) => name === OPERATOR);
  const cloudNativePG = readTemplate('cloudnative-pg.yaml');
  const servers = operator
    ? readTemplate('servers.yaml', {
        cloudNativePG,
        ...sizePostgres(project, POSTGRES.default),
        operatorImage:
          operator.image.repository === OPERATOR_IMAGE ? '' : `  image: { repository: ${operator.image.repository} }\n`,
      })
    : readTemplate('part.yaml', { cloudNativePG });
  const objectives = chartObjectives(project.system).map(objectiveValues).join('');
  const monitoring = readTemplate('monitoring.yaml', { objectives: objectives ? `\n${objectives}` : ' {}' });
  const services = workloads.filter((each) => each !== operator).map(describe);
  return [
    '',
    ...services,
    ...programDefaults(project),
    ...(operator ? [oneDatabaseDefaults(project)] : []),
    (readTemplate('resilience.yaml') + servers + monitoring).replaceAll(/\n{3,}/g, '\n\n') +
      readTemplate('shared.yaml'),
  ].join('\n');
}

function describeWorkload({ name, kind }: Workload, { system, descriptions }: Project): string {
  if (kind === 'job' && name === 'retention')
    return 'Deletes what is older than the retention, with the users of the services on PostgreSQL. An empty `schedule` pauses it';
  if (kind === 'job' && system.partOf !== undefined)
    return "Checks the ledger from the stores of this release's services";
  return ABOUT[name] ?? descriptions[name] ?? `The service ${name}; it takes the values of charts/service`;
}

function objectiveValues(objective: Objective): string {
  const { description, percent, within } = objective;
  const choices = within?.choices ? ` One of ${within.choices.join(', ')}.` : '';
  const lines = [
    `${objectiveKey(objective)}:`,
    `  # -- ${description}`,
    `  percent: ${percent}`,
    ...(within ? [`  # -- ${within.description}${choices}`, `  withinSeconds: ${within.seconds}`] : []),
  ];
  return lines.map((line) => `    ${line}\n`).join('');
}

/** Generates values-production.yaml, a starting point for production. */
export function productionValues(project: Project): string {
  const resources = { requests: { cpu: '250m', memory: '192Mi' }, limits: { memory: '512Mi' } };
  const services = workloadsOf(project)
    .filter(serves)
    .map(({ name }) => [
      name,
      { replicas: PRODUCTION_REPLICAS, resources, ...(name === 'gateway' && { settings: { CONSOLE_URL: '' } }) },
    ]);
  const { partOf, version } = project.system;
  const own = toYaml(Object.fromEntries(services) as object, { anchors: true });
  const partitions = productionPartitions(project);
  const kafka = partitions === undefined ? '' : `kafka:\n  partitions: ${partitions}\n`;
  const servers = forNewProject(project, CLOUDNATIVE_PG) + forNewProject(project, KAFKA_SESSION);
  if (partOf !== undefined)
    return `# A starting point for production.\n${own}${kafka}ledger: { schedule: "47 3 * * *" }\n${servers && `global:\n${servers}`}`;
  return [
    "# A starting point for production: three brokers, three RabbitMQ nodes, replicas, and a gateway that hands out no operators' tokens.",
    '# docs/operate/kubernetes.md lists the values that you must set yourself.',
    `${own}console: { replicas: 2, callers: [gateway, operator] }\n`,
    readTemplate('production.yaml', {
      partitions: String(partitions ?? PARTITIONS),
      ...sizePostgres(project, POSTGRES.production),
    }) +
      servers +
      (version === undefined ? '' : `  image:\n    # registry: registry.example.org/\n    ${toYaml({ tag: version })}`),
  ].join('\n');
}

/** Returns a line of the production values, unless the project already has such values without it. */
function forNewProject({ root, chart }: Project, line: string): string {
  const file = path.join(root, chart, 'values-production.yaml');
  return !existsSync(file) || readFileSync(file, 'utf8').includes(line) ? line : '';
}

/**
 * A project that has values for production keeps their number of partitions, or their lack of one: under Argo CD, the chart
 * cannot look up what a topic has.
 */
function productionPartitions({ root, chart }: Project): number | undefined {
  const file = path.join(root, chart, 'values-production.yaml');
  if (!existsSync(file)) return PRODUCTION_PARTITIONS;
  return Number(/^ {2}partitions: (\d+)/m.exec(readFileSync(file, 'utf8'))?.[1]) || undefined;
}

/** Sizes PostgreSQL for a file of values. The connections never fall, since a server with a lower limit does not replay the older WAL. */
function sizePostgres({ root, chart, system }: Project, { name, replicas, least, mebibytes }: typeof POSTGRES.default) {
  const { ofPod, spare, step } = CONNECTIONS;
  const needed = step * Math.ceil((system.services.length * replicas * ofPod + spare) / step);
  const file = path.join(root, chart, name);
  const before = existsSync(file) && /^ {2}maxConnections: (\d+)/m.exec(readFileSync(file, 'utf8'))?.[1];
  const connections = Math.max(least, needed, Number(before) || 0);
  const memory = mebibytes + 1_024 * Math.ceil((connections - least) / step);
  return {
    maxConnections: String(connections),
    postgresMemory: memory % 1_024 === 0 ? `${memory / 1_024}Gi` : `${memory}Mi`,
  };
}
