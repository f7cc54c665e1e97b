import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { isAggregate, type Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { dropReceiptCopies } from '@tradewind/core/commands/runtime/receipt-copies.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { listUniqueLevels } from '@tradewind/core/unique/runtime/levels.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import { withoutData, type Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { findCausesInUse } from './causes.ts';
import type { Pass, Keeper } from './job.ts';
import { doom, findLastEvents, loadIfOld, type Doomed } from './remove.ts';

/**
 * Finds the closed aggregates whose last event is among these, and takes their events out of the receipts that will stay. An
 * aggregate stays as long as a saga that has changed it.
 */
export async function releaseClosedAggregates(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const { store, declared } = keeper;
  const closed: Doomed[] = [];
  for (const aggregate of declared.parts.filter(isAggregate).filter(({ expires }) => expires)) {
    const own = events.filter(({ subject, partitionkey: id }) => subject === `${aggregate.storedAs}-${id}`);
    for (const last of await findLastEvents(keeper, own)) {
      const folding = startFolding(keeper, aggregate);
      const whole = await loadIfOld(pass, keeper, last.subject, folding.take);
      if (!whole || !isClosed(pass, keeper, aggregate, { folding, last })) continue;
      if ((await findCausesInUse(pass, whole)).size > 0) {
        keeper.waiting.push(last);
        continue;
      }
      if (!pass.dryRun) await retryOnConflict(pass.runtime, () => dropReceiptCopies(store, whole));
      closed.push({ ...doom(last), levels: await listUniqueLevels(store, last.subject) });
    }
  }
  return closed;
}

interface Folding {
  /** Folds the next page. @returns its events without their data */
  take: (page: Envelope[]) => Promise<Envelope[]>;
  /** Returns the state that a command would see. @throws what the fold has thrown */
  state(): unknown;
}

function startFolding({ declared: { contract, personal }, sealer }: Keeper, { rules }: Aggregate): Folding {
  const [decider, decoder] = [foldOf(rules), new Decoder(Object.values(contract.events))];
  let folded: { state: unknown } | { error: unknown } = { state: decider.initial };
  const add = async (page: Envelope[], state: unknown) => {
    const events = personal ? await sealer.open((open) => page.map((each) => personal.replace(each, open))) : page;
    return {
      state: fold(
        decider,
        events.map((event) => decoder.decode(event)),
        state,
      ),
    };
  };
  return {
    async take(page) {
      if ('state' in folded) folded = await add(page, folded.state).catch((error: unknown) => ({ error }));
      return page.map(withoutData);
    },
    state() {
      if ('error' in folded) throw folded.error;
      return folded.state;
    },
  };
}

/** If the state cannot be had, the aggregate stays, and the cause is noted. */
function isClosed(
  { horizon, runtime }: Pass,
  { service, sealer, lasting, left }: Keeper,
  { rules, name, storedAs = name }: Aggregate,
  { folding, last }: { folding: Folding; last: Envelope },
): boolean {
  const what = `Old aggregates ${service}.${name} stay`;
  if (lasting.includes(storedAs)) {
    left.set(`${what}, since a running process has no closed for them: release that first.`, last);
    return false;
  }
  try {
    const state = folding.state();
    return rules.closed?.(state, { now: horizon }) === true;
  } catch (error) {
    // The note is stored, so it must not quote the error, which may quote the data.
    const why = `${what}, since it cannot be told whether they are closed: ${error instanceof CodedError ? error.code : 'evolve or closed throws'}.`;
    if (!left.has(why))
      runtime.logger.warn(
        { cause: errorMessage(sealer.known.hideInError(error)), stream: last.subject },
        'an aggregate stays, since it cannot be told whether it is closed',
      );
    left.set(why, last);
    return false;
  }
}
