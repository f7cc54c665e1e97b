import { workerErrors } from '../../commands/runtime/errors.ts';

/** Lets a process handle one copy of a command at a time. A delivery that would only wait for a call takes no slot. */
export class HandledCopies {
  /** For each command that a worker is handling here, the time of its envelope, which tells a resent copy from it. */
  readonly #handled = new Map<string, string>();

  /**
   * Takes a copy of a command, unless this process is handling another.
   * @returns false for a later copy, which can be dropped. No process drops the oldest copy, so that one stays until it is answered.
   * @throws CodedError `worker-unavailable` for what may be the oldest copy, which a broker has delivered again
   */
  take({ id, time }: { id: string; time: string }): boolean {
    const first = this.#handled.get(id);
    if (first !== undefined && first < time) return false;
    if (first !== undefined) throw workerErrors.error('worker-unavailable', `a worker still runs for ${id}`);
    this.#handled.set(id, time);
    return true;
  }

  release({ id }: { id: string }): void {
    this.#handled.delete(id);
  }
}
