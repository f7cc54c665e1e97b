import { stripVTControlCharacters } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ContainerStatus, Pod } from '../kubernetes/objects.ts';
import type { ReconcilerOptions } from '../reconcile/reconciler.ts';

export interface CrashLoop {
  pod: string;
  container: string;
  restarts: number;
  /** The last lines of the container's log; undefined until they are read. */
  log?: string;
}

/** Number of log lines to show, enough for an error with its stack trace. */
const LINES = 12;
const LINE_LENGTH = 200;
/** At most this many bytes of a container's log are read, however long its lines are. */
const MAX_BYTES = 16_384;

/** Tracks containers that are in a crash loop. */
export class CrashLoops {
  readonly #options: Pick<ReconcilerOptions, 'api' | 'wake'>;
  /** The known crash loops, by pod UID and container name. */
  #known = new Map<string, CrashLoop>();

  constructor(options: Pick<ReconcilerOptions, 'api' | 'wake'>) {
    this.#options = options;
  }

  /**
   * Returns the crash loops among these pods. A container that is running between two crashes counts until it is ready.
   * Only the log of the first crash loop is read.
   */
  observe(pods: readonly Pod[]): CrashLoop[] {
    const found = pods.flatMap((pod) =>
      statusesOf(pod).flatMap((status): [string, CrashLoop][] => {
        const id = `${pod.metadata.uid}/${status.name}`;
        const before = this.#known.get(id);
        const { name: container, restartCount: restarts, state, ready } = status;
        const crashed = state?.waiting?.reason === 'CrashLoopBackOff';
        if (crashed && before?.restarts !== restarts) return [[id, { pod: pod.metadata.name, container, restarts }]];
        return before && !ready ? [[id, before]] : [];
      }),
    );
    this.#known = new Map(found);
    const [first] = this.#known.values();
    if (first && first.log === undefined) void this.#read(first, pods[0]?.metadata.namespace ?? '');
    return [...this.#known.values()];
  }

  async #read(loop: CrashLoop, namespace: string): Promise<void> {
    loop.log = '';
    const request = {
      namespace,
      name: loop.pod,
      container: loop.container,
      previous: true,
      tailLines: LINES,
      limitBytes: MAX_BYTES,
    };
    loop.log = await this.#options.api.core
      .readNamespacedPodLog(request)
      .then(tidy, (error: unknown) => `(no log: ${errorMessage(error)})`);
    this.#options.wake();
  }
}

function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/** Keeps the last lines of a log and removes control characters, since the text is shown in terminals and web pages. */
function tidy(log: string): string {
  const lines = log.trimEnd().split('\n').slice(-LINES);
  return lines
    .map((line) =>
      stripVTControlCharacters(line)
        .replaceAll(/\p{C}+/gu, ' ')
        .slice(0, LINE_LENGTH),
    )
    .join('\n');
}
