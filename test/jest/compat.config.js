import base from '../../jest.config.js';

/** Runs the releases and today's code, for `make compat`. */
export default {
  ...base,
  testMatch: ['<rootDir>/compat/{data,rollout}/*.compat.ts'],
  testPathIgnorePatterns: ['/node_modules/'],
  globalSetup: undefined,
  globalTeardown: undefined,
  testTimeout: 600_000,
  // Several workers pay off, since a file waits for its platforms most of the time.
  maxWorkers: 3,
  verbose: true,
};
