import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { firstHistory, judgeCode, type DeclaredCode } from '../../parts/code/history.ts';
import { isHistory, type Expiries } from '../../retention/history.ts';
import { viewErrors } from '../../views/errors.ts';
import { BUILT_WITHOUT, warnOfGaps, wouldLackEvents } from '../../views/life-cycle/lost-events.ts';
import { positionIn } from '../../views/life-cycle/positions.ts';
import type { Arrivals } from '../../views/reading/arrivals.ts';
import type { Position } from '../../views/store/port.ts';
import type { TableTransaction } from '../port.ts';
import { foldEvents, orderKey, type Folded, type Folding } from './fold.ts';
import { advance, emptied, type ProjectionState, type StoredState } from './state.ts';

/** A projection in one process. */
export interface RunningProjection extends Folding {
  code: DeclaredCode;
  log: Log;
  expiries?: Expiries | undefined;
  parking: Parking;
  arrivals: Arrivals;
  runtime: ServiceRuntime;
  onFolded(folded: Folded): void;
}

type Change = (
  state: ProjectionState,
  transaction: TableTransaction,
) => Promise<{ state: ProjectionState; folded?: Folded }>;

/** The most parked records that one transaction releases before a rebuild. */
const RELEASED_AT_ONCE = 100;

/**
 * Changes a projection under its lock, in one commit.
 * @throws CodedError `view-overtaken` if `expected` is given, and is not the stored revision
 */
export async function commitChange(
  running: RunningProjection,
  change: Change,
  expected?: number,
): Promise<StoredState> {
  const { store, projection } = running;
  const { folded, ...stored } = await store.transact('write', async (transaction) => {
    const progress = store.progressOf(projection.name, transaction);
    const { revision, state } = await progress.lock();
    if (revision !== (expected ?? revision)) throw viewErrors.error('view-overtaken');
    const changed = await change(state, transaction);
    await progress.save(changed.state, changed.folded?.streams);
    return { ...changed, revision: revision + 1 };
  });
  if (folded) running.onFolded(folded);
  return stored;
}

/** Folds a record that was parked, unless it would overtake an earlier one, as it could after a rebuild has begun. */
export async function redrive(running: RunningProjection, record: LogRecord): Promise<void> {
  const { lot, group } = running.parking;
  await commitChange(running, async (state, transaction) => {
    const [oldest] = await lot.list(group, { key: orderKey(record), state: 'parked', limit: 1 });
    const isPassed =
      state.version === running.projection.version && positionIn(state.positions, record) > record.offset;
    if (!isPassed || (oldest && oldest.offset < record.offset)) throw viewErrors.error('view-behind');
    return { state, folded: await foldEvents(running, transaction, [record]) };
  });
}

/**
 * Takes a projection forward from one stored state. Once another writer has changed that state, each method throws
 * CodedError `view-overtaken` and changes nothing. Records are parked under the same lock, so that holds for them too.
 */
export class ProjectionWriter {
  stored: StoredState;
  readonly #running: RunningProjection;

  constructor(running: RunningProjection, stored: StoredState) {
    this.#running = running;
    this.stored = stored;
  }

  /** Folds records in one commit. If that fails, it halves them until it has found the record to park. */
  async take(records: LogRecord[]): Promise<void> {
    const [first] = records;
    if (!first) return;
    // An event of the history has no place in the log from which it could be redriven, so it is never parked.
    if (isHistory(first)) return this.#fold(records);
    if (this.#running.parking.canHandleAll(records)) {
      try {
        return await this.#fold(records);
      } catch (error) {
        if (isOutage(error)) throw error;
      }
    }
    if (records.length === 1) return this.#foldOrPark(first);
    const half = Math.ceil(records.length / 2);
    await this.take(records.slice(0, half));
    await this.take(records.slice(half));
  }

  /** Empties the tables. It first releases the parked records, since the rebuild meets them again, in their order. */
  async empty(ends: Position[]): Promise<void> {
    const { store, projection, parking, runtime } = this.#running;
    const lacksEvents = await wouldLackEvents(this.#running, projection.folds);
    while (this.stored.state.phase.type === 'emptying')
      await this.change(async (state, transaction) => {
        const parked = await parking.lot.list(parking.group, { state: 'parked', limit: RELEASED_AT_ONCE });
        for (const { id } of parked) await parking.lot.markHandled(parking.group, id);
        if (parked.length > 0) return { state };
        await store.contentsIn(transaction).empty(projection.definition.fills);
        await store.progressOf(projection.name, transaction).reset();
        const lack = { build: state.build + 1, lacksEvents };
        // The history stays through a rebuild by accepted code, so that each earlier release can still start.
        const verdict = judgeCode(state.code, this.#running.code);
        const code = verdict.type === 'accepted' ? verdict.history : firstHistory(this.#running.code);
        return { state: emptied({ ...state, lack, code }, ends, runtime.clock.now()) };
      });
    if (lacksEvents) warnOfGaps(runtime.logger, `the projection ${projection.name}`, [BUILT_WITHOUT]);
    await parking.refresh();
  }

  async change(change: Change): Promise<void> {
    this.stored = await commitChange(this.#running, change, this.stored.revision);
  }

  #fold(records: LogRecord[]): Promise<void> {
    return this.change(async (state, transaction) => ({
      folded: await foldEvents(this.#running, transaction, records),
      state: this.#past(state, records),
    }));
  }

  async #foldOrPark(record: LogRecord): Promise<void> {
    const { parking } = this.#running;
    await this.change(async (state) => ({
      state: (await parking.skipOrPark(record)) ? this.#past(state, [record]) : state,
    }));
    if (positionIn(this.stored.state.positions, record) > record.offset) return;
    const failure = await parking.handleWithRetries(record, () => this.#fold([record]));
    if (!failure) return;
    await this.change(async (state) => {
      await parking.park(record, failure);
      return { state: this.#past(state, [record]) };
    });
  }

  #past(state: ProjectionState, records: LogRecord[]): ProjectionState {
    const reached = records
      .filter((record) => !isHistory(record))
      .map(({ topic, partition, offset }) => ({ topic, partition, next: offset + 1 }));
    return advance(state, reached, this.#running.runtime.clock.now());
  }
}
