import base from '../../jest.config.js';
import { SLOW } from './slow.js';

/** The tests that `make test` leaves out for their length: `make test-slow`. */
export default {
  ...base,
  testPathIgnorePatterns: [...base.testPathIgnorePatterns, `^(?!${base.rootDir}/(${SLOW.join('|')}))`],
};
