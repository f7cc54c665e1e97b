import type { Version } from '../plan/plan.ts';
import type { PreparedSystem } from '../runtime/simulation.ts';
import { compareFolds } from './compare-folds.ts';
import { Findings, type Finding } from './findings.ts';
import { chooseOpenSagas, playSagas } from './play-sagas.ts';
import { withoutPersonalData, type RealData } from './real-data.ts';

/** The result of `tradewind rehearse`. */
export interface Rehearsal {
  /** Whether no finding is a difference. */
  holds: boolean;
  read: { events: number; aggregates: number; rows: number; openSagas: number };
  /** How the sagas that were played end with the new version, such as `{ 'ends confirmed': 3 }`. */
  endings: Record<string, number>;
  findings: Finding[];
}

export interface RehearsalOptions {
  versions: Record<Version, PreparedSystem>;
  data: RealData;
  /** The most open sagas to play. */
  sagas: number;
  /** The time from which they are played, in epoch milliseconds. */
  now: number;
  onProgress(doing: string): void;
}

/**
 * Runs two versions of a system on real data, and lists what differs. Simulated ports know nothing of the real outside, so
 * a saga's ending counts only beside that of the old version.
 */
export async function rehearse({
  versions,
  sagas: most,
  now,
  onProgress,
  ...given
}: RehearsalOptions): Promise<Rehearsal> {
  const data = withoutPersonalData(given.data, Object.values(versions));
  const findings = new Findings();
  const folded = await compareFolds({
    ...{ versions, data, findings },
    onProgress: (events) => onProgress(`folding: ${events.toLocaleString('en')} events`),
  });
  const { open, chosen } = await chooseOpenSagas(versions.old, data, most);
  const play = async (version: Version) => {
    onProgress(`playing ${chosen.length} open sagas with the ${version} version`);
    return chosen.length > 0 ? playSagas(versions[version], data, chosen, now) : [];
  };
  const [before, after] = [await play('old'), await play('new')];
  const endings: Rehearsal['endings'] = {};
  for (const [at, { what, error }] of after.entries()) {
    endings[what] = (endings[what] ?? 0) + 1;
    const [{ service, saga, id = '' } = {}, old] = [chosen[at], before[at]?.what];
    if (what === old) continue;
    const subject = `the saga ${service}.${saga}`;
    findings.add({ level: 'difference', subject, what: `it ${what}, and with the old version it ${old}` }, id, error);
  }
  const all = findings.list();
  return {
    holds: all.every(({ level }) => level === 'note'),
    read: { ...folded, openSagas: open },
    endings,
    findings: all,
  };
}
