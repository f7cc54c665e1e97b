import type { Outbox } from '../outbox.ts';
import { storeErrors, type AppendEffects, type EventStore, type StreamWrite } from '../port.ts';
import { isMismatch } from './finding.ts';
import type { ContinuityGuard, Session } from './guard.ts';
import { redirect, type StoreCall } from './redirect.ts';

type Store = EventStore & Outbox;

/** Returns a store whose calls reach only a database that the guard has admitted, and throw its hold otherwise. */
export function guardStore(store: Store, guard: ContinuityGuard): Store {
  const guarded = redirect(store, async (call, method, args) => {
    for (let { session } = guard; ;) {
      try {
        if (session) return await callIn(session, guard, call);
      } catch (error) {
        if (!storeErrors.is(error, 'store-unchecked')) throw error;
      }
      session = await guard.admit();
      if (method === 'append' && restsOnEarlierReads(...(args as Parameters<Store['append']>)))
        throw storeErrors.error('stream-conflict', 'the database was restarted or replaced');
    }
  });
  const isHeld = () => isMismatch(guard.hold);
  return {
    ...guarded,
    epoch: () => guard.epoch,
    // Background work finds nothing to do during a hold, instead of reporting a failure in each round.
    dueTimers: async (...args) => (isHeld() ? [] : guarded.dueTimers(...args)),
    rescheduleTimersAfter: async (...args) => (isHeld() ? undefined : guarded.rescheduleTimersAfter(...args)),
    prune: async (...args) => (isHeld() ? undefined : guarded.prune(...args)),
  };
}

/**
 * Whether an append expects a version that was read before, which may mean other events in another database. One that
 * only begins streams does not, and its caller would take a conflict to mean that a stream exists.
 */
function restsOnEarlierReads(writes: StreamWrite[], effects?: AppendEffects): boolean {
  return [...writes, ...(effects?.levels ?? [])].some(({ expected }) => typeof expected === 'number' && expected > 0);
}

/** Returns the outbox for a relay that runs during one session. Its rows have other ids in the next. */
export function outboxOf(session: Session, guard: ContinuityGuard): Outbox {
  return redirect(session.store, (call) => callIn(session, guard, call));
}

/** @throws CodedError `store-unchecked` if the call had no effect · `store-unavailable` if its session ended meanwhile */
async function callIn(session: Session, guard: ContinuityGuard, call: StoreCall): Promise<unknown> {
  if (guard.session !== session) throw storeErrors.error('store-unchecked');
  let result: unknown;
  try {
    result = await call(session.store);
  } catch (error) {
    if (storeErrors.is(error, 'store-unchecked')) guard.end(session);
    throw error;
  }
  if (guard.session === session) return result;
  throw storeErrors.error('store-unavailable', 'the answer came from a database that is no longer in use');
}
