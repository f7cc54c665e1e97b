import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import { groupOf, type View } from '../declared-view.ts';
import type { Replaced } from '../definition.ts';
import { viewErrors } from '../errors.ts';
import { streamOf } from '../fold/changes.ts';
import { isKey } from '../fold/fold.ts';
import { allTermsOf } from '../indexes/entries.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import { totalChangesOf } from '../indexes/totals.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import type { Changes, ViewStore } from '../store/port.ts';
import { openPostgresViewStore } from '../store/postgres/store.ts';
import { copyParked } from './copy-parked.ts';
import { openEarlierModel, type EarlierModel } from './earlier-model.ts';
import { beginCopy, finishCopy, isTakeoverDue } from './state.ts';

export interface Takeover {
  view: View;
  replaces: Replaced;
}

/** Works like `takeOver`, for a process that only migrates. */
export async function takeOverAhead(url: string, takeover: Takeover): Promise<void> {
  const store = await openPostgresViewStore({ url });
  await takeOver(url, store, takeover).finally(() => store.close());
}

/**
 * Copies one snapshot of a hand-written read model into the first generation of a view, which then goes on from that
 * model's positions. It changes nothing of that model, whose processes may still run.
 * @throws CodedError `view-unavailable` · `view-row-invalid` · `view-key-invalid`; the driver's error for a wrong query
 */
export async function takeOver(url: string, store: ViewStore, { view, replaces }: Takeover): Promise<void> {
  const group = groupOf(serviceOfGroup(replaces.group), view);
  const catalogues = new Catalogues(store, view);
  const isDue = async () => isTakeoverDue(await catalogues.all(), view.version, clock.now());
  if (!(await isDue())) return;
  const earlier = await openEarlierModel(url);
  try {
    if (!(await earlier.hasTable(replaces.table))) return;
    await earlier.lock(group);
    if (!(await isDue())) return;
    const names = indexNamesOf(view.indexes);
    const indexes = { by: [...view.by], indexes: names.length > 0 ? names : undefined };
    const { candidate: generation, usedAt } = await catalogues.change((is) =>
      beginCopy({ ...is, ...indexes }, `${view.storedAs}.v${view.version}`),
    );
    if (generation === undefined || usedAt > 0) return;
    for await (const changes of readChanges(earlier, view, replaces)) {
      const target = { view: view.storedAs, version: view.version, generation, isLive: false };
      const result = await store.commit(target, { positions: [], streams: [], rows: [], ...changes });
      if (result !== 'committed') throw refusalOf(view, result);
    }
    const records = (await earlier.setAside(replaces.group)).filter(({ topic }) => view.fold.topics.includes(topic));
    if ((await catalogues.own()).usedAt === 0) {
      const lot = await openPostgresParkingLot({ url });
      await copyParked(lot, group, records).finally(() => lot.close());
    }
    await catalogues.change((is) => finishCopy(is, generation, clock.now()));
  } finally {
    await earlier.close();
  }
}

/** A consumer group has the name of its service, or begins with that name and a dot. */
function serviceOfGroup(group: string): string {
  return group.replace(/\..*/, '');
}

async function* readChanges(earlier: EarlierModel, view: View, replaces: Replaced): AsyncIterable<Partial<Changes>> {
  for await (const page of earlier.pages<{ key: unknown; row: unknown }>(replaces.rows)) {
    const rows = page.map(({ key, row }) => toNewRow(view, String(key), row));
    yield { rows, totals: totalChangesOf(rows, view.indexes.totals) };
  }
  for await (const page of earlier.pages<{ service: string; stream: string; version: unknown }>(replaces.streams))
    yield {
      streams: page.map(({ service, stream, version }) => ({
        key: streamOf(topicOf(service), stream, undefined),
        before: 0,
        after: Number(version),
      })),
    };
  for await (const page of earlier.pages<{ topic: string; partition: number; next: unknown }>(replaces.positions))
    yield {
      positions: page
        .filter(({ topic }) => view.fold.topics.includes(topic))
        .map(({ topic, partition, next }) => ({ topic, partition, from: 0, next: Number(next) })),
    };
}

function toNewRow(view: View, key: string, row: unknown): Changes['rows'][number] {
  const subject = `${view.name}, in "replaces", the row ${JSON.stringify(key)}`;
  if (!isKey(key)) throw viewErrors.error('view-key-invalid', subject);
  const parsed = view.row.safeParse(row);
  if (!parsed.success) throw viewErrors.error('view-row-invalid', `${subject}: ${z.prettifyError(parsed.error)}`);
  const after = JSON.stringify(parsed.data);
  return { key, before: undefined, after, terms: allTermsOf(after, view) };
}

function refusalOf({ name }: View, result: string): Error {
  return result === 'closed'
    ? viewErrors.error('view-overtaken', `another process has dropped the copy for ${name}`)
    : viewErrors.error('view-key-invalid', `${name}: "replaces" gives a key, a stream or a partition twice`);
}
