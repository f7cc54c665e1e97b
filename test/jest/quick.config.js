import base from './shared-modules/config.js';
import { SLOW } from './slow.js';

/** The quick tests: `make test`. */
export default {
  ...base,
  reporters: [...base.reporters, '<rootDir>/test/jest/long-files-reporter.js'],
  testPathIgnorePatterns: [...base.testPathIgnorePatterns, ...SLOW.map((start) => `<rootDir>/${start}`)],
};
