import { isAggregate, type Aggregate } from '@tradewind/declaration/parts/aggregate.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { foldOf } from '@tradewind/declaration/state/fold.ts';
import { listUniqueLevels } from '@tradewind/engine/unique/levels.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findCausesInUse } from './causes.ts';
import type { Pass, Keeper } from './job.ts';
import { doom, type Doomed } from './remove.ts';

/** Finds the closed aggregates whose last event is among these. One stays as long as a saga that has changed it. */
export async function findClosedAggregates(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const { store, declared } = keeper;
  const closed: Doomed[] = [];
  const newest = [...new Map(events.map((event) => [event.subject, event])).values()];
  for (const aggregate of declared.parts.filter(isAggregate).filter(({ expires }) => expires)) {
    const own = newest.filter(({ subject }) => subject.startsWith(`${aggregate.storedAs}-`)).map(doom);
    const later =
      own.length > 0 ? await store.findEventIds(own.map((each) => ({ ...each, version: each.version + 1 }))) : [];
    for (const doomed of own.filter((_, at) => later[at] === undefined)) {
      const whole = (await store.load([{ stream: doomed.stream }])).flatMap((each) => each.events);
      if (
        whole.every(pass.isOld) &&
        isClosed(pass, declared, aggregate, whole) &&
        (await findCausesInUse(pass, whole)).size === 0
      )
        closed.push({ ...doomed, levels: await listUniqueLevels(store, doomed.stream) });
    }
  }
  return closed;
}

/** The job has no keys, so `evolve` gets placeholders for personal values, as it does after an erasure. */
function isClosed(
  { horizon, runtime }: Pass,
  { contract, personal }: DeclaredService,
  { rules }: Aggregate,
  events: Envelope[],
): boolean {
  const decoder = new Decoder(Object.values(contract.events));
  try {
    const state = fold(
      foldOf(rules),
      events.map((event) => decoder.decode(personal?.blank(event) ?? event)),
    );
    return rules.closed?.(state, { now: horizon }) === true;
  } catch (err) {
    runtime.logger.warn(
      { err, stream: events[0]?.subject },
      'an aggregate stays, since it cannot be told whether it is closed',
    );
    return false;
  }
}
