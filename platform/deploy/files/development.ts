import { workloadValues } from '../chart/workload-values.ts';
import { toYaml, type Values } from '../chart/yaml.ts';
import { pathInProject, type Project } from '../project.ts';
import { oneDatabaseWorkloadsOf, workloadsOf, type Workload } from '../workloads.ts';
import type { GeneratedFile } from './decide.ts';

const RESTART = 'platform/kubernetes/restart/main.ts';
const SMALL_HEAP = '--max-semi-space-size=6';
/** The project's root, and Tradewind's, inside the shared image. */
export const APP = '/app';
const TOOLKIT = `${APP}/.toolkit`;

export function developmentValuesPath({ development, chart }: Project): string {
  return development.values ?? `${chart}/values-development.yaml`;
}

/** Lists the workloads that get their images from skaffold. */
export function developedWorkloadsOf(project: Project): Workload[] {
  return [...workloadsOf(project), ...(project.imagePerService ? [] : oneDatabaseWorkloadsOf(project))];
}

/** Generates the values with which pods take synced files, and restart their processes. */
export function developmentValuesFile(project: Project): GeneratedFile {
  const values = developedWorkloadsOf(project).map((each) => [each.name, developmentValues(project, each)] as const);
  const about =
    '# Values for `skaffold dev`: files in the containers can be replaced, and processes restart without draining.\n';
  return { path: developmentValuesPath(project), edits: 'kept', text: about + toYaml(Object.fromEntries(values)) };
}

/** Returns one workload's values for development. */
export function developmentValues(project: Project, workload: Workload): Values {
  // skaffold copies a file to every running container of an image, and fails if one is read-only.
  if (workload.kind === 'job') return { development: true };
  // The operator's chart chooses its program. It needs more memory, since a second process watches the files.
  if (workload.name === 'tradewind-operator') return { development: true, resources: { limits: { memory: '384Mi' } } };
  return {
    development: true,
    drain: { drainMs: 0, stopWithinMs: 5_000 },
    minReadySeconds: 0,
    ...restarting(project, workload),
  };
}

/** Wraps a workload's program in the one that restarts it. A service with an image of its own has that in its CMD. */
function restarting(project: Project, workload: Workload): Values {
  if (workload.name === 'oneDatabase')
    return {
      command: ['env', `--chdir=${APP}`, 'node', SMALL_HEAP, '--require', `${TOOLKIT}/platform/node/hooks.js`],
      args: [
        `${TOOLKIT}/${RESTART}`,
        `${TOOLKIT}/platform/cli/main.ts`,
        APP,
        '--',
        'serve',
        pathInProject(project, project.system.file),
      ],
    };
  const [program, ...args] = (workloadValues(project, workload).args ?? []) as string[];
  if (program === undefined) return {};
  return {
    args: [...(project.imagePerService ? [SMALL_HEAP, RESTART, program, '.'] : [RESTART, program, APP]), '--', ...args],
  };
}
