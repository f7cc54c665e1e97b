// What `import … from 'tradewind/testing'` gives. After a change, `make docs` writes generated/ anew.

export { given } from '@tradewind/testing/given.ts';
export { simulate } from '@tradewind/simulator/simulate-in-test.ts';
