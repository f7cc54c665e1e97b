import base from './jest.config.js';

/** What is packed, installed elsewhere and used: `make test-packages`. */
export default {
  ...base,
  testMatch: ['<rootDir>/test/packages/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/'],
  globalSetup: '<rootDir>/test/packages/global-setup.js',
  globalTeardown: undefined,
  testTimeout: 600_000,
};
