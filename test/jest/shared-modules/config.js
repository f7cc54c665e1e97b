import base from '../../../jest.config.js';

/** Each worker loads the product and its libraries once, for all its test files. README.md says what follows from that. */
export default {
  ...base,
  testEnvironment: '<rootDir>/test/jest/shared-modules/environment.js',
  runtime: '<rootDir>/test/jest/shared-modules/runtime.js',
};
