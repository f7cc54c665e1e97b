import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import { placeOf, retentionProgress, type RetentionProgress } from '@tradewind/core/retention/runtime/progress.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { countExpiring, expireEvents } from './expire-events.ts';
import type { Pass, Keeper } from './job.ts';
import { noteRemovedParts, ownerOf } from './removed-parts.ts';
import { removeSideStreams } from './side-streams.ts';
import { latestTimeOf, storedTimeOf } from './stored-times.ts';

const PAGE = 1_000;
/** Where streams may have been passed over, the second round looks at this many pages more than twice those of the first, so that it comes round. */
const PAGES_SWEPT = 20;
/** Of the streams that wait for others, this many are remembered. The second round finds the rest. */
const MAX_WAITING = 20 * PAGE;

type Page = Awaited<ReturnType<EventStore['readAll']>>;

/**
 * Reads a store's events in their order, and deletes what each has ended. Its memory does not grow with the history. A dry run goes
 * the same way, and counts.
 */
export class StoreSearch {
  readonly #pass: Pass;
  readonly #keeper: Keeper;
  readonly #countedFamilies = new Set<string | undefined>();
  #before = retentionProgress.absent.data;
  #pagesScanned = 0;
  /** Set if a cause by which data was left has ended. That data may be anywhere in the store. */
  #hasCure = false;

  constructor(pass: Pass, keeper: Keeper) {
    this.#pass = pass;
    this.#keeper = keeper;
  }

  /** Looks at the events that have become old since the last pass, and at the examples of what that has left. */
  async scan(): Promise<void> {
    const { store } = this.#keeper;
    const { scanned, pending, left = [] } = (this.#before = (await retentionProgress.read(store)).data);
    if (!this.#pass.dryRun) await removeSideStreams(this.#pass, this.#pass.keepers, pending);
    for (const position of left) {
      const page = await store.readAll(position - 1, 1, { inBackground: true });
      await this.#visit(page.filter((each) => each.position === position));
    }
    this.#hasCure = this.#keeper.left.size < left.length;
    for await (const { page, position } of this.#readOld(scanned)) {
      await this.#visit(page);
      await this.#save({ scanned: position, pending: [] });
      this.#pagesScanned += 1;
    }
  }

  /** Looks again at the streams that have waited for others, once all stores are scanned. */
  async retry(): Promise<void> {
    if (this.#pass.dryRun) return;
    for (const waiting = this.#keeper.waiting.splice(0); waiting.length > 0; await this.#pass.rest())
      await this.#expire(waiting.splice(0, PAGE));
  }

  /** Looks again at some older events: an aggregate may have closed by the clock, or have waited for a saga that was younger. */
  async sweep(isAskedForAll = false): Promise<void> {
    const whole = isAskedForAll || this.#hasCure;
    const { swept, scanned } = this.#before;
    let pages = whole ? Infinity : this.#countPagesToSweep();
    // A dry run has deleted nothing of what its scan has counted.
    for await (const { page, position, isLast } of this.#readOld(
      whole ? 0 : swept,
      this.#pass.dryRun ? scanned : Infinity,
    )) {
      await this.#visit(page);
      await this.#save({ swept: position, pending: [] });
      if (!isLast && (pages -= 1) === 0) break;
    }
    const { store, left } = this.#keeper;
    const examples = await Promise.all([...left.values()].map((event) => store.lastPositionOf([placeOf(event)])));
    await this.#save({
      ...(pages > 0 && { swept: 0 }),
      reached: this.#pass.horizon,
      left: [...new Set(examples)].filter((position) => position > 0),
    });
  }

  #countPagesToSweep(): number {
    const { declared, givenUp } = this.#keeper;
    const mayWait = declared.parts.some(
      ({ kind, expires }) => kind === 'schedule' || (kind === 'aggregate' && expires),
    );
    return mayWait || givenUp.length > 0 || this.#before.left?.length ? PAGES_SWEPT + 2 * this.#pagesScanned : 1;
  }

  /** Yields the events up to the first that is not old. One that a wrong clock has dated later does not end that. */
  async *#readOld(from: number, to = Infinity): AsyncIterable<{ page: Page; position: number; isLast: boolean }> {
    const { isOld, rest, dryRun, horizon } = this.#pass;
    const { scanned, left = [] } = this.#before;
    const isEnd = ({ event, position }: Page[number]) =>
      position > to || (position > scanned && !isOld(event) && !this.#isMisdated(event));
    for (let after = from; ;) {
      const all: Page = await this.#keeper.store.readAll(after, PAGE, { inBackground: true });
      const end = all.findIndex(isEnd);
      const page = all.slice(0, end < 0 ? PAGE : end);
      const [last, isLast] = [page.at(-1), end >= 0 || !isFullPage(all, PAGE)];
      if (!last) return;
      yield {
        page: page.filter(({ position }) => !dryRun || !left.includes(position)),
        position: (after = last.position),
        isLast,
      };
      if (isLast) return;
      await rest({ done: storedTimeOf(last.event), of: horizon });
    }
  }

  /** Whether an event is dated in the future, or well after the time at which it was stored. */
  #isMisdated(event: Envelope): boolean {
    const { runtime, system } = this.#pass;
    return latestTimeOf(event) - Math.min(storedTimeOf(event), runtime.clock.now()) > timesOf(system.retention).youngMs;
  }

  async #visit(page: Page): Promise<void> {
    const [pass, keeper] = [this.#pass, this.#keeper];
    const events = page.map(({ event }) => event);
    const old = events.filter(pass.isOld);
    await (pass.dryRun ? countExpiring(pass, keeper, old, this.#countedFamilies) : this.#expire(old));
    await noteRemovedParts(keeper, old);
    keeper.waiting.splice(MAX_WAITING);
    const misdated = events.findLast(
      (event) => !pass.isOld(event) && this.#isMisdated(event) && !keeper.lasting.includes(ownerOf(event)?.name ?? ''),
    );
    if (misdated)
      keeper.left.set(
        `A clock that was ahead has dated events of ${keeper.service}. Their streams stay until one period after those dates.`,
        misdated,
      );
  }

  #expire(events: Envelope[]): Promise<void> {
    return expireEvents(this.#pass, this.#keeper, events, (pending) => this.#save({ pending }));
  }

  async #save(change: Partial<RetentionProgress>): Promise<void> {
    if (this.#pass.dryRun) return;
    const { revision, data } = await retentionProgress.read(this.#keeper.store);
    await retentionProgress.write(this.#keeper.store, revision, { ...data, ...change });
  }
}
