import { tokenErrors } from '@tradewind/chassis/auth/token-verifier.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { listenErrors } from '@tradewind/chassis/http/express/listen.ts';
import { generalProblems, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { moveErrors } from '@tradewind/core/commands/runtime/moved-steps.ts';
import { privacyErrors } from '@tradewind/core/privacy/errors.ts';
import { programErrors } from '@tradewind/core/programs/reading/errors.ts';
import { questionErrors } from '@tradewind/core/questions/runtime/errors.ts';
import { sagaErrors } from '@tradewind/core/sagas/errors.ts';
import { sagaProblems } from '@tradewind/core/sagas/routes/problems.ts';
import { scheduleProblems } from '@tradewind/core/schedules/runtime/routes.ts';
import { sourceErrors } from '@tradewind/core/sources/runtime/errors.ts';
import { inspect } from '@tradewind/core/systems/runtime/manifest.ts';
import { tableErrors } from '@tradewind/core/tables/errors.ts';
import { viewErrors } from '@tradewind/core/views/errors.ts';
import { rebuildErrors } from '@tradewind/core/views/rebuild/errors.ts';
import { workerErrors } from '@tradewind/core/commands/runtime/errors.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { parkingErrors } from '@tradewind/log/parking/port.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { messageErrors, type ErrorCatalogue } from '@tradewind/messages/errors.ts';
import { providerErrors } from '@tradewind/payments/provider/port.ts';
import { policyErrors } from '@tradewind/resilience/errors.ts';
import { embedErrors } from '@tradewind/run/embed/errors.ts';
import { simulationErrors } from '@tradewind/simulation/runtime/port-operation.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { ledgerErrors } from '@tradewind/upkeep/ledger/errors.ts';
import customers from '../../examples/tickets/customers.ts';
import office from '../../examples/tickets/office.ts';
import { shop } from './shop.ts';

/** Returns the problems that a service answers with. */
function problemsOf(service: Parameters<typeof inspect>[0]): ProblemKinds {
  const { problems, routes } = inspect(service);
  return Object.assign({}, problems, ...routes.map((each) => each.ownProblems)) as ProblemKinds;
}

const ofShop = shop.services.map((each): [string, ProblemKinds] => [each.name, problemsOf(each)]);

/** The HTTP problems of the toolkit, and then those of each service of the shop. */
export const problems: Record<string, ProblemKinds> = {
  'Any route': generalProblems,
  'Aggregates, views and queries': { ...inspect(customers).problems, ...inspect(office).problems },
  'Sagas and workers': {
    ...sagaProblems,
    ...scheduleProblems,
    ...Object.fromEntries(
      ofShop.flatMap(([, all]) => Object.entries(all)).filter(([code]) => code.startsWith('worker-')),
    ),
  },
  ...Object.fromEntries(ofShop.map(([name, all]) => [`The shop's ${name}`, all])),
};

/** The error catalogues of all packages and services. The test beside this file checks that the list is complete. */
export const catalogues: ErrorCatalogue<string>[] = [
  messageErrors,
  declarationErrors,
  sagaErrors,
  workerErrors,
  moveErrors,
  programErrors,
  sourceErrors,
  questionErrors,
  storeErrors,
  logErrors,
  parkingErrors,
  tasksErrors,
  httpErrors,
  policyErrors,
  listenErrors,
  tokenErrors,
  configErrors,
  ledgerErrors,
  viewErrors,
  tableErrors,
  privacyErrors,
  rebuildErrors,
  providerErrors,
  startupErrors,
  simulationErrors,
  embedErrors,
];
