import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { commitStep } from '../../commands/runtime/shared-commits/shared-commits.ts';
import { isOwnedBy } from '../../http/write-request.ts';
import { eventTypeOf } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import type { AggregatePart } from '../aggregate-routes.ts';

type State = VersionedState<unknown>;

/** The command of a request. Its functions run again after a conflict. */
interface RequestedCommand {
  aggregate: AggregatePart;
  command: Named;
  lineage: Lineage;
  /** Throws unless the request may act on this state. It goes before a refusal, which could reveal the state. */
  check(before: State): void;
  /**
   * Makes the response, and what is stored of it with the events.
   * @param decided `hasNoPeople` is set if the state before is known to have no sealed person.
   */
  respond(decided: { before: State; opened: State; after: State; events: Named[]; hasNoPeople: boolean }): {
    response: RouteResponse;
    stored: StoredResponse | undefined;
  };
}

/** Decides the command of a request on the stored state, and commits its events with the response. */
export async function commitCommand(
  context: PartContext,
  { aggregate, command, lineage, check, respond }: RequestedCommand,
): Promise<RouteResponse> {
  const executor = context.use(aggregate);
  const { id, leavesSealed = false } = aggregate.rules;
  // This fetches the state's keys before the aggregate's turn, in which its other commands would wait for them too.
  if (leavesSealed) await executor.load(String(asRecord(command.data)[id]), { fresh: false });
  const isWithoutPeople = (stored: State, opened: State | undefined) =>
    stored.version === 0 || (leavesSealed && opened?.state === stored.state);
  const attempt = async (): Promise<RouteResponse> => {
    const { before, after, write, levels, events, refusal, committed } = await executor.execute(command, {
      lineage,
      fresh: true,
    });
    const opened = before && (await executor.open(before));
    if (opened) check(opened);
    if (refusal || !write || !opened || !after) fail(refusal);
    if (context.personal) await checkNobodyErased(context, events);
    const hasNoPeople = isWithoutPeople(before, opened);
    const { response, stored } = respond({
      before,
      opened,
      after: await executor.open(after),
      events,
      hasNoPeople,
    });
    const effects = { ...(stored && { response: stored }), ...(levels && { levels }) };
    await commitStep(context, { store: context.store, writes: [write], effects, committed });
    return response;
  };
  const response = await executor.inTurn(command, lineage, () => retryOnConflict(context.runtime, attempt));
  if (response === 'already-handled') throw new Error('a request has no inbox row');
  return response;
}

function fail(refusal: Error | undefined): never {
  throw refusal ?? new Error('a command that is not refused has a write');
}

/** @throws Problem `person-erased` */
async function checkNobodyErased({ personal, contract }: PartContext, events: Named[]): Promise<void> {
  for (const event of events) await personal?.checkNotErased(eventTypeOf(contract, event), event.data);
}

/** @throws Problem `aggregate-unknown` if the aggregate with this scoped id is another customer's */
export function checkOwned(
  { rules }: AggregatePart,
  { caller, guard, id }: { caller: Caller; guard: { owner?: string }; id: string },
  { version, state }: State,
): void {
  if (version > 0 && !isOwnedBy(caller, guard, { ...asRecord(state), [rules.id]: unscopedId(id) }))
    throw aggregateUnknown(rules.name);
}

/** Whether an aggregate has events, and is not `gone`. */
export function exists({ rules }: AggregatePart, { version, state }: Pick<State, 'version' | 'state'>): boolean {
  return version > 0 && !rules.gone?.(state);
}

export function aggregateUnknown(name: string): Problem {
  return new Problem('aggregate-unknown', `There is no such ${name}.`);
}
