import packages from './packages.config.js';

/** Runs the tests that install a release from a registry on loopback: `make test-registry`. */
export default {
  ...packages,
  testMatch: ['<rootDir>/test/packages/registry/*.test.ts'],
  globalSetup: undefined,
  testTimeout: 1_200_000,
};
