import base from '../../jest.config.js';
import { isShort } from './slow.js';

/** `TESTS_SHORT=1` runs only these: `serve`, its fence, and the shop as one process and as several. */
const SHORT = [
  'test/serve/serve',
  'test/serve/fence',
  'services/shop/scenarios/order',
  'services/shop/scenarios/fleet',
];
const files = isShort ? SHORT : ['{packages,services,platform,examples,operator,charts,test}/**/*'];

/** Tests that start a whole platform, without containers: `make test-scenarios`. */
export default {
  ...base,
  testMatch: files.map((file) => `<rootDir>/${file}.scenario.test.ts`),
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/.tradewind/'],
  maxWorkers: 2,
};
