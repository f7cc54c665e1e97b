import { readFileSync } from 'node:fs';
import js from '@eslint/js';
import tseslint from 'typescript-eslint';

/** The folders that may do I/O, each named for what it adapts. Everything else goes through ports. */
const adapters = [
  '**/postgres/**',
  '**/system/**',
  '**/express/**',
  'packages/chassis/http/node/**',
  '**/undici/**',
  '**/jose/**',
  '**/kafka/**',
  '**/rabbitmq/**',
  '**/main.ts',
  'packages/host/**',
  'packages/gateway/run.ts',
  'packages/core/systems/load.ts',
  // Entry points, and programs that use the shop from outside.
  'services/shop/{edition,start,up-compose,console-pod}.ts',
  'services/shop/console/search.ts',
  'services/importer/**',
  'services/shop/{commands,demo,load,tour}/**',
  '**/*.test.ts',
  '**/*.conformance.ts',
  '**/conformance/**',
];

const neverWritten = [
  {
    selector: 'TSAsExpression > TSAsExpression[typeAnnotation.type="TSUnknownKeyword"]',
    message: 'no `as unknown as`',
  },
  { selector: 'ExportAllDeclaration', message: 'no barrels: import from where it lives' },
];
const unseenAny = {
  selector: 'CallExpression[callee.name="Object"]',
  message: '`Object(x)` is `any`: use `asRecord(x)`',
};

const publicModules = JSON.parse(
  readFileSync(new URL('platform/library/public-modules.json', import.meta.url), 'utf8'),
);
const publicNames = Object.keys(publicModules).filter((name) => name.startsWith('tradewind'));

/** Matches each import of the toolkit that a user's service could not have. The shop's contracts are the shop's own. */
const innerModule = `^(?!(${publicNames.map(RegExp.escape).join('|')})$|@tradewind/contracts/)(@tradewind/|tradewind/)`;

const world = 'goes through a port (Clock, Random, Http, …): only adapters and main.ts may do I/O';

export default tseslint.config(
  {
    ignores: [
      'node_modules/',
      'packages/*/dist/',
      'platform/library/generated/',
      'platform/library/entries/',
      'dist/',
      // Better Auth is installed only in test/packages/login.test.ts, which checks the example's types.
      'examples/login/',
      '.tradewind/',
      '.cache/',
      '**/.venv/',
      'bench/node_modules/',
      'docs/',
      'site/{node_modules,dist,.cache}/',
    ],
  },
  js.configs.recommended,
  ...tseslint.configs.strict,
  {
    files: ['**/*.ts'],
    languageOptions: { parserOptions: { projectService: true } },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': ['error', { checksVoidReturn: false }],
      '@typescript-eslint/await-thenable': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-invalid-void-type': 'off',
      '@typescript-eslint/only-throw-error': 'error',
    },
  },
  {
    languageOptions: { globals: { process: 'readonly', console: 'readonly', globalThis: 'readonly' } },
    rules: {
      complexity: ['error', 10],
      'max-depth': ['error', 3],
      'max-params': ['error', 4],
      'max-lines-per-function': ['error', { max: 90, skipComments: true, skipBlankLines: true }],
      'no-undef': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { ignoreRestSiblings: true, ignoreUsingDeclarations: true }],
      'no-restricted-syntax': ['error', ...neverWritten],
    },
  },
  {
    files: ['**/*.test.ts', '**/*.conformance.ts', '**/conformance/**', '**/*.compat.ts', 'test/**', 'e2e/**'],
    rules: {
      'max-lines-per-function': 'off',
      '@typescript-eslint/no-non-null-assertion': 'off',
      'no-restricted-syntax': ['error', ...neverWritten],
    },
  },
  {
    files: ['platform/deploy/new-project/template/*.test.ts'], // node:test awaits its tests by itself.
    rules: { '@typescript-eslint/no-floating-promises': 'off' },
  },
  {
    files: ['**/*.tsx'], // Components may be longer, since most of one is markup.
    rules: { 'max-lines-per-function': ['error', { max: 120, skipComments: true, skipBlankLines: true }] },
  },
  {
    files: ['packages/**/*.ts', 'services/**/*.ts'],
    ignores: adapters,
    rules: {
      'no-restricted-globals': [
        'error',
        ...['setTimeout', 'setInterval', 'setImmediate', 'fetch', 'performance', 'WebSocket'].map((name) => ({
          name,
          message: world,
        })),
      ],
      'no-restricted-properties': [
        'error',
        { object: 'Date', property: 'now', message: world },
        { object: 'Math', property: 'random', message: world },
        { object: 'AbortSignal', property: 'timeout', message: world },
        { object: 'process', property: 'env', message: 'configuration is read in main.ts' },
        { property: 'randomUUID', message: world },
      ],
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              group: [
                'node:net',
                'node:http',
                'node:https',
                'node:tls',
                'node:timers*',
                'node:fs*',
                'node:child_process',
                'node:perf_hooks',
                'pg',
                'undici',
                'express',
                'jose',
                'amqplib',
              ],
              message: world,
              allowTypeImports: true,
            },
          ],
        },
      ],
      'no-restricted-syntax': [
        'error',
        { selector: 'NewExpression[callee.name="Date"][arguments.length=0]', message: world },
        ...neverWritten,
        unseenAny,
      ],
    },
  },
  {
    files: ['services/{customers,inventory,notifications,order-history,orders,payments}/**/*.ts'],
    ignores: ['**/*.test.ts', '**/conformance/**'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: innerModule,
              message: 'The shop imports what users can: see platform/library/public-modules.json.',
            },
          ],
        },
      ],
    },
  },
  {
    files: [
      'packages/host/**/*.ts',
      'packages/{*,core/*,upkeep/*}/{postgres,system,express,undici,jose,kafka,rabbitmq}/**/*.ts',
      'services/*/{postgres,system}/**/*.ts',
    ],
    // PGSSLMODE and its relatives complete a URL wherever it is used, as PGPASSWORD does in the driver.
    ignores: ['**/*.test.ts', 'packages/chassis/postgres/tls.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        { object: 'process', property: 'env', message: 'configuration is read in main.ts' },
      ],
    },
  },
);
