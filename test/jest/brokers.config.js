import base from '../../jest.config.js';

/** `BROKERS_SHORT=1` runs only these: the adapters' conformance suites, the rights, and a listener. */
const SHORT = [
  'kafka/log',
  'kafka/refusals',
  'rabbitmq/tasks',
  'shop/rabbitmq',
  'servers/apply-acls',
  'test/shop/listeners',
];
const files = process.env.BROKERS_SHORT === '1' ? SHORT : ['*'];

/** Tests against real servers in containers. */
export default {
  ...base,
  testMatch: files.map((file) => `<rootDir>/**/${file}.brokers.test.ts`),
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/\\.'],
  globalSetup: '<rootDir>/test/brokers/global-setup.js',
  globalTeardown: '<rootDir>/test/brokers/global-teardown.js',
  testTimeout: 120_000,
  // A file waits for its servers much of the time. The short run leaves a core to the checks beside it.
  maxWorkers: files === SHORT ? 1 : 2,
};
