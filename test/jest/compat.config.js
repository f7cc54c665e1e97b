import base from '../../jest.config.js';

/** The short run leaves out the file that starts two replicas of each service. */
const leftOut = process.env.COMPAT_SHORT === '1' ? ['!**/extension-attributes.compat.ts'] : [];

/** Runs the releases and today's code, for `make compat-behaviour` and `make compat-rolling`. */
export default {
  ...base,
  testMatch: ['<rootDir>/compat/behaviour/**/*.compat.ts', ...leftOut],
  testPathIgnorePatterns: ['/node_modules/'],
  globalSetup: undefined,
  globalTeardown: undefined,
  testTimeout: 600_000,
  // Several workers pay off, since a file waits for its platforms most of the time.
  maxWorkers: 3,
  verbose: true,
};
