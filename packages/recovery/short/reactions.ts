import { actAs } from '@tradewind/chassis/acting.ts';
import { receiptLevels } from '@tradewind/engine/commands/receipt-store.ts';
import type { CreatedReaction } from '@tradewind/engine/reactions/create.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { GroupConsumer } from '../consumers/consumer.ts';
import { offsetBefore } from '../log/by-time.ts';
import { endsOf, partitionPages, type Watch } from '../log/pages.ts';
import type { Rebuilt } from '../report.ts';
import type { OpenService } from '../run.ts';
import type { Members } from '../system/members.ts';
import { watchOf, type SystemRecoveryOptions } from '../system/options.ts';
import type { DiagnosedStore } from './diagnose.ts';
import { MAX_LAG_MS } from './scope.ts';

/**
 * Sends those commands of reactions again for which a restored service has no answer. Nobody waits for such a command,
 * so nothing else would. They keep their ids, and no group is moved, so the reactions go on meanwhile.
 */
export async function resendReactions(
  options: SystemRecoveryOptions,
  { services, consumers }: Members,
  restored: DiagnosedStore[],
): Promise<Rebuilt[]> {
  const resent: Rebuilt[] = [];
  for (const consumer of consumers) {
    const { service, group, effectsIn = [] } = consumer;
    const receiver = restored.find((each) => effectsIn.includes(each.service));
    const reaction = services.flatMap((each) => reactionsOf(each, group))[0];
    if (!receiver || !reaction) continue;
    let count = 0;
    for await (const page of readHandled(
      consumer,
      receiver.start.at - MAX_LAG_MS,
      watchOf(options, 'resend', service),
    )) {
      const receipts = await receiptLevels.readAll(
        receiver.store,
        page.map(({ envelope }) => `${group}:${envelope.id}`),
      );
      count += await actAs(SYSTEM, () => reaction.resend(page.filter((_, at) => !receipts[at]?.data.answer)));
    }
    if (count > 0) resent.push({ service, what: `commands of ${group}`, count });
  }
  return resent;
}

function reactionsOf({ declared, parts }: OpenService, group: string): CreatedReaction[] {
  return declared.parts
    .filter(
      (part) => part.kind === 'reaction' && part.needs?.(declared.contract).groups?.some(({ name }) => name === group),
    )
    .map((part) => parts.get(part) as CreatedReaction);
}

/** Yields the records from a time on that a group has passed, and has neither parked nor dropped. */
async function* readHandled(
  { group, log, lot, topics }: GroupConsumer,
  since: number,
  watch: Watch,
): AsyncIterable<LogRecord[]> {
  const placeOf = ({ topic, partition, offset }: Pick<LogRecord, 'topic' | 'partition' | 'offset'>) =>
    `${topic} ${partition} ${offset}`;
  const offsets = await log.lag(group);
  const aside = new Set((await lot?.aside(group))?.map(placeOf));
  for (const topic of topics)
    for (const ends of await endsOf(log, topic)) {
      const next = offsets.find((each) => each.topic === topic && each.partition === ends.partition)?.committed ?? 0;
      const first = await offsetBefore(log, topic, ends, since);
      for await (const page of partitionPages(log, topic, { ...ends, first, next }, watch))
        yield page.filter((record) => !aside.has(placeOf(record)));
    }
}
