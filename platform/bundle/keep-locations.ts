import { transform, type Plugin } from 'esbuild';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

const ASKS_FOR_LOCATION = /import\.meta\.(url|dirname|filename)|__(dir|file)name/;
const OWN_REQUIRE = /\bconst require = createRequire\(import\.meta\.url\);/;

/** An esbuild plugin that leaves each module its original location, beside which it finds migrations and other files. */
export const keepLocations: Plugin = {
  name: 'keep-locations',
  setup({ onLoad }) {
    onLoad({ filter: /\.[cm]?[jt]s$/, namespace: 'file' }, async ({ path: file }) => {
      const text = await readFile(file, 'utf8');
      if (!ASKS_FOR_LOCATION.test(text)) return undefined;
      const [filename, dirname] = [JSON.stringify(file), JSON.stringify(path.dirname(file))];
      // esbuild follows only calls of the global `require`. Optional packages of dependencies stay outside the bundle.
      const isOurs = file.endsWith('.ts');
      const { code } = await transform(isOurs ? text.replace(OWN_REQUIRE, '') : text, {
        loader: isOurs ? 'ts' : 'js',
        sourcefile: path.basename(file),
        sourcemap: 'inline',
        tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
        define: {
          'import.meta.url': JSON.stringify(pathToFileURL(file).href),
          'import.meta.filename': filename,
          'import.meta.dirname': dirname,
          __filename: filename,
          __dirname: dirname,
        },
      });
      return { contents: code, loader: 'js' };
    });
  },
};
