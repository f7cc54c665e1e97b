import { NOTICE_PREFIX } from '@tradewind/declaration/retention/notice.ts';
import { PLACEHOLDER_STREAMS } from '@tradewind/declaration/tenants/deletion-events.ts';
import { retentionProgress, type RetentionProgress } from '@tradewind/engine/retention/progress.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findSpentCommands } from './causes.ts';
import { findClosedAggregates } from './closed-aggregates.ts';
import { findEndedSagas } from './ended-sagas.ts';
import type { Pass, Keeper } from './job.ts';
import { removeReceipts, removeStreams, doom, type Doomed } from './remove.ts';
import { removeSideStreams, idsOfSideStreams } from './side-streams.ts';

const PAGE = 1_000;
/** Where aggregates close, the second round looks at this many pages more than twice those of the first, so that it comes round. */
const PAGES_SWEPT = 20;

type Page = Awaited<ReturnType<EventStore['readAll']>>;

/** Reads a store's events in their order, and deletes what each has ended. It keeps one page in memory, however long the history is. */
export class StoreSearch {
  readonly #pass: Pass;
  readonly #keeper: Keeper;
  #pagesScanned = 0;

  constructor(pass: Pass, keeper: Keeper) {
    this.#pass = pass;
    this.#keeper = keeper;
  }

  /** Looks at the events that have become old since the last pass. */
  async scan(): Promise<void> {
    const { scanned, pending } = (await retentionProgress.read(this.#keeper.store)).data;
    await removeSideStreams(this.#pass, this.#pass.keepers, pending);
    for await (const { events, position } of this.#readOld(scanned)) {
      await this.#expire(events);
      await this.#save({ scanned: position, pending: [] });
      this.#pagesScanned += 1;
    }
  }

  /** Looks again at some older events: an aggregate may have closed by the clock, or have waited for a saga of another service. */
  async sweep(whole = false): Promise<void> {
    const { swept } = (await retentionProgress.read(this.#keeper.store)).data;
    const mayClose = this.#keeper.declared.parts.some(({ kind, expires }) => kind === 'aggregate' && expires);
    let left = whole ? Infinity : mayClose ? PAGES_SWEPT + 2 * this.#pagesScanned : 1;
    for await (const { events, position } of this.#readOld(whole ? 0 : swept)) {
      await this.#expire(events);
      await this.#save({ swept: position, pending: [] });
      if ((left -= 1) === 0) break;
    }
    await this.#save({ ...(left > 0 && { swept: 0 }), reached: this.#pass.horizon });
  }

  /** Counts the sagas and aggregates that `scan` would delete. */
  async preview(): Promise<void> {
    const [pass, keeper] = [this.#pass, this.#keeper];
    for await (const { events } of this.#readOld((await retentionProgress.read(keeper.store)).data.scanned)) {
      const lasts = new Set(events.map(({ subject, streamversion }) => `${streamversion} ${subject}`));
      const sagas = await findEndedSagas(pass, keeper, events);
      keeper.counts.sagas += sagas.filter(({ doomed }) => lasts.has(`${doomed?.version} ${doomed?.stream}`)).length;
      keeper.counts.aggregates += (await findClosedAggregates(pass, keeper, events)).length;
    }
  }

  /** Yields the events up to the first that is not old. One that a wrong clock has dated in the future is passed over. */
  async *#readOld(from: number): AsyncIterable<{ events: Envelope[]; position: number }> {
    const { isOld, rest, runtime } = this.#pass;
    for (let after = from; ; await rest()) {
      const page: Page = await this.#keeper.store.readAll(after, PAGE, { inBackground: true });
      const young = page.findIndex(({ event }) => !isOld(event) && Date.parse(event.time) <= runtime.clock.now());
      const old = page.slice(0, young < 0 ? PAGE : young).filter(({ event }) => isOld(event));
      const last = young < 0 && page.length === PAGE ? page.at(-1) : old.at(-1);
      if (!last) return;
      yield { events: old.map(({ event }) => event), position: (after = last.position) };
      if (young >= 0) return;
    }
  }

  /**
   * Receipts go first, which the horizon makes safe. Then a saga goes, and leaves the tombstone by which the ledger knows why its
   * workers' streams go last.
   */
  async #expire(events: Envelope[]): Promise<void> {
    const [pass, keeper] = [this.#pass, this.#keeper];
    const sagas = await findEndedSagas(pass, keeper, events);
    const aggregates = await findClosedAggregates(pass, keeper, events);
    const pending = [...sagas.map(({ id }) => id), ...aggregates.map(({ key }) => key)];
    if (pending.length > 0) await this.#save({ pending });
    const commands = sagas.flatMap((each) => each.commands);
    for (const each of pass.keepers)
      await removeReceipts(
        each,
        commands.flatMap(({ service, id }) => (service === each.service ? id : [])),
      );
    await removeReceipts(keeper, await findSpentCommands(pass, events));
    keeper.counts.sagas += await removeStreams(
      pass,
      keeper,
      sagas.flatMap(({ doomed }) => doomed ?? []),
      true,
    );
    keeper.counts.aggregates += await removeStreams(pass, keeper, aggregates, true);
    await removeSideStreams(pass, pass.keepers, pending);
    await removeSideStreams(
      pass,
      [keeper],
      idsOfSideStreams(keeper, events).filter((id) => !pending.includes(id)),
    );
    keeper.counts.otherStreams += await removeStreams(pass, keeper, await this.#findCutNotices(events), false);
  }

  /** Finds notices, and the placeholders of deleted tenants' events. The last notices of an idle service stay in its topic, and so in its store. */
  async #findCutNotices(events: Envelope[]): Promise<Doomed[]> {
    const { store } = this.#keeper;
    const notices = events
      .filter(({ subject }) => subject.startsWith(NOTICE_PREFIX) || subject.startsWith(PLACEHOLDER_STREAMS))
      .map(doom);
    const isCut =
      notices.length > 0 && (await store.lastPositionOf(notices)) <= (await horizonLevel.read(store)).data.position;
    return isCut ? notices : [];
  }

  async #save(change: Partial<RetentionProgress>): Promise<void> {
    const { revision, data } = await retentionProgress.read(this.#keeper.store);
    await retentionProgress.write(this.#keeper.store, revision, { ...data, ...change });
  }
}
