import { cpSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { toRuntime, type Manifest } from './manifests.ts';

const CODE = 'dist/{packages,platform}/**/*.js';
/** The code of the commands that platform/cli/runtime.ts leaves out. */
const OF_TOOLS = [
  'dist/platform/{deploy,simulator,run/{compose,loader/stand-ins,move,programs,start}}',
  'dist/platform/cli/commands/{local,mcp}',
];
const OTHER_FILES = [
  'LICENSE',
  'dist/packages/package.json',
  '{packages,platform}/**/migrations/*',
  'packages/gateway/express/docs/*',
  'platform/cli/{tradewind,package.json}',
  'platform/library/entries/{index,client,cli}.js',
  'platform/library/generated/{types.d.ts,client.js}',
  'platform/library/public-modules.json',
  'platform/node/{*.js,choose,package.json}',
];

const COMMENT_LINES = /^ *(\/\*\*((?!\*\/)[^])*\*\/|\/\/.*)$/gm;

const README = `# tradewind-runtime

The part of the package \`tradewind\` that runs a system in production on one PostgreSQL. Install it under that name:

    npm install --omit=dev --no-save tradewind@npm:tradewind-runtime@VERSION

The manual is in the package \`tradewind\`. Its page \`docs/operate/serve.md\` says what this package leaves out.
`;

/**
 * Removes a module's comment lines, and the blanks that its types have left. Each statement keeps its place, so a stack
 * trace names the line of the source without a source map.
 */
function toLean(code: string): string {
  return code.replaceAll(COMMENT_LINES, (comment) => comment.replaceAll(/.+/g, '')).replaceAll(/(?<! ) +$/gm, '');
}

/** Writes the files of `tradewind-runtime`, given the folder of an unpacked `tradewind`. */
export function writeRuntime(full: string, folder: string): void {
  const read = (file: string) => readFileSync(path.join(full, file), 'utf8');
  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  };
  for (const file of globSync(CODE, { cwd: full, exclude: OF_TOOLS })) write(file, toLean(read(file)));
  for (const file of globSync(OTHER_FILES, { cwd: full }))
    if (statSync(path.join(full, file)).isFile()) cpSync(path.join(full, file), path.join(folder, file));
  const manifest = toRuntime(JSON.parse(read('package.json')) as Manifest);
  write('package.json', `${JSON.stringify(manifest, null, 2)}\n`);
  write('README.md', README.replace('VERSION', manifest.version));
}
