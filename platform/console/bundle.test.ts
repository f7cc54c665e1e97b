import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { bundle } from './bundle.ts';

const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'tradewind-pages-')));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, text: string): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

test('own pages are bundled from a folder without node_modules, and their files are noted for a watcher', async () => {
  const style = save('own.css', '.lobby { color: red }');
  const pages = save(
    'pages.tsx',
    `import { useState } from 'preact/hooks';
     import { pages } from 'tradewind/console';
     import './own.css';
     export default pages([{ path: 'lobby', title: 'The lobby', Page: () => <p>{useState(1)[0]}</p> }]);`,
  );
  const noted = new Set<string>();
  const note = (file: unknown) => noted.add(String(file));
  subscribe('tradewind.file-bundled', note);
  const files = await bundle(pages).finally(() => unsubscribe('tradewind.file-bundled', note));
  expect([files['console.js'].includes('The lobby'), files['console.css'].includes('.lobby')]).toEqual([true, true]);
  expect([...noted].filter((file) => file.startsWith(folder))).toEqual([pages, style]);
});

test('pages that cannot be bundled are one line with the place', async () => {
  await expect(bundle(save('broken.tsx', '\nexport default <p>;'))).rejects.toThrow(/^[^\n]*broken\.tsx:2: [^\n]+$/);
  await expect(bundle(path.join(folder, 'absent.tsx'))).rejects.toThrow(/^there is no file .*absent\.tsx, which/);
});
