import { setTimeout as sleep } from 'node:timers/promises';
import { stampOf } from '../../loader/user-modules.ts';

const POLL_MS = 100;
/** An editor that saves several files writes them within this time of each other. */
const QUIET_MS = 30;

/**
 * Watches the files of a system by polling. Unlike file system events, that also sees an editor that saves by renaming,
 * a file that does not exist yet, and folders mounted by a container or a network.
 */
export class WatchedFiles {
  readonly #stamps = new Map<string, string>();

  /**
   * Starts watching files.
   * @param files each path with its `stampOf` at the time it was read. A file that is already watched keeps its old
   *   stamp.
   */
  add(files: Iterable<readonly [file: string, stamp: string]>): void {
    for (const [file, stamp] of files) if (!this.#stamps.has(file)) this.#stamps.set(file, stamp);
  }

  /** Lets a file count as changed. */
  touch(file: string): void {
    this.#stamps.set(file, 'touched');
  }

  /**
   * Resolves once files have changed and then stayed unchanged for a moment, so that saving several counts as one
   * change.
   * @returns the first file that changed; undefined if `signal` aborted first.
   */
  async nextChange(signal: AbortSignal): Promise<string | undefined> {
    let first: string | undefined;
    while (await sleep(first === undefined ? POLL_MS : QUIET_MS, true, { signal }).catch(() => false)) {
      const [changed] = this.#takeChanged();
      if (changed === undefined && first !== undefined) return first;
      first ??= changed;
    }
    return undefined;
  }

  #takeChanged(): string[] {
    return [...this.#stamps].flatMap(([file, before]) => {
      const now = stampOf(file);
      this.#stamps.set(file, now);
      return now === before ? [] : [file];
    });
  }
}
