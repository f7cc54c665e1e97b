import base from '../../jest.config.js';

const { ONLY: only, E2E_SHORT: short } = process.env;
/** `E2E_SHORT=1` runs only these tests, which need no load and take a few minutes. */
const SHORT = 'admitted,trace,stranger,foreign-topic-and-queue,wrong-values,operator,health,failover';
/** The prefixes of the test files to run. */
const names = (only || (short === '1' ? SHORT : '')).split(',');

/** Runs the failure tests of the platform in a kind cluster, one file after another. */
export default {
  ...base,
  testMatch: names.map((name) => `<rootDir>/e2e/kind/${name}*.test.ts`),
  globalSetup: undefined,
  globalTeardown: undefined,
  testTimeout: 1_500_000,
  maxWorkers: 1,
};
