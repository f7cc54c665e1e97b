import path from 'node:path';
import type { GeneratedFile } from '../files/decide.ts';
import { hostedProgramsOf, workloadNameOf } from '../programs.ts';
import type { Project } from '../project.ts';
import { readTemplate, toJsonFile, VERSION } from '../toolkit.ts';
import { oneDatabaseWorkloadsOf, workloadsOf } from '../workloads.ts';
import { chartRules, objectiveAlerts } from './objectives.ts';
import { serverRights } from './rights.ts';
import { scalingValues } from './scaling.ts';
import { valuesSchema } from './schema.ts';
import { hasOriginals, repositoryOf, subchartFiles } from './subcharts.ts';
import { defaultValues, productionValues } from './values.ts';

/** The first segments of the paths that the gateway answers itself. */
const PATHS_OF_THE_GATEWAY = ['calls', 'console', 'docs', 'health', 'metrics', 'openapi.json'];

/** Generates the files of a system's Helm chart. Its templates only include those of charts/system. */
export function chartFiles(project: Project): GeneratedFile[] {
  const { system } = project;
  const file = (name: string, edits: GeneratedFile['edits'], text: string) => ({
    path: `${project.chart}/${name}`,
    edits,
    text,
  });
  const include = (name: string, ...templates: string[]) =>
    file(`templates/${name}`, 'lost', templates.map((each) => `{{- include "platform.${each}" . }}\n`).join(''));
  const [paths, hasCopy] = [takenPaths(project), !hasOriginals(project)];
  const common = [
    file('Chart.yaml', 'in-the-way', chartDefinition(project)),
    file('values.yaml', 'in-the-way', defaultValues(project)),
    file('values-production.yaml', 'kept', productionValues(project)),
    file('values.schema.json', 'lost', toJsonFile(valuesSchema(project))),
    // The paths change no resource, so a saved route should not upgrade the release. They lie in the project's copy of our
    // charts, if it has one, since skaffold does not watch that folder.
    file('files/access.json', 'lost', toJsonFile({ ...serverRights(project), ...(!hasCopy && { paths }) })),
    ...(hasCopy ? [file('charts/system/files/paths.json', 'lost', toJsonFile(paths))] : []),
    ...subchartFiles(project),
    file('values-scaling.yaml', 'kept', scalingValues(project.declared.services, system)),
    file('files/service-levels.json', 'lost', toJsonFile(chartRules(system))),
    file('files/objectives.json', 'lost', toJsonFile(objectiveAlerts(system))),
  ];
  if (system.partOf !== undefined)
    return [
      ...common,
      include('system.yaml', 'part'),
      include('secrets.yaml', 'listenerSecrets'),
      include('NOTES.txt', 'render.partNotes'),
    ];
  return [
    ...common,
    file('values-one-database.yaml', 'kept', readTemplate('one-database.yaml')),
    include('system.yaml', 'system'),
    include('secrets.yaml', 'render.secrets', 'listenerSecrets'),
    include('NOTES.txt', 'render.notes'),
  ];
}

/** Lists the first segments of all paths in use, which a listener's route may not take. */
function takenPaths({ declared }: Project): string[] {
  const served = [...declared.routes, ...(declared.upstreams ?? [])];
  return [...new Set([...served.map(({ path: each }) => each.split('/')[1] ?? ''), ...PATHS_OF_THE_GATEWAY])];
}

function chartDefinition(project: Project): string {
  const { chart, release, system } = project;
  const dependency = (name: string, more = '') =>
    `  - { name: ${name}, ${more}version: ">=0.1.0", repository: ${JSON.stringify(repositoryOf(project, name))} }`;
  const condition = system.partOf === undefined ? 'condition: runAs.services, ' : '';
  const workloads = workloadsOf(project).map(({ name }) =>
    name === 'tradewind-operator'
      ? dependency('operator', `alias: ${name}, condition: resilience.enabled, `)
      : dependency('service', `alias: ${name}, ${condition}`),
  );
  const servers =
    system.partOf === undefined ? "on PostgreSQL, RabbitMQ and a Kafka of Strimzi's" : `as a part of ${system.partOf}`;
  return [
    'apiVersion: v2',
    `name: ${path.basename(chart) === 'chart' ? release : path.basename(chart)}`,
    `description: ${JSON.stringify(`All of ${system.title ?? system.name}, ${servers}.`)}`,
    'type: application',
    `version: ${VERSION}`,
    `appVersion: ${VERSION}`,
    'kubeVersion: ">=1.30.0-0"',
    'dependencies:',
    ...workloads,
    ...hostedProgramsOf(project).map((each) => dependency('service', `alias: ${workloadNameOf(each)}, `)),
    ...oneDatabaseWorkloadsOf(project).map(({ name }) =>
      dependency('service', `alias: ${name}, condition: runAs.oneDatabase, `),
    ),
    dependency('system'),
    '',
  ].join('\n');
}
