import { cursorProblems } from '@tradewind/chassis/http/cursor.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';

export const problems: ProblemKinds = {
  'product-unknown': { status: 404, title: 'No such product', help: 'Register the product first, or choose another.' },
  'product-exists': {
    status: 409,
    title: 'The product is registered already',
    help: 'Choose another id, or leave it out and get one.',
  },
  'write-off-too-large': {
    status: 409,
    title: 'The write-off is larger than the available stock',
    help: '`detail` says how many units are available. To write off reserved units, cancel their orders first.',
  },
  ...cursorProblems,
};
