import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';

/** Finds the saga that a timer names. A renamed saga's timers have its stored name. */
export function findSaga(parts: DeclaredService['parts'], named: string) {
  return parts.filter(isSaga).find(({ name, storedAs }) => named === name || named === storedAs);
}
