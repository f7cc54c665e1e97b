import base from '../../jest.config.js';

/** Runs the tests that pack the project, install it elsewhere and use it: `make test-packages`. */
export default {
  ...base,
  testMatch: ['<rootDir>/test/packages/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/'],
  globalSetup: '<rootDir>/test/packages/global-setup.js',
  globalTeardown: undefined,
  testTimeout: 600_000,
};
