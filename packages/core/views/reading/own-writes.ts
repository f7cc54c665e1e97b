import type { Clock } from '@tradewind/chassis/clock.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { decodeWrite, isOfAnotherTenant, MAX_AWAITED_WRITES, type Write } from '../../http/write-token.ts';
import type { ReadOptions, Until } from '../declared-view.ts';
import { viewErrors } from '../errors.ts';
import { streamOf } from '../fold/changes.ts';
import type { Arrivals } from './arrivals.ts';
import { AFTER_RULE } from './paging.ts';
import { planWait, ReadPending } from './pending.ts';

export interface Waiting {
  arrivals: Arrivals;
  maxWaitMs: number;
  onWaited(outcome: 'arrived' | 'behind', ms: number): void;
}

interface ReadModel extends Waiting {
  clock: Clock;
  topics: readonly string[];
  firstTenant: string | undefined;
  /** Returns the last folded version of a stream. */
  versionOf(stream: string): Promise<number>;
}

/** Decodes the tokens of `after`. @throws Problem `request-invalid` */
export function readWrites(after: string | undefined): Write[] {
  const writes = after?.split(',').map((token) => decodeWrite(token) ?? refuseToken()) ?? [];
  return writes.length > MAX_AWAITED_WRITES ? refuseToken() : writes;
}

/**
 * Waits until a read model has folded those of the writes that it can show.
 * @throws CodedError `view-behind`; ReadPending if the gateway is to go on waiting
 */
export async function awaitWrites(writes: Write[], { deadline, wait }: ReadOptions, model: ReadModel): Promise<void> {
  const { arrivals, maxWaitMs, clock, topics } = model;
  const { until, end } = planWait({ deadline, wait }, maxWaitMs, clock.now());
  const shown = writes.filter((each) => !isOfAnotherTenant(currentTenant() ?? model.firstTenant, each));
  for (const write of shown.filter(({ service }) => topics.includes(topicOf(service)))) {
    const stream = streamOf(topicOf(write.service), write.stream, currentTenant());
    const hasArrived = async () => (await model.versionOf(stream)) >= write.version;
    const [channel, began] = [arrivals.channelOf(stream), clock.elapsed()];
    const arrived = await arrivals.waitFor(channel, Math.min(maxWaitMs, until - clock.now()), hasArrived);
    if (!arrived && until < end) throw new ReadPending(channel, end - clock.now());
    model.onWaited(arrived ? 'arrived' : 'behind', clock.elapsed() - began);
    if (!arrived) throw viewErrors.error('view-behind');
  }
}

/**
 * Reads again after each commit of the view, until the result passes a test.
 * @throws CodedError `view-behind`
 */
export async function readUntil<Result>(
  read: () => Promise<Result>,
  { until, deadline }: Required<Until<Result>> & Pick<ReadOptions, 'deadline'>,
  { arrivals, maxWaitMs, clock, ...model }: Waiting & { clock: Clock },
): Promise<Result> {
  const [began, { end }] = [clock.elapsed(), planWait({ deadline, wait: undefined }, maxWaitMs, clock.now())];
  let result = await read();
  const passes = async () => until((result = await read()));
  const arrived = until(result) || (await arrivals.waitFor(arrivals.commits, end - clock.now(), passes));
  model.onWaited(arrived ? 'arrived' : 'behind', clock.elapsed() - began);
  if (!arrived) throw viewErrors.error('view-behind');
  return result;
}

function refuseToken(): never {
  throw requestInvalid([{ pointer: '/query/after', detail: AFTER_RULE }]);
}
