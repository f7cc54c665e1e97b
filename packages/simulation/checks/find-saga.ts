import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';

/** Finds the saga that a timer names. A renamed saga's timers have its stored name. */
export function findSaga(parts: DeclaredService['parts'], named: string) {
  return parts.filter(isSaga).find(({ name, storedAs }) => named === name || named === storedAs);
}
