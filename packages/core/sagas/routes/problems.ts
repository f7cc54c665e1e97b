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
  'saga-at-pivot': {
    status: 409,
    title: 'The saga has sent a step that cannot be undone',
    help: 'Wait for its outcome: it is confirmed unless that step is rejected.',
  },
  'saga-not-cancellable': {
    status: 409,
    title: 'The saga can no longer be cancelled by its callers',
    help: 'It has passed its `denyCancel()`. An operator can still cancel it with `tradewind sagas cancel`.',
  },
  'saga-not-asking': {
    status: 409,
    title: 'The saga does not wait for this reply',
    help: 'The reply has not counted: the deadline has passed, another reply came first, or the saga has not reached that step.',
  },
  'saga-not-failed': {
    status: 409,
    title: 'The saga does not wait for an operator',
    help: 'Only a saga whose compensation failed can be resumed; GET /sagas/NAME?state=compensation-failed lists them.',
  },
  'saga-not-at-step': {
    status: 409,
    title: 'The saga is not at this step',
    help: 'Name one of the `steps` of GET /sagas/NAME/{id}. The step may have ended meanwhile.',
  },
  'saga-step-not-skippable': {
    status: 409,
    title: 'The saga cannot go past this step in that way',
    help: '`detail` names the cause and the cure, such as a later step that needs the answer.',
  },
  'saga-answer-invalid': {
    status: 422,
    title: 'The answer does not fit the step',
    help: '`mendable` of GET /sagas/NAME/{id} lists the events that the step takes, with their fields.',
  },
  ...cursorProblems,
};
