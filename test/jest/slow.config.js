import base from './shared-modules/config.js';
import { LEFT_OUT, SLOW } from './slow.js';

/** The tests that `make test` leaves out for their length: `make test-slow`. */
export default {
  ...base,
  testPathIgnorePatterns: [...base.testPathIgnorePatterns, ...LEFT_OUT, `^(?!${base.rootDir}/(${SLOW.join('|')}))`],
};
