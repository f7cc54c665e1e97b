import base from '../../jest.config.js';
import { LEFT_OUT } from './slow.js';

/** Tests that start a whole platform, without containers: `make test-scenarios`. */
export default {
  ...base,
  testMatch: ['<rootDir>/{packages,services,platform,examples,operator,charts,test}/**/*.scenario.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/.tradewind/', ...LEFT_OUT],
  maxWorkers: 2,
};
