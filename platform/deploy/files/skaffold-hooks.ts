import { quoteIfNeeded } from '@tradewind/run/os/shell-quote.ts';
import { pathInProject, type Project } from '../project.ts';
import { APP } from './development.ts';

/** The values that follow from the cluster. A hook writes them before each deployment, where git and images ignore them. */
export const CLUSTER_VALUES = 'node_modules/.cache/tradewind/cluster-values.json';

/** The folder in which each skaffold lists the files that it has synced, under its process id and with `;` after each. */
export const SAVED_LISTS = 'node_modules/.cache/tradewind/saved';

/** The files that are synced into running pods. Any other file of an image makes skaffold build that image again. */
const SYNCED = [
  '**/*.{ts,tsx,mts,cts,js,jsx,mjs,cjs,sql,html,css,svg,txt,csv}',
  // A pattern cannot exclude a name. This one matches the JSON files that do not begin like package.json and its lock.
  '**/{[^p],p[^a],pa[^c],pac[^k]}*.json',
];

const TRADEWIND = 'npx --no-install tradewind';
const CONTEXT = '--context "$SKAFFOLD_KUBE_CONTEXT"';

const SAY_CONSOLE = `echo 'The console is at http://127.0.0.1:8080/console, or at the port that skaffold names below'`;

const onHost = (line: string) => ({ host: { command: ['sh', '-c', line] } });
const systemFileOf = (project: Project) => quoteIfNeeded(pathInProject(project, project.system.file));

/** An image's `sync` for skaffold. */
export interface Sync {
  manual: object[];
  hooks: object;
}

/** Returns the folder of a pod to which the project's files are synced. */
export function syncedRootOf({ imagePerService }: Project): string {
  return imagePerService ? '.' : APP;
}

export function syncOf(project: Project, namespace: string): Sync {
  const manual = [...SYNCED, ...project.development.sync].map((src) => ({
    src,
    dest: syncedRootOf(project),
  }));
  // A saved file may declare a route or a topic, which the gateway's manifest and the chart must follow.
  const regenerate = onHost(`nice ${TRADEWIND} generate ${systemFileOf(project)} --no-pack || true`);
  // The shell keeps the list, so that the next save makes up for a command that has failed.
  const list = onHost(
    `mkdir -p ${SAVED_LISTS} && printf '%s;' "$SKAFFOLD_FILES_ADDED_OR_MODIFIED" "$SKAFFOLD_FILES_DELETED" >>${SAVED_LISTS}/$PPID`,
  );
  const share = onHost(
    `${TRADEWIND} cluster share ${project.release} --into ${syncedRootOf(project)} ${CONTEXT} --namespace ${namespace} || true`,
  );
  return { manual, hooks: { before: [list, share], after: [regenerate] } };
}

/**
 * Returns the hooks around a deployment. Grafana is forwarded by a hook, since an entry of skaffold's `portForward` for
 * a Service that the cluster lacks would start kubectl twice a second, without end.
 */
export function deployHooks(
  project: Project,
  namespace: string,
  hasConsole: boolean,
): Record<'before' | 'after', object[]> {
  const values = project.development.moreValues.map((file) => ` --values ${quoteIfNeeded(file)}`).join('');
  const prepare = `${TRADEWIND} cluster prepare ${systemFileOf(project)} ${CONTEXT} --namespace ${namespace}${values}`;
  return {
    before: [onHost(`${prepare} --output ${CLUSTER_VALUES}`)],
    after: [
      onHost(`${TRADEWIND} cluster forward ${CONTEXT} --while $PPID`),
      ...(hasConsole ? [onHost(SAY_CONSOLE)] : []),
    ],
  };
}
