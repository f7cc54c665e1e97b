import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';

const INTERRUPTED = 130;
/** The beds of `withBed` that are in use, the innermost last. */
const inUse = new Set<Bed>();

/**
 * Creates a temporary folder that PostgreSQL's own user can enter. By default it lies in the folder of the test run, or
 * else in /var/tmp, since /tmp may be in memory.
 */
export function createFolder(name: string, parent = process.env.TRADEWIND_TEST_FOLDER ?? '/var/tmp'): string {
  const folder = mkdtempSync(`${parent}/tradewind-${name}-`);
  chmodSync(folder, 0o755);
  return folder;
}

/** A temporary folder, and everything that was started in it. */
export class Bed {
  readonly folder: string;
  /** Whether the folder stays after `close`, with its data and logs. */
  isKept = false;
  #deferred = new AsyncDisposableStack();
  #hasDeferred = false;
  #closing: Promise<void> | undefined;

  constructor(name: string) {
    this.folder = createFolder(name);
  }

  /** Registers a step of `close`. The last one to be registered runs first. */
  defer(step: () => unknown): void {
    this.#deferred.defer(async () => void (await step()));
    this.#hasDeferred = true;
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    // Interrupted work may start something more while the bed closes.
    while (this.#hasDeferred) {
      const deferred = this.#deferred;
      this.#deferred = new AsyncDisposableStack();
      this.#hasDeferred = false;
      await deferred.disposeAsync().catch(throwFirstError);
    }
    if (this.isKept) process.stderr.write(`The data and the logs are in ${this.folder}.\n`);
    else rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Gives `work` a bed, and closes it afterwards, also after Ctrl-C. The folder stays after an error or a failed verdict. */
export async function withBed<Result>(name: string, work: (bed: Bed) => Promise<Result>): Promise<Result> {
  const bed = new Bed(name);
  inUse.add(bed);
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await work(bed);
  } catch (error) {
    bed.isKept = true;
    throw error;
  } finally {
    bed.isKept ||= Boolean(process.exitCode);
    await bed.close();
    inUse.delete(bed);
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}

function interrupt(): void {
  const beds = new AsyncDisposableStack();
  for (const bed of inUse) beds.defer(() => bed.close());
  void beds.disposeAsync().finally(() => process.exit(INTERRUPTED));
}
