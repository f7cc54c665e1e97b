import { availableParallelism } from 'node:os';
import { publicNames } from './platform/library/jest/public-names.js';

/** The tests of `make test` and `make test-slow`. A test file lies beside the code that it tests. test/jest has each target's run. */
export default {
  rootDir: import.meta.dirname,
  testEnvironment: '<rootDir>/test/jest/environment.js',
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { target: 'es2022', parser: { syntax: 'typescript' }, experimental: { keepImportAttributes: true } },
        module: { type: 'es6' },
        // An inline source map would be scanned each time that a test file loads the module.
        sourceMaps: true,
      },
    ],
  },
  moduleNameMapper: publicNames,
  // This workspace has the root package's name, and Jest would warn of the two.
  modulePathIgnorePatterns: ['<rootDir>/platform/library/declare/package.json'],
  testMatch: [
    '<rootDir>/{packages,services,platform,examples,operator,charts,scripts,site,bench/budget,bench/pages,bench/embedded,test,e2e/harness,e2e/restore,e2e/kind/harness}/**/*.test.ts',
  ],
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/.tradewind/',
    '\\.(brokers|scenario)\\.test\\.ts$',
    '<rootDir>/test/packages/',
    '<rootDir>/platform/deploy/new-project/template/',
  ],
  globalSetup: '<rootDir>/test/jest/global-setup.js',
  globalTeardown: '<rootDir>/test/jest/global-teardown.js',
  reporters: ['default', '<rootDir>/test/jest/not-tested-reporter.js'],
  testTimeout: 120_000,
  // A worker's heap grows to a gigabyte with the modules of its files, and its end takes longer than Jest's half second.
  workerGracefulExitTimeout: 10_000,
  // Many tests wait for a server or a timer, so two workers for each CPU finish sooner than one. Each worker has its
  // own databases on a shared server.
  maxWorkers: Math.min(4, 2 * availableParallelism()),
};
