import { indexNamesOf } from '../indexes/indexes.ts';
import type { Gap } from '../life-cycle/gap.ts';
import { countBehind, listUnread, readEnds, type Unread } from '../life-cycle/positions.ts';
import { wouldLackEvents } from '../life-cycle/lost-events.ts';
import type { FinishedBuild, GenerationSummary, StoredCode, StoredReadModel } from '../life-cycle/read-model.ts';
import type { RunningView } from '../running-view.ts';
import { dropIfUnusedSince, isEmpty, noGenerations, type Generations } from './generations.ts';

/** Reads the catalogues of a view, and describes them for the life cycle. */
export async function loadView(running: RunningView): Promise<StoredReadModel> {
  const all = await running.catalogues.all();
  const own = all.get(running.view.version) ?? noGenerations;
  const { live } = own;
  const standIn = live === undefined ? findLastUsed(all) : undefined;
  return {
    code: isEmpty(own) ? undefined : storedCodeOf(running, own),
    build: live === undefined ? undefined : finishedBuildOf(running, own, live),
    isReadable: (live ?? standIn) !== undefined,
    rebuild: own.rebuild,
    findUnfinished: async () => (live === undefined ? describeUnbuilt(running, own, standIn?.version) : undefined),
    listUnread: () => readLag(running, standIn?.live),
    listGenerations: (countUpTo) => listGenerations(running, all, countUpTo),
  };
}

/** Returns the version whose rows are read while that of the process is not built. */
function findLastUsed(all: Map<number, Generations>): { version: number; live: string } | undefined {
  const built = [...all].flatMap(([version, { live, usedAt }]) =>
    live === undefined ? [] : { version, live, usedAt },
  );
  return built.sort((a, b) => b.usedAt - a.usedAt)[0];
}

function storedCodeOf(running: RunningView, own: Generations): StoredCode {
  const { view, catalogues } = running;
  return {
    history: own.code,
    otherIndexes: describeOtherIndexes(view, own),
    declared: () => running.code,
    changeHistory: (to) => catalogues.change((is) => ({ ...is, code: to(is.code) })),
    wouldLoseRows: () => wouldLackEvents(running, view.fold.folds),
    discardRows: () => catalogues.change((is) => dropIfUnusedSince(is, Infinity)),
  };
}

function describeOtherIndexes({ by, indexes, fold }: RunningView['view'], stored: Generations): string | undefined {
  if (stored.packed && fold.appendsTo === undefined) return 'appends: true';
  if (stored.by.toSorted().join() !== by.toSorted().join()) return `by: [${stored.by.join(', ')}]`;
  if ((stored.indexes ?? []).join() === indexNamesOf(indexes).join()) return undefined;
  return stored.indexes ? `the indexes [${stored.indexes.join(', ')}]` : 'no sort, search or totals';
}

function finishedBuildOf({ view, store, catalogues }: RunningView, own: Generations, live: string): FinishedBuild {
  const { total, acceptDifferences } = own.rebuild;
  return {
    lacksEvents: own.lacksEvents?.[live],
    // Release 0.6.0 has recorded nothing, but it has asked an operator before it built a view with `'never'` from fewer events.
    mayLackEvents: total > 0 && (acceptDifferences || view.fold.folds?.expiresWith !== 'never'),
    positions: () => store.positions(live),
    noteLack: (lacks) =>
      catalogues.change((is) => {
        // A lack that another process has noted meanwhile stays.
        const noted = lacks || is.lacksEvents?.[live] === true;
        return { ...is, lacksEvents: { ...is.lacksEvents, [live]: noted } };
      }),
  };
}

function describeUnbuilt({ service, view }: RunningView, own: Generations, served?: number): Gap | undefined {
  const { error } = own.rebuild;
  if (!error && served === undefined) return undefined;
  const sentences = [
    `Version ${view.version} ${error ? 'waits' : 'is being built'}.`,
    served !== undefined &&
      `Reads get the rows of version ${served}, which stand still unless a process of that version runs.`,
    error?.detail,
    error?.code === 'rebuild-differs' &&
      `Run \`tradewind projections rebuild ${service}.${view.name} --accept-differences\`.`,
  ];
  return { kind: 'not-current', detail: sentences.filter(Boolean).join(' ') };
}

/** A version that is not built has no consumer group yet, so the lag is that of the generation which is read in its place. */
async function readLag({ view, log, store, parking }: RunningView, standIn: string | undefined): Promise<Unread[]> {
  if (standIn === undefined) return log.lag(parking.group);
  return listUnread(await store.positions(standIn), await readEnds(log, view.fold.topics));
}

async function listGenerations(
  { store }: RunningView,
  all: Map<number, Generations>,
  countUpTo: number | undefined,
): Promise<GenerationSummary[]> {
  const summaries: GenerationSummary[] = [];
  for (const [version, generations] of all)
    for (const name of ['live', 'candidate', 'retired'] as const) {
      const generation = generations[name];
      if (generation === undefined) continue;
      const records = countBehind([], await store.positions(generation));
      summaries.push({ version, name, rows: await store.countRows(generation, countUpTo), records });
    }
  return summaries;
}
