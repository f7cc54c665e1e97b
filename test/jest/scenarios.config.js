import base from '../../jest.config.js';
import { isShort, SHORT_SCENARIOS } from './slow.js';

const files = isShort ? SHORT_SCENARIOS : ['{packages,services,platform,examples,operator,charts,test}/**/*'];

/** Tests that start a whole platform, without containers: `make test-scenarios`. */
export default {
  ...base,
  testMatch: files.map((file) => `<rootDir>/${file}.scenario.test.ts`),
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/.tradewind/'],
  maxWorkers: 2,
};
