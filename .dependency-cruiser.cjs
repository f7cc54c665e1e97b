const { globSync, readFileSync } = process.getBuiltinModule('node:fs');
const { dirname, join } = process.getBuiltinModule('node:path');

const TESTS = '\\.(test|conformance)\\.ts$|/conformance/';
/**
 * The project that `tradewind new` writes. It counts as a user's code, not as part of the workspace that stores it.
 */
const TEMPLATE = '^platform/deploy/new-project/template/';
const WORKSPACE = '^((?:packages|services|platform)/[^/]+|operator)/';

const DECLARING = /^packages\/(declaration|sagas|views|tables)\//;
/** The declarations know the type of the engine. */
const JOINT = '^packages/core/engine\\.ts$';

const forbid = (name, from, to) => ({ name, severity: 'error', from, to });

/**
 * Makes a rule for each workspace: it must not import a workspace that depends on it, even indirectly or only for
 * tests. The dependencies come from the package.json files, which knip and `workspaces-are-imported-by-name` keep
 * accurate.
 */
function forbidCirclesOfWorkspaces() {
  const workspaces = globSync('{{packages,services,platform}/*,operator}/package.json').map((file) => {
    const { name, dependencies, devDependencies } = JSON.parse(readFileSync(file, 'utf8'));
    return { name, folder: dirname(file), needs: { ...dependencies, ...devDependencies } };
  });
  return workspaces.flatMap((workspace) => {
    const above = new Set([workspace]);
    for (const { name } of above) for (const each of workspaces) if (name in each.needs) above.add(each);
    const folders = [...above].slice(1).map(({ folder }) => `^${folder}/`);
    return folders.length > 0
      ? forbid(
          'no-circles-of-workspaces',
          { path: `^${workspace.folder}/` },
          { path: folders, ...(DECLARING.test(`${workspace.folder}/`) && { pathNot: '^packages/core/' }) },
        )
      : [];
  });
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
    forbid('no-circles', {}, { circular: true, viaOnly: { pathNot: JOINT } }),
    forbid(
      'declarations-import-no-engine',
      { path: DECLARING.source, pathNot: [JOINT, TESTS] },
      { path: '^packages/core/' },
    ),
    ...forbidCirclesOfWorkspaces(),
    forbid(
      'workspaces-are-imported-by-name',
      { path: WORKSPACE, pathNot: TEMPLATE },
      { path: WORKSPACE, pathNot: '^$1/', dependencyTypes: ['local'], dependencyTypesNot: ['aliased-tsconfig-paths'] },
    ),
    forbid('packages-know-no-platform', { path: '^packages/' }, { path: '^(platform|operator)/' }),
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
        pathNot: [TESTS, '^examples/(insights/|parcels/shipping/claims/|express-app/app\\.ts$)'].flat(),
      },
      {
        pathNot: [
          '^examples/$1/',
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
      { path: '^((?:packages|services)/[^/]+)/domain/', pathNot: TESTS },
      {
        pathNot: [
          '^$1/domain/',
          '^services/contracts/',
          '^packages/(messages/|declaration/commands/engine-events\\.ts$)',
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
