import { cursorProblems } from '@tradewind/chassis/http/cursor.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { parkingProblems } from '@tradewind/log/parking/routes.ts';

export const problems: ProblemKinds = {
  'order-unknown': {
    status: 404,
    title: 'No such order',
    help: 'Check the id; a customer sees their own orders only. While orders is down, the newest are missing: ask with `minVersion`.',
  },
  'read-model-behind': {
    status: 503,
    title: 'The view does not show that version yet',
    help: 'Send the same request after Retry-After.',
  },
  ...cursorProblems,
  'rebuild-running': {
    status: 409,
    title: 'The read model is being rebuilt already',
    help: 'Wait for it, or discard it; GET /history/rebuild says how far it is.',
  },
  'rebuild-waits': {
    status: 409,
    title: 'A rebuilt generation waits to be accepted or discarded',
    help: 'POST /history/rebuild continues it; DELETE /history/rebuild discards it.',
  },
  'nothing-retired': {
    status: 409,
    title: 'No earlier generation is kept',
    help: 'Rebuild from the log instead: POST /history/rebuild.',
  },
  ...parkingProblems,
};
