const { globSync, readFileSync } = process.getBuiltinModule('node:fs');
const { join } = process.getBuiltinModule('node:path');

const TESTS = '\\.(test|conformance)\\.ts$|/conformance/';
/**
 * The project that `tradewind new` writes. It counts as a user's code, not as part of the workspace that stores it.
 */
const TEMPLATE = '^platform/deploy/new-project/template/';
const WORKSPACE = '^((?:packages|services|platform)/[^/]+|operator)/';

/** The workspaces of the toolkit, from the bottom up. The source of each may import only those before it. */
const WORKSPACES = [
  ...['messages', 'chassis', 'resilience', 'balancer', 'log', 'tasks', 'event-store'].map((name) => `packages/${name}`),
  ...['core', 'upkeep', 'host', 'gateway', 'simulation'].map((name) => `packages/${name}`),
  ...['node', 'bundle', 'client', 'console', 'run', 'kubernetes'].map((name) => `platform/${name}`),
  ...['deploy', 'simulator', 'cli', 'library'].map((name) => `platform/${name}`),
];
/** The folders of packages/core, from the bottom up. Each may name the types of any other. */
const CORE = [
  ...['privacy', 'parts', 'retention', 'tenants', 'state', 'unique', 'http', 'feed', 'commands'],
  ...[
    'aggregates',
    'workers',
    'questions',
    'webhooks',
    'sources',
    'sagas',
    'reactions',
    'schedules',
    'views',
    'tables',
    'routes',
    'identify',
  ],
  ...['services', 'programs', 'systems'],
].map((name) => `packages/core/${name}`);
/** The folders of platform/run, from the bottom up. */
const RUN = [
  ...['os', 'loader', 'running-system', 'move', 'programs', 'assembly'],
  ...['compose', 'serve', 'embed', 'start'],
].map((name) => `platform/run/${name}`);
const UPKEEP = ['evolution', 'ledger', 'recovery', 'retention'].map((name) => `packages/upkeep/${name}`);

const forbid = (name, from, to) => ({ name, severity: 'error', from, to });

/** Makes a rule for each folder of a list: its source must not import a later one. A test may. */
function forbidUpwards(name, folders, to = {}) {
  return folders
    .slice(0, -1)
    .map((folder, index) =>
      forbid(
        name,
        { path: `^${folder}/`, pathNot: [TESTS, TEMPLATE] },
        { path: `^(${folders.slice(index + 1).join('|')})/`, ...to },
      ),
    );
}

/** Lists the files elsewhere that packages import by their paths, as patterns. */
function listBorrowedByPackages() {
  const imported = globSync('packages/**/*.ts', { exclude: ['packages/*/{dist,node_modules}'] }).flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(?:from |import[ (])'(\.\.\/[^']+)'/g)].map(([, to]) =>
      join(file, '..', to),
    ),
  );
  return [...new Set(imported)].filter((file) => !file.startsWith('packages/')).map((file) => `^${file}$`);
}

/**
 * The allowed directions of imports: services and examples → platform → packages. test/repository/arrows.test.ts shows that each
 * rule fires.
 */
module.exports = {
  forbidden: [
    forbid('no-circles', {}, { circular: true }),
    // So `import 'tradewind'` loads no runtime. A port may import its adapter when it is opened.
    forbid(
      'declarations-import-no-runtime',
      { path: '^packages/core/[^/]+/[^/]+$', pathNot: [TESTS, '^packages/core/feed/'] },
      { path: '^packages/core/.*/runtime/', dependencyTypesNot: ['type-only', 'dynamic-import'] },
    ),
    ...forbidUpwards('workspaces-have-an-order', WORKSPACES),
    ...forbidUpwards('folders-have-an-order', CORE, { dependencyTypesNot: ['type-only'] }),
    ...forbidUpwards('folders-have-an-order', UPKEEP),
    ...forbidUpwards('folders-have-an-order', RUN),
    forbid(
      'workspaces-are-imported-by-name',
      { path: WORKSPACE, pathNot: TEMPLATE },
      { path: WORKSPACE, pathNot: '^$1/', dependencyTypes: ['local'], dependencyTypesNot: ['aliased-tsconfig-paths'] },
    ),
    forbid('packages-know-no-operator', { path: '^packages/' }, { path: '^operator/' }),
    forbid('packages-know-no-shop', { path: '^packages/' }, { path: '^(services|examples)/' }),
    // Tests of packages may use test/ to start servers. `reachable` searches each pair of files, so it begins at few.
    forbid(
      'test-beds-of-packages-know-no-shop',
      { path: listBorrowedByPackages() },
      { path: '^(services|examples)/', reachable: true },
    ),
    forbid('platform-knows-no-shop', { path: '^platform/' }, { path: '^(services|examples)/' }),
    forbid(
      'services-know-only-contracts',
      { path: '^services/([^/]+)/', pathNot: '^services/(shop|importer)/' },
      { path: '^services/', pathNot: '^services/($1|contracts)/' },
    ),
    // Services import only what a user's service can: packages/, and the library's entry point in platform/.
    forbid(
      'services-have-no-private-door',
      { path: '^services/', pathNot: ['^services/(shop|importer)/', TESTS] },
      { path: '^platform/', pathNot: '^platform/library/index\\.ts$' },
    ),
    forbid(
      'commands-have-no-private-door',
      { path: '^services/(shop/commands[./]|importer/)', pathNot: TESTS },
      { path: '^platform/', pathNot: '^platform/cli/(index\\.ts$|spreadsheets/)' },
    ),
    forbid(
      'examples-import-only-tradewind',
      {
        path: '^examples/([^/]+)/',
        pathNot: [
          TESTS,
          '^examples/(insights/|parcels/shipping/claims/|express-app/app\\.ts$|login/auth\\.ts$|files/(s3|folder)\\.ts$)',
        ].flat(),
      },
      {
        pathNot: [
          '^examples/$1/',
          '^examples/files/(bucket|link)\\.ts$',
          '^crypto$',
          '^node_modules/drizzle-orm/',
          '^platform/(library|cli)/index\\.ts$',
          '^platform/library/client\\.ts$',
          '^services/shop/(index|commands)\\.ts$',
        ],
      },
    ),
    forbid(
      'template-imports-only-tradewind',
      { path: TEMPLATE },
      { pathNot: [TEMPLATE, '^platform/library/(index|testing)\\.ts$'], dependencyTypesNot: ['core'] },
    ),
    forbid(
      'operator-uses-packages-only',
      { path: '^operator/', pathNot: TESTS },
      { pathNot: '^(operator|packages|node_modules)/', dependencyTypesNot: ['core'] },
    ),
    forbid(
      'domain-is-pure',
      { path: '^((?:packages/core|services)/[^/]+)/domain/', pathNot: TESTS },
      {
        pathNot: [
          '^$1/domain/',
          '^services/contracts/',
          '^packages/(messages/|core/commands/engine-events\\.ts$)',
          '^node_modules/zod/',
          '^platform/library/index\\.ts$',
        ],
      },
    ),
    forbid('sources-need-no-tests', { path: WORKSPACE, pathNot: TESTS }, { path: ['^test/', TESTS] }),
    forbid(
      'clients-of-releases-know-no-code',
      { path: '^compat/data/clients/' },
      { path: '^(packages|services|platform|operator|test|compat/harness)/' },
    ),
  ],
  options: {
    skipAnalysisNotInRules: true,
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^platform/library/(generated|entries)/|^bench/node_modules/' },
    // The cruiser does not follow the `paths` of a file that tsconfig.json extends.
    tsConfig: { fileName: 'platform/library/generated/paths.json' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default'] },
  },
};
