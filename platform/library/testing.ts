// The exports of `tradewind/testing`. After a change, run `make docs` to regenerate generated/.

export { given } from '@tradewind/simulator/given.ts';
export { simulate } from '@tradewind/simulator/simulate-in-test.ts';
