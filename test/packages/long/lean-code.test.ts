import { globSync } from 'node:fs';
import { afterAll, expect, test } from '@jest/globals';
import { buildSync } from 'esbuild';
import { writeRuntime } from '../../../scripts/package/runtime.ts';
import { InstallFolder } from '../install-folder.ts';

const project = new InstallFolder().useSharedInstall();
afterAll(() => project.remove());

test('the modules of tradewind-runtime lack only comments and blanks, and no line of a text that looks like those', () => {
  const [full, lean] = [project.path('node_modules/tradewind'), project.path('lean')];
  writeRuntime(full, lean);
  const entryPoints = globSync('dist/**/*.js', { cwd: lean });
  const minify = (absWorkingDir: string) =>
    buildSync({ absWorkingDir, entryPoints, outdir: 'out', write: false, minifyWhitespace: true }).outputFiles;
  const originals = minify(full);
  expect(originals.length).toBeGreaterThan(1_000);
  expect(minify(lean).flatMap(({ path, text }, at) => (text === originals[at]?.text ? [] : path))).toEqual([]);
});
