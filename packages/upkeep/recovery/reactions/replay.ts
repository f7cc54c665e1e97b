import type { CreatedReaction } from '@tradewind/core/reactions/runtime/create.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { GroupConsumer } from '../consumers/consumer.ts';
import { MAX_LISTED } from '../findings.ts';
import { offsetBefore } from '../log/by-time.ts';
import { endsOf, partitionPages, type Watch } from '../log/pages.ts';
import type { RecoveryReport } from '../report.ts';
import type { OpenService } from '../run.ts';
import type { Members } from '../system/members.ts';
import { watchOf, type SystemRecoveryOptions } from '../system/options.ts';
import { ReactionReview } from './review.ts';

type Replayed = Pick<RecoveryReport, 'rebuilt' | 'losses'>;

/** What a recovery repeats of a consumer. Times are in epoch milliseconds. */
export interface Replay {
  consumer: GroupConsumer;
  /** From when on a restore of the consumer's own database has lost its commits; Infinity if none has. */
  forgottenSince: number;
  /**
   * Sends the lost commands for the events from this time on that the group has passed. They keep their ids, and the group
   * may go on meanwhile. Without it, the group has been rewound and must not run yet: it will send the commands itself.
   */
  resendsSince?: number;
}

/** Repeats the lost commands of reactions, and no others. Consumers that are no reactions are left alone. */
export async function replayReactions(
  options: SystemRecoveryOptions,
  { services }: Members,
  replays: Replay[],
): Promise<Replayed> {
  const replayed: Replayed = { rebuilt: [], losses: [] };
  for (const { consumer, forgottenSince, resendsSince } of replays) {
    const { service, group } = consumer;
    const [reaction] = services.flatMap((each) => reactionsOf(each, group));
    if (!reaction) continue;
    const times = { now: options.runtime.clock.now(), forgottenSince };
    const review = new ReactionReview(consumer, reaction, services, times);
    let count = 0;
    for await (const page of readRecords(consumer, resendsSince, watchOf(options, 'resend', service)))
      if (resendsSince === undefined) await review.setAside(page);
      else count += await review.resend(page);
    if (count > 0) replayed.rebuilt.push({ service, what: `commands of ${group}`, count });
    replayed.losses = replayed.losses.concat(review.losses);
  }
  return replayed;
}

/** Adds the commands that were sent again, and the events that wait for a person, to a report. */
export function withReplayed<Report extends RecoveryReport>(report: Report, { rebuilt, losses }: Replayed): Report {
  return {
    ...report,
    rebuilt: [...report.rebuilt, ...rebuilt],
    losses: losses.concat(report.losses).slice(0, MAX_LISTED),
    counts: { ...report.counts, losses: report.counts.losses + losses.length },
  };
}

function reactionsOf({ declared, parts }: OpenService, group: string): CreatedReaction[] {
  return declared.parts
    .filter(
      (part) => part.kind === 'reaction' && part.needs?.(declared.contract).groups?.some(({ name }) => name === group),
    )
    .map((part) => parts.get(part) as CreatedReaction);
}

/** Yields the records from a time on that a group has passed, or else those that it has yet to read; none that is parked or dropped. */
async function* readRecords(
  { group, log, lot, topics }: GroupConsumer,
  passedSince: number | undefined,
  watch: Watch,
): AsyncIterable<LogRecord[]> {
  const placeOf = ({ topic, partition, offset }: Pick<LogRecord, 'topic' | 'partition' | 'offset'>) =>
    `${topic} ${partition} ${offset}`;
  const offsets = await log.lag(group);
  const aside = new Set((await lot?.aside(group))?.map(placeOf));
  for (const topic of topics)
    for (const ends of await endsOf(log, topic)) {
      const next = offsets.find((each) => each.topic === topic && each.partition === ends.partition)?.committed ?? 0;
      const range =
        passedSince === undefined
          ? { first: Math.max(ends.first, next) }
          : { first: await offsetBefore(log, topic, ends, passedSince), next };
      for await (const page of partitionPages(log, topic, { ...ends, ...range }, watch))
        yield page.filter((record) => !aside.has(placeOf(record)));
    }
}
