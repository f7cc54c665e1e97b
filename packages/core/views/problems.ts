import { cursorProblems } from '@tradewind/chassis/http/cursor.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { parkingProblems } from '@tradewind/log/parking/routes.ts';
import { viewErrors } from './errors.ts';
import { rebuildErrors } from './rebuild/errors.ts';

const AGAIN = 'Send the same request after Retry-After.';

/** The problems that a view's routes can answer with, besides the general ones. */
export const viewProblems: ProblemKinds = {
  'row-unknown': {
    status: 404,
    title: 'No such row',
    help: 'Check the key; a customer sees their own rows only. To see a write of the last moments, send its `after`.',
  },
  'sum-too-large': {
    status: 422,
    title: viewErrors.kinds['sum-too-large'].title,
    help: 'Filter for the other groups. The view needs smaller groups, or a larger unit.',
  },
  'view-behind': { status: 503, title: viewErrors.kinds['view-behind'].title, help: AGAIN },
  'view-rebuilding': { status: 503, title: viewErrors.kinds['view-rebuilding'].title, help: AGAIN },
  'view-unavailable': { status: 503, title: viewErrors.kinds['view-unavailable'].title, help: AGAIN },
  'rebuild-running': {
    status: 409,
    title: rebuildErrors.kinds['rebuild-running'].title,
    help: 'Wait for it, or discard it; a GET of the same path says how far it is.',
  },
  'rebuild-waits': {
    status: 409,
    title: rebuildErrors.kinds['rebuild-waits'].title,
    help: 'A POST without `from` continues it; a DELETE discards it.',
  },
  'nothing-retired': {
    status: 409,
    title: rebuildErrors.kinds['nothing-retired'].title,
    help: 'Rebuild from the log instead: send the POST without `from`.',
  },
  ...cursorProblems,
  ...parkingProblems,
};
