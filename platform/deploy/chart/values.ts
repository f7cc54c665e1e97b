import { objectivesOf } from '@tradewind/access/service-levels.ts';
import type { Objective } from '@tradewind/declaration/objective.ts';
import type { Project } from '../project.ts';
import { readTemplate } from '../toolkit.ts';
import { serves, workloadsOf, type Workload } from '../workloads.ts';
import { objectiveKey } from './objectives.ts';
import { oneDatabaseDefaults } from './one-database.ts';
import { workloadValues } from './workload-values.ts';
import { toYaml, toYamlBlock } from './yaml.ts';

const OPERATOR = 'tradewind-operator';
/** The default image of charts/operator. */
const OPERATOR_IMAGE = 'tradewind/platform';

const ABOUT: Record<string, string> = {
  gateway:
    'The only entry for clients. It also serves the console, which hands an operator\'s token to whoever may forward a port: set `settings.CONSOLE_URL` to "" in production. This and the following services take the values of charts/service',
  console: 'Issues tokens and shows the console; reads from all servers as the read-only user `ledger`',
  ledger:
    "Checks the ledger from the stores of all services: the command line's `ledger check`, or `kubectl create job --from=cronjob/ledger …`",
  operator: 'Runs the commands that need the brokers: dead letters, events, status',
  recover:
    'Runs `tradewind recover`. It alone may write every topic, and its `secrets` give it the users of all services on PostgreSQL and RabbitMQ',
};

/**
 * Generates the chart's values.yaml: each workload's dependencies, then the servers' defaults. Its comments are for
 * helm-docs.
 */
export function defaultValues(project: Project): string {
  const workloads = workloadsOf(project);
  const describe = (workload: Workload) => {
    const { name } = workload;
    const about =
      ABOUT[name] ?? project.descriptions[name] ?? `The service ${name}; it takes the values of charts/service`;
    return `# -- ${about}.\n# @default -- its dependencies\n${toYamlBlock(name, workloadValues(project, workload))}`;
  };
  const operator = workloads.find(({ name }) => name === OPERATOR);
  const servers = operator
    ? readTemplate('servers.yaml', {
        objectives: objectivesOf(project.system).map(objectiveValues).join('').trimEnd().concat('\n'),
        operatorImage:
          operator.image.repository === OPERATOR_IMAGE ? '' : `  image: { repository: ${operator.image.repository} }\n`,
      })
    : readTemplate('part.yaml');
  const services = workloads.filter((each) => each !== operator).map(describe);
  return [
    '',
    ...services,
    ...(operator ? [oneDatabaseDefaults(project)] : []),
    servers.replaceAll(/\n{3,}/g, '\n\n') + readTemplate('shared.yaml'),
  ].join('\n');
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
      { replicas: 3, resources, ...(name === 'gateway' && { settings: { CONSOLE_URL: '' } }) },
    ]);
  const { partOf, version } = project.system;
  const own = toYaml(Object.fromEntries(services) as object, { anchors: true });
  if (partOf !== undefined) return `# A starting point for production.\n${own}`;
  return [
    "# A starting point for production: three brokers, three RabbitMQ nodes, replicas, and a gateway that hands out no operators' tokens.",
    '# docs/operate/kubernetes.md lists the values that you must set yourself.',
    `${own}console: { replicas: 2, callers: [gateway, operator] }\n`,
    readTemplate('production.yaml') +
      (version === undefined ? '' : `  image:\n    # registry: registry.example.org/\n    ${toYaml({ tag: version })}`),
  ].join('\n');
}

const MAX_REPLICAS = 4;
/** The most signals that a ResilientService accepts. */
const MAX_SIGNALS = 8;
const COMMANDS_PER_REPLICA = 10;

/**
 * Renders values-scaling.yaml: a ResilientService for each service, with a signal for each of its consumer groups and
 * queues.
 */
export function scalingValues({ declared }: Project): string {
  const scaled = declared.services
    .map(({ name, groups, queues }) => ({
      name,
      signals: [
        ...groups.map((group) => ({ kafkaLag: { group: group.name, targetDelay: '5s' } })),
        ...queues.map((queue) => ({ queueDepth: { queue, perReplica: COMMANDS_PER_REPLICA } })),
      ].slice(0, MAX_SIGNALS),
    }))
    .filter(({ signals }) => signals.length > 0);
  const services = Object.fromEntries(
    scaled.map(({ name, signals }) => [name, { maxReplicas: MAX_REPLICAS, signals }]),
  );
  return (
    '# An operator sets the number of pods of these services, by the records and commands that wait for them (docs/operate/operator.md).\n' +
    toYaml({
      resilience: { enabled: true, services },
      ...Object.fromEntries(scaled.map(({ name }) => [name, { replicas: null }])),
    })
  );
}
