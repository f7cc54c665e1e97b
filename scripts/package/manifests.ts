export type Manifest = Record<string, unknown> & {
  name: string;
  version: string;
  dependencies: Record<string, string>;
};

/** The fields of package.json that only a clone needs. `private` keeps a clone from being published by mistake. */
const OF_A_CLONE = ['private', 'workspaces', 'scripts', 'prettier', 'devDependencies', 'overrides', 'allowScripts'];

/** What `serve`, `embed` and the commands of an operator load on one database. */
const RUNTIME_DEPENDENCIES = [
  'acorn',
  'chardet',
  'commander',
  'cookie',
  'cors',
  'croner',
  'eslint-scope',
  'eventsource-parser',
  'ipaddr.js',
  'jose',
  'node-pg-migrate',
  'pg',
  'pg-types',
  'pino',
  'prom-client',
  'proxy-addr',
  'string-width',
  'undici',
  'zod',
];

const FULL_ONLY_EXPORTS = ['./testing', './shop', './shop/commands', './jest-preset', './console'];
const FULL_ONLY_IMPORTS = ['#testing', '#shop', '#shop-commands'];

function omit(fields: unknown, names: string[]): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields as object).filter(([name]) => !names.includes(name)));
}

/** Returns the package.json of `tradewind` as a registry gets it. */
export function toPublished(root: Manifest): Manifest {
  return omit(root, OF_A_CLONE) as Manifest;
}

/** Returns a workspace's package.json without `exports`, which bundlers would read though Node.js does not. */
export function toPublishedWorkspace(workspace: Manifest): Manifest {
  return omit(workspace, ['exports']) as Manifest;
}

/** Returns the package.json of `tradewind-runtime`. */
export function toRuntime(root: Manifest): Manifest {
  return {
    ...omit(toPublished(root), ['files', 'scarfSettings']),
    name: 'tradewind-runtime',
    version: root.version,
    description: 'Tradewind for production on one PostgreSQL: serve and embed, without the tools of development.',
    exports: omit(root['exports'], FULL_ONLY_EXPORTS),
    imports: omit(root['imports'], FULL_ONLY_IMPORTS),
    dependencies: Object.fromEntries(
      Object.entries(root.dependencies).filter(([name]) => RUNTIME_DEPENDENCIES.includes(name)),
    ),
  };
}
