import { globSync } from 'node:fs';
import base from '../../jest.config.js';

const { ONLY: only = '', E2E_SHORT: short, SYSTEM: system } = process.env;
/** `kafka-killed` is one test of kafka-down.test.ts. */
const file = only.replace(/-(killed|stopped|restarted)$/, '-down');
/** The files that know the shop: its services, its orders or its users. Some need no system at all. */
const OF_THE_SHOP =
  '/e2e/(customers|inventory|new-step|notifications|order|payments|wrong-|disk-full|rabbitmq-killed-often)';

if (globSync(`e2e/{,hotel/}${file}*.test.ts`, { cwd: base.rootDir }).length === 0) {
  console.error(`ONLY=${only} names no file of e2e/experiments, and no test of e2e/. e2e/README.md lists both.`);
  process.exit(2);
}

/** Runs the failure tests of the whole platform in containers and processes, one file after another. */
export default {
  ...base,
  testMatch: [`<rootDir>/e2e/{,hotel/}${short === '1' ? 'three-faults' : `${file}*`}.test.ts`],
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/.tradewind/',
    system === 'hotel' ? OF_THE_SHOP : '/e2e/hotel/',
    ...(short === '1' ? [] : ['three-faults']),
  ],
  globalSetup: '<rootDir>/e2e/harness/containers.js',
  globalTeardown: undefined,
  testTimeout: 600_000,
  maxWorkers: 1,
};
