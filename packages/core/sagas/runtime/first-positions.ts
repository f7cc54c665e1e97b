import type { SubscribeOptions } from '@tradewind/log/port.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition } from '../definition.ts';
import { answersTo, eventsReadBy, qualifiedName } from '../needs.ts';
import { countNeeds } from '../timer.ts';
import { hasKey } from './inputs.ts';

/** A partition with fewer records is read from its beginning, in one batch. */
const MIN_SKIPPED = 100;
/** The ends that a start has read are used for this long, since a log that is replaced has other offsets. */
const VALID_MS = 300_000;

/**
 * Lets a saga's group begin at the end of each topic that is new to it, if no saga can need that topic's earlier events.
 * A seek would not do, since the group has members while a new step is rolled out.
 */
export async function findFirstPositions(
  definition: SagaDefinition,
  { log, store, runtime: { clock } }: PartContext,
): Promise<SubscribeOptions['loadPosition']> {
  const readPositions = async () => (await log.lag(qualifiedName(definition))).filter(({ committed }) => committed > 0);
  const begun = (await readPositions()).map(({ topic }) => topic);
  const fresh = topicsOfEvents(eventsReadBy(definition)).filter((topic) => !begun.includes(topic));
  const endsOf = async (topic: string) => (await log.ends(topic)).map((end) => ({ topic, ...end }));
  const ends = (await Promise.all(fresh.map(endsOf))).flat().filter(({ first, next }) => next - first >= MIN_SKIPPED);
  if (ends.length === 0) return undefined;
  // The ends are read first, so a saga that is not counted here gets all its answers after them.
  const open = (await countNeeds(store)).filter(({ saga }) => saga === definition.name);
  const needed = topicsWithNeededPast(definition, open);
  const validUntil = clock.elapsed() + VALID_MS;
  return async (topic, partition) => {
    const isHere = (each: { topic: string; partition: number }) => each.topic === topic && each.partition === partition;
    const end = ends.find(isHere);
    if (!end || needed.includes(topic) || clock.elapsed() > validUntil) return undefined;
    // The last record is read, so that the group stores its position.
    return (await readPositions()).some(isHere) ? undefined : end.next - 1;
  };
}

/** Lists the topics whose earlier events may concern an open saga, or a saga that an earlier event starts. */
function topicsWithNeededPast({ steps, triggers }: SagaDefinition, open: { steps: string[] }[]): string[] {
  const startsOnEvents = triggers.some(({ type }) => type === 'start');
  if (!startsOnEvents && open.length === 0) return [];
  const signatures = open.flatMap((each) => each.steps);
  const waiting = [...steps.values()].filter(
    (step) => signatures.some((each) => `${each}:`.startsWith(`${step.name}:`)) || (startsOnEvents && hasKey(step)),
  );
  return topicsOfEvents([...triggers.map(({ event }) => event), ...waiting.flatMap(answersTo)]);
}
