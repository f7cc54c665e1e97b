import { cursorProblems } from '@tradewind/chassis/http/cursor.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';

export const sagaProblems: ProblemKinds = {
  'saga-unknown': {
    status: 404,
    title: 'No such saga',
    help: 'Check the id; on a route with an owner, a customer sees their own only.',
  },
  'saga-exists': {
    status: 409,
    title: 'A saga has this id already',
    help: 'Choose another id, or leave it out and get one.',
  },
  'saga-confirmed': {
    status: 409,
    title: 'The saga is confirmed and can no longer be cancelled',
    help: 'A confirmed saga is final.',
  },
  'saga-not-failed': {
    status: 409,
    title: 'The saga does not wait for an operator',
    help: 'Only a saga whose compensation failed can be resumed; GET /sagas/NAME?state=compensation-failed lists them.',
  },
  ...cursorProblems,
};
