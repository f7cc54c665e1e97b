import { cpSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { toRuntime, type Manifest } from './manifests.ts';

const CODE = 'dist/{packages,platform}/**/*.js';
/** The code of the commands that platform/cli/runtime.ts leaves out. */
const OF_TOOLS = ['dist/platform/{compose,deploy,loader/stand-ins,move,simulator,start,new-project}'];
const OTHER_FILES = [
  'LICENSE',
  'dist/packages/package.json',
  '{packages,platform}/**/migrations/*',
  'packages/gateway/express/docs/*',
  'platform/cli/{tradewind,package.json}',
  'platform/library/entries/{index,client,cli}.js',
  'platform/library/generated/*',
  'platform/node/{*.js,choose,package.json}',
];

const README = `# tradewind-runtime

The part of the package \`tradewind\` that runs a system in production on one PostgreSQL. Install it under that name:

    npm install --omit=dev --no-save tradewind@npm:tradewind-runtime@VERSION

The manual is in the package \`tradewind\`. Its page \`docs/operate/serve.md\` says what this package leaves out.
`;

/** Writes the files of `tradewind-runtime`, given the folder of an unpacked `tradewind`. */
export function writeRuntime(full: string, folder: string): void {
  const read = (file: string) => readFileSync(path.join(full, file), 'utf8');
  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  };
  // Source maps are of no use without the sources. The lines of a stack trace are those of the sources anyway.
  for (const file of globSync(CODE, { cwd: full, exclude: OF_TOOLS }))
    write(file, read(file).replace(/^\/\/# sourceMappingURL=.*\n$/m, ''));
  for (const file of globSync(OTHER_FILES, { cwd: full }))
    if (statSync(path.join(full, file)).isFile()) cpSync(path.join(full, file), path.join(folder, file));
  const manifest = toRuntime(JSON.parse(read('package.json')) as Manifest);
  write('package.json', `${JSON.stringify(manifest, null, 2)}\n`);
  write('README.md', README.replace('VERSION', manifest.version));
}
