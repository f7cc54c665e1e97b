import base from './packages.config.js';

/** Runs what a release has documented on today's package: `make compat-programs` and `make compat-images`. */
export default {
  ...base,
  testMatch: ['<rootDir>/compat/programs/*.compat.ts'],
  globalSetup: '<rootDir>/compat/programs/global-setup.js',
  verbose: true,
};
