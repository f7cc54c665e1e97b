import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Log } from '@tradewind/log/port.ts';
import { isCut } from '@tradewind/log/raise-notice.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { servicesReadBy, type Folds } from '../../retention/expires-with.ts';
import type { Expiries } from '../../retention/history.ts';
import { findShrinking } from '../rebuild/expired-rows.ts';
import type { Position } from '../store/port.ts';
import { describeGap, type Gap } from './gap.ts';

export const BUILT_WITHOUT: Gap = {
  kind: 'not-whole',
  detail: 'Events had expired or left the log before it could read them, so it counts only the others.',
};

export const MAY_BE_BUILT_WITHOUT: Gap = {
  kind: 'perhaps-not-whole',
  detail:
    'Events have expired or left the log. It lacks them if it was built after that, which its release has not recorded.',
};

/** @param subject such as `the view takings` */
export function warnOfGaps(logger: Logger, subject: string, gaps: Gap[]): void {
  for (const gap of gaps) logger.warn({ code: 'log-incomplete' }, describeGap(subject, gap));
}

/** Whether a build would now lack events that count for its rows. A topic that retention has cut has its history in the store. */
export async function wouldLackEvents(
  { log, expiries }: { log: Pick<Log, 'ends' | 'read'>; expiries?: Expiries | undefined },
  folds: Folds | undefined,
): Promise<boolean> {
  for (const service of servicesReadBy(folds)) {
    const topic = topicOf(service);
    const cuts = await Promise.all((await log.ends(topic)).map((each) => isCut(log, topic, each)));
    if (cuts.includes(true) && (!(await expiries?.hasBegun(service)) || (await findShrinking(expiries, folds))))
      return true;
  }
  return false;
}

/**
 * Whether the log was cut beyond these positions, as happens while a view or a projection is not declared. Ask before its consumer
 * starts, which moves on to the first record that is left.
 */
export async function isOvertaken(
  log: Pick<Log, 'ends' | 'lag'>,
  group: string,
  topics: readonly string[],
  positions: () => Promise<Position[]>,
): Promise<boolean> {
  for (const topic of topics) {
    const cut = (await log.ends(topic)).filter(({ first }) => first > 0);
    if (cut.length === 0) continue;
    const committed = (await log.lag(group)).map((each) => ({ ...each, next: each.committed }));
    const reached = [...committed, ...(await positions())].filter((each) => each.topic === topic);
    if (cut.some(({ partition, first }) => !reached.some((each) => each.partition === partition && each.next >= first)))
      return true;
  }
  return false;
}
