import type { RunningView } from '../running-view.ts';
import { BUILT_WITHOUT, isOvertaken, MAY_BE_BUILT_WITHOUT, warnOfGaps, wouldLackEvents } from './lost-events.ts';
import type { Gap } from './gap.ts';
import { noGenerations, type Generations } from './generations.ts';

/** Says why the rows that a process serves of a view are not whole, or not current. */
export async function findViewGaps(running: RunningView, all: Map<number, Generations>): Promise<Gap[]> {
  const own = all.get(running.view.version) ?? noGenerations;
  if (own.live === undefined) return gapsOfUnbuilt(running, own, findServed(all)?.[0]);
  return findBuildGaps(running, own);
}

/** Returns the version whose rows are read while that of the process is not built. */
export function findServed(all: Map<number, Generations>): [number, Generations] | undefined {
  return [...all].filter(([, { live }]) => live !== undefined).sort(([, a], [, b]) => b.usedAt - a.usedAt)[0];
}

/** Notes that the live generation lacks events if retention has cut the log beyond it. */
export async function noteOvertaken(
  { view, catalogues, expiries, log, parking, store }: RunningView,
  own: Generations,
): Promise<Generations> {
  const { live } = own;
  if (
    !expiries ||
    live === undefined ||
    !(await isOvertaken(log, parking.group, view.fold.topics, () => store.positions(live)))
  )
    return own;
  return catalogues.change((is) => ({ ...is, lacksEvents: { ...is.lacksEvents, [live]: true } }));
}

/** Warns at a start if the live generation lacks events. One without a note is whole if no event has gone yet, and gets that noted. */
export async function reviewBuild(running: RunningView, own: Generations): Promise<void> {
  const [{ view, catalogues, expiries, runtime }, { live = '', lacksEvents = {} }] = [running, own];
  if (expiries && !(live in lacksEvents) && !(await wouldLackEvents(running, view.fold.folds)))
    await catalogues.change((is) => ({ ...is, lacksEvents: { [live]: false, ...is.lacksEvents } }));
  else warnOfGaps(runtime.logger, `the view ${view.name}`, await findBuildGaps(running, own));
}

/** Says whether the live generation was built without some events. */
async function findBuildGaps(running: RunningView, own: Generations): Promise<Gap[]> {
  const { live = '', lacksEvents = {} } = own;
  if (live in lacksEvents) return lacksEvents[live] ? [BUILT_WITHOUT] : [];
  // A service that does not answer must hold up no report.
  const mayLack =
    mayHaveShrunk(running, own) && (await wouldLackEvents(running, running.view.fold.folds).catch(() => false));
  return mayLack ? [MAY_BE_BUILT_WITHOUT] : [];
}

/** Release 0.6.0 has recorded nothing, but it has asked an operator before it built a view with `'never'` from fewer events. */
function mayHaveShrunk({ view }: RunningView, { rebuild }: Generations): boolean {
  return rebuild.total > 0 && (rebuild.acceptDifferences || view.fold.folds?.expiresWith !== 'never');
}

function gapsOfUnbuilt({ service, view }: RunningView, { rebuild: { error } }: Generations, served?: number): Gap[] {
  if (!error && served === undefined) return [];
  const sentences = [
    `Version ${view.version} ${error ? 'waits' : 'is being built'}.`,
    served !== undefined &&
      `Reads get the rows of version ${served}, which stand still unless a process of that version runs.`,
    error?.detail,
    error?.code === 'rebuild-differs' &&
      `Run \`tradewind projections rebuild ${service}.${view.name} --accept-differences\`.`,
  ];
  return [{ kind: 'not-current', detail: sentences.filter(Boolean).join(' ') }];
}
