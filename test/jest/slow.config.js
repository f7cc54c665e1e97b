import base from './shared-modules/config.js';
import { isShort, SHORT, SLOW } from './slow.js';

const starts = isShort ? SHORT : SLOW;

/** The tests that `make test` leaves out for their length: `make test-slow`. */
export default {
  ...base,
  testPathIgnorePatterns: [...base.testPathIgnorePatterns, `^(?!${base.rootDir}/(${starts.join('|')}))`],
};
