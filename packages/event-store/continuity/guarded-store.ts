import type { Outbox } from '../outbox.ts';
import { storeErrors, type AppendEffects, type EventStore, type StreamWrite } from '../port.ts';
import { isMismatch } from './finding.ts';
import type { ContinuityGuard, Session } from './guard.ts';
import { redirect, type StoreCall } from './redirect.ts';

type Store = EventStore & Outbox;

/**
 * Wraps a store so that calls reach the database only while the guard allows it. Otherwise they throw the guard's
 * reason, such as `store-behind-log`.
 */
export function guardStore(store: Store, guard: ContinuityGuard): Store {
  const guarded = redirect(store, (call, method, args) => {
    const waitAndCall = async (): Promise<unknown> => {
      const session = await guard.admit();
      if (method === 'append' && restsOnEarlierReads(...(args as Parameters<Store['append']>)))
        throw storeErrors.error('stream-conflict', 'the database was restarted or replaced');
      return callIn(session, guard, call, waitAndCall);
    };
    return guard.session ? callIn(guard.session, guard, call, waitAndCall) : waitAndCall();
  });
  const isHeld = () => isMismatch(guard.hold);
  return {
    ...guarded,
    epoch: () => guard.epoch,
    // While database and log disagree, background work finds nothing to do, instead of reporting a failure each round.
    dueTimers: async (...args) => (isHeld() ? [] : guarded.dueTimers(...args)),
    rescheduleTimersAfter: async (...args) => (isHeld() ? undefined : guarded.rescheduleTimersAfter(...args)),
    prune: async (...args) => (isHeld() ? undefined : guarded.prune(...args)),
  };
}

/**
 * Whether an append expects a version above 0. Such a version was read earlier, and may stand for other events in a
 * restored database. An append that only creates streams is safe to repeat, and its caller would misread a conflict as
 * "the stream exists".
 */
function restsOnEarlierReads(writes: StreamWrite[], effects?: AppendEffects): boolean {
  return [...writes, ...(effects?.levels ?? [])].some(({ expected }) => typeof expected === 'number' && expected > 0);
}

/** Returns an outbox that works during one session only, since a restored database may reuse the ids of rows. */
export function outboxOf(session: Session, guard: ContinuityGuard): Outbox {
  const refuse = () => Promise.reject(storeErrors.error('store-unchecked'));
  return redirect(session.store, (call) => callIn(session, guard, call, refuse));
}

/**
 * @param ifUnchecked takes over if the session is over, and the call has had no effect
 * @throws CodedError `store-unavailable` if the session has ended during the call
 */
function callIn(
  session: Session,
  guard: ContinuityGuard,
  call: StoreCall,
  ifUnchecked: () => Promise<unknown>,
): Promise<unknown> {
  if (guard.session !== session) return ifUnchecked();
  return call(session.store).then(
    (result) => {
      if (guard.session === session) return result;
      throw storeErrors.error('store-unavailable', 'the answer came from a database that is no longer in use');
    },
    (error: unknown) => {
      if (!storeErrors.is(error, 'store-unchecked')) throw error;
      guard.end(session);
      return ifUnchecked();
    },
  );
}
