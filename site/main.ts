import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { findDeadLinks, placeOf, readSections, relink, toLlmsText, toProblemPages, type Kind } from './pages.ts';

// The script of `make site`. It collects every page that the README leads to, has VitePress build them, and checks the links.

const ROOT = path.join(import.meta.dirname, '..');
const PAGES = path.join(import.meta.dirname, '.cache/pages');
const SITE = path.join(import.meta.dirname, 'dist');

const read = (file: string) => readFileSync(path.join(ROOT, file), 'utf8');

function kindOf(file: string): Kind {
  const found = statSync(path.join(ROOT, file), { throwIfNoEntry: false });
  return found && (found.isFile() ? 'file' : 'folder');
}

function write(folder: string, files: Iterable<[string, string | Buffer]>): void {
  for (const [file, content] of files) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), content);
  }
}

/** Returns the README, the manual's first page, and all that their links lead to, by place. */
function collect(): Map<string, string | Buffer> {
  const found = new Set(['README.md', 'docs/README.md']);
  const files = new Map<string, string | Buffer>();
  for (const file of found) {
    const page = file.endsWith('.md') ? relink(file, read(file), kindOf) : undefined;
    for (const linked of page?.files ?? []) found.add(linked);
    files.set(placeOf(file), page?.text ?? readFileSync(path.join(ROOT, file)));
  }
  return files;
}

const files = collect();
const sections = readSections(read('docs/README.md'));
const { description } = JSON.parse(read('package.json')) as { description: string };
rmSync(PAGES, { recursive: true, force: true });
write(PAGES, [...files, ['site.json', JSON.stringify({ description, sections })]]);
execFileSync(process.execPath, ['node_modules/vitepress/bin/vitepress.js', 'build'], {
  cwd: import.meta.dirname,
  stdio: 'inherit',
});
write(SITE, [
  ...files,
  ...toProblemPages(read('docs/reference/errors.md')),
  ['llms.txt', toLlmsText(description, sections)],
]);

const built = globSync('**/*.*', { cwd: SITE, withFileTypes: true }).filter((each) => each.isFile());
const paths = built.map(({ parentPath, name }) => path.join(parentPath, name));
const dead = findDeadLinks(new Map(paths.map((file) => [path.relative(SITE, file), readFileSync(file, 'utf8')])));
for (const line of dead) console.error(`site: ${line}, which is not there`);
if (dead.length > 0) process.exit(1);
const pages = [...files.keys()].filter((file) => file.endsWith('.md')).length;
console.log(`site/dist has ${pages} pages, and no dead link. To look at it: cd site && npx vitepress preview`);
