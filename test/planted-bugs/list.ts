import type { Mutant } from './search/mutant.ts';
import { automationBugs } from './automation.ts';
import { byHandBugs } from './by-hand.ts';
import { callBugs } from './calls.ts';
import { declaredBugs } from './declared.ts';
import { defaultBugs } from './defaults.ts';
import { flowBugs } from './flows.ts';
import { limitBugs } from './limits.ts';
import { logBugs } from './log.ts';
import { messageBugs } from './messages.ts';
import { oneDatabaseBugs } from './one-database.ts';
import { outboxBugs } from './outbox.ts';
import { parkingBugs } from './parking.ts';
import { participantBugs } from './participants.ts';
import { privacyBugs } from './privacy.ts';
import { progressBugs } from './progress.ts';
import { readingBugs } from './reading.ts';
import { rebuildBugs } from './rebuild.ts';
import { requestBugs } from './requests.ts';
import { restoreBugs } from './restores.ts';
import { retentionBugs } from './retention.ts';
import { rolloutBugs } from './rollouts.ts';
import { sagaBugs } from './saga.ts';
import { stepBugs } from './tables.ts';
import { tenantBugs } from './tenants.ts';
import { uniqueBugs } from './unique.ts';

/** Every planted bug. */
export const mutants: Mutant[] = [
  ...messageBugs,
  ...outboxBugs,
  ...logBugs,
  ...sagaBugs,
  ...participantBugs,
  ...requestBugs,
  ...readingBugs,
  ...parkingBugs,
  ...rebuildBugs,
  ...callBugs,
  ...restoreBugs,
  ...declaredBugs,
  ...flowBugs,
  ...limitBugs,
  ...automationBugs,
  ...tenantBugs,
  ...stepBugs,
  ...uniqueBugs,
  ...oneDatabaseBugs,
  ...byHandBugs,
  ...rolloutBugs,
  ...retentionBugs,
  ...progressBugs,
  ...privacyBugs,
  ...defaultBugs,
];
