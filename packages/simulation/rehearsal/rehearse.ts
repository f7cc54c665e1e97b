import type { Version } from '../plan/plan.ts';
import type { PreparedSystem } from '../runtime/simulation.ts';
import { Acceptances, type Acceptance, type AcceptedDifference } from './accepted.ts';
import { compareFolds, type LeftOut } from './compare-folds.ts';
import { Findings, type Finding } from './findings.ts';
import { chooseOpenSagas, playSagas } from './play-sagas.ts';
import { withoutPersonalData, type RealData } from './real-data.ts';
import { Sample, type SampleOptions } from './sample.ts';

/** The result of `tradewind rehearse`. */
export interface Rehearsal {
  /** Whether no finding is a difference. */
  holds: boolean;
  read: { events: number; aggregates: number; rows: number; openSagas: number };
  /** How the sagas that were played end with the new version, such as `{ 'ends confirmed': 3 }`. */
  endings: Record<string, number>;
  findings: Finding[];
  /** The differences that are meant, and so are no findings. */
  accepted: Acceptance[];
  /** The accepted differences that did not occur. */
  stale: string[];
  /** Set if only a sample was folded. */
  sample?: SampleOptions & { leftOut: LeftOut[] };
}

export interface RehearsalOptions {
  versions: Record<Version, PreparedSystem>;
  data: RealData;
  /** The most open sagas to play. */
  sagas: number;
  /** The time from which they are played, in epoch milliseconds. */
  now: number;
  accepted?: readonly AcceptedDifference[];
  sample?: SampleOptions | undefined;
  onProgress(doing: string, share?: { done: number; of: number }): void;
}

/**
 * Runs two versions of a system on real data, and lists what differs. Simulated ports know nothing of the real outside, so
 * a saga's ending counts only beside that of the old version.
 */
export async function rehearse({
  versions,
  sagas: most,
  now,
  sample,
  onProgress,
  ...given
}: RehearsalOptions): Promise<Rehearsal> {
  const data = withoutPersonalData(given.data, Object.values(versions));
  const acceptances = new Acceptances(given.accepted);
  const findings = new Findings(acceptances);
  onProgress('counting events');
  const of = await countEvents(given.data);
  const { leftOut, ...folded } = await compareFolds({
    ...{ versions, data, findings, sample: new Sample(sample) },
    onProgress: (done) => onProgress('folding events', { done, of: Math.max(done, of) }),
  });
  const { open, chosen } = await chooseOpenSagas(versions.old, data, most);
  const play = async (version: Version) => {
    if (chosen.length === 0) return [];
    onProgress(`playing ${chosen.length} open sagas with the ${version} version`);
    return playSagas(versions[version], data, chosen, now);
  };
  const [before, after] = [await play('old'), await play('new')];
  const endings: Rehearsal['endings'] = {};
  for (const [at, { what, error }] of after.entries()) {
    endings[what] = (endings[what] ?? 0) + 1;
    const [{ service, saga, id = '' } = {}, old] = [chosen[at], before[at]?.what];
    if (what === old) continue;
    const subject = `the saga ${service}.${saga}`;
    const kind = { level: 'difference', subject, what: `it ${what}, and with the old version it ${old}` } as const;
    findings.addUnlessAccepted(kind, { id, before: old, after: what }, error);
  }
  const all = findings.list();
  return {
    holds: all.every(({ level }) => level === 'note'),
    read: { ...folded, openSagas: open },
    endings,
    findings: all,
    ...acceptances.report(),
    ...(sample && { sample: { ...sample, leftOut } }),
  };
}

async function countEvents(data: RealData): Promise<number> {
  const counts = await Promise.all([...data.values()].map(async (store) => (await store.countEvents?.()) ?? 0));
  return counts.reduce((sum, each) => sum + each, 0);
}
