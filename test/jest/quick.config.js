import base from '../../jest.config.js';
import { SLOW } from './slow.js';

/** The quick tests: `make test`. */
export default {
  ...base,
  testPathIgnorePatterns: [...base.testPathIgnorePatterns, ...SLOW.map((start) => `<rootDir>/${start}`)],
};
