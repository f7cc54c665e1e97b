import { isDeepStrictEqual } from 'node:util';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Line } from './lines.ts';
import { HEARTBEAT_LASTS_MS } from './slow-calls.ts';

/** How often a process that has a share sends a heartbeat. */
export const RENEW_EVERY_MS = 2_000;
/** A share of this age is dropped at first sight, since no two clocks differ by that much. */
const LONG_DEAD_MS = 300_000;

/** What one process uses and wants of a worker's limits. */
interface Share {
  process: string;
  /** When the process wrote the share, in epoch milliseconds by its own clock. */
  at: number;
  lines: Line[];
}

/** The shares at one revision, as one process sees them. */
interface Reading {
  revision: number;
  /** The lines of the other living processes. */
  others: Line[];
  /** Returns all lines, in an order that is the same for every process. */
  joinedWith(own: Line[]): Line[];
  /**
   * Replaces the lines of this process.
   * @throws CodedError `stream-conflict` if another process has written since
   */
  save(own: Line[]): Promise<void>;
}

/** The levels in which the processes of a service share the limits of its workers, by the workers' queues. */
export const shareLevels = new TypedLevels<Share[]>('workerShares', []);

/**
 * Keeps the shares that the processes have of one worker's limits, in a level. A process counts as dead once this one
 * has seen its share unchanged for a while, so their clocks need not agree.
 */
export class Shares {
  readonly #context: Pick<PartContext, 'runtime' | 'store'>;
  readonly #worker: string;
  #process: string | undefined;
  /** When each share was first seen as it is now, on the monotonic clock. */
  #seen = new Map<string, number>();

  constructor(context: Pick<PartContext, 'runtime' | 'store'>, worker: string) {
    this.#context = context;
    this.#worker = worker;
  }

  async read(): Promise<Reading> {
    const { store, runtime } = this.#context;
    const process = (this.#process ??= runtime.random.id());
    const askedAt = runtime.clock.elapsed();
    const { revision, data: stored } = await shareLevels.read(store, this.#worker);
    const before = stored.find((share) => share.process === process);
    const others = this.#living(
      stored.filter((share) => share !== before),
      askedAt,
    );
    const save = async (lines: Line[]) => {
      const at = runtime.clock.now();
      const isFresh = !before || Math.abs(at - before.at) < RENEW_EVERY_MS / 2;
      if (isFresh && isDeepStrictEqual(before?.lines ?? [], lines)) return;
      const shares = lines.length > 0 ? [...others, { process, at, lines }] : others;
      await shareLevels.write(store, revision, shares, this.#worker);
    };
    const joinedWith = (own: Line[]) =>
      [...others, { process, lines: own }]
        .sort((a, b) => (a.process < b.process ? -1 : 1))
        .flatMap(({ lines }) => lines);
    return { revision, others: others.flatMap(({ lines }) => lines), joinedWith, save };
  }

  /** Forgets how long the others have been silent. After an outage of the database, that says nothing about them. */
  forgetSilence(): void {
    this.#seen.clear();
  }

  #living(shares: Share[], askedAt: number): Share[] {
    const { clock } = this.#context.runtime;
    const before = this.#seen;
    this.#seen = new Map();
    return shares.filter(({ process, at }) => {
      const since = before.get(`${process} ${at}`) ?? clock.elapsed();
      this.#seen.set(`${process} ${at}`, since);
      return askedAt - since < HEARTBEAT_LASTS_MS && clock.now() - at < LONG_DEAD_MS;
    });
  }
}
