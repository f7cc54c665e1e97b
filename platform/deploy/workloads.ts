import type { Project } from './project.ts';
import { fillIn } from './toolkit.ts';

/** The folder of the Dockerfile that all workloads share, and of its supporting files. */
export const IMAGE_FOLDER = 'deploy';

export interface Image {
  repository: string;
  /** The Dockerfile's path, relative to the project's root. */
  dockerfile: string;
  /** The folder that a program's image is built from. Default: the project's root. */
  context?: string;
}

/** A Deployment or Job that runs an image that is built from the user's project. */
export interface Workload {
  /** The workload's key in the chart's values. */
  name: string;
  /** A `tool` and a `job` load the code of the whole system. A `job` has pods only while a command runs. */
  kind: 'gateway' | 'service' | 'tool' | 'job' | 'program';
  image: Image;
}

const TOOLS = {
  console: 'tool',
  ledger: 'job',
  operator: 'job',
  recover: 'job',
  'tradewind-operator': 'tool',
} as const;

/**
 * Lists a system's workloads: the gateway, the services and the tools. A part of another system has only its services
 * and their Jobs.
 */
export function workloadsOf(project: Project): Workload[] {
  const { system, release, imagePerService: own, descriptions } = project;
  const shared = { repository: release, dockerfile: `${IMAGE_FOLDER}/Dockerfile` };
  const imageOf = (name: string) =>
    own ? { repository: fillIn(own.repository, { name }), dockerfile: fillIn(own.dockerfile, { name }) } : shared;
  const tools = own?.tools ?? shared;
  const names = system.services.map(({ name }) => name);
  const ordered = new Set([...Object.keys(descriptions).filter((name) => names.includes(name)), ...names]);
  const services = [...ordered].map((name): Workload => ({ name, kind: 'service', image: imageOf(name) }));
  const expiry: Workload[] = system.retention ? [{ name: 'retention', kind: 'job', image: tools }] : [];
  const jobs = ['ledger', 'recover'].map((name): Workload => ({ name, kind: 'job', image: tools }));
  if (system.partOf !== undefined) return [...services, ...expiry, ...jobs];
  return [
    { name: 'gateway', kind: 'gateway', image: imageOf('gateway') },
    ...services,
    ...expiry,
    ...Object.entries(TOOLS).map(([name, kind]) => ({ name, kind, image: tools })),
  ];
}

/**
 * Lists the workloads that run a whole system on one database. Their keys have capitals, so no service can have them as
 * its name.
 */
export function oneDatabaseWorkloadsOf(project: Project): Workload[] {
  const image = workloadsOf(project).find(({ kind }) => kind === 'job')?.image;
  if (!image || project.system.partOf !== undefined) return [];
  return [
    { name: 'oneDatabase', kind: 'tool', image },
    { name: 'oneDatabaseLedger', kind: 'job', image },
  ];
}

/** Whether a workload takes requests of clients: it is the gateway or a service. */
export function serves({ kind }: Workload): boolean {
  return kind === 'gateway' || kind === 'service';
}

/** Lists the distinct images of these workloads. */
export function imagesOf(workloads: Workload[]): Image[] {
  return [...new Map(workloads.map(({ image }) => [image.repository, image])).values()];
}
