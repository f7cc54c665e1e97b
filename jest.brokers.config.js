import base from './jest.config.js';

/** Files that wait long for servers to come back, leases to end or scrapes to add up. `BROKERS_SHORT=1` leaves them out. */
const LONG = [
  'kafka/outages',
  'rabbitmq/outages',
  'rabbitmq/restarts',
  'rabbitmq/leader-loss',
  'relay/takeover',
  'signals/kafka-lag',
  'dashboards/replicas',
];

/** Tests against real servers in containers, one file after another. */
export default {
  ...base,
  testMatch: ['<rootDir>/{packages,services,platform,operator,charts,test}/**/*.brokers.test.ts'],
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/.tradewind/',
    ...(process.env.BROKERS_SHORT === '1' ? LONG : []),
  ],
  globalSetup: '<rootDir>/test/brokers/global-setup.js',
  globalTeardown: '<rootDir>/test/brokers/global-teardown.js',
  testTimeout: 120_000,
  maxWorkers: 1,
};
