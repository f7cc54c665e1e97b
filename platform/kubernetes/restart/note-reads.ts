// Node.js loads this file before a program of a development image. It lists each file that the program imports, reads
// whole or bundles, and each folder that it lists, so that `main.ts` restarts the program only when one of those changes.
import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { registerHooks, syncBuiltinESMExports } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const list = fs.openSync(process.env.TRADEWIND_READ_FILES ?? '', 'a');
const noted = new Set<string>();

function note(source: unknown): void {
  const name = String(source);
  const file = name.startsWith('file:') ? fileURLToPath(name) : path.resolve(name);
  if (noted.has(file) || file.includes('/node_modules/')) return;
  noted.add(file);
  fs.writeSync(list, `${file}\n`);
}

function noting<Read extends object>(read: Read): Read {
  return new Proxy(read, {
    apply(target, self, args: unknown[]): unknown {
      note(args[0]);
      return Reflect.apply(target as () => unknown, self, args);
    },
  });
}

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    if (resolved.url.startsWith('file:')) note(resolved.url);
    return resolved;
  },
});
fs.readFileSync = noting(fs.readFileSync);
fs.promises.readFile = noting(fs.promises.readFile);
fs.readdirSync = noting(fs.readdirSync);
fs.promises.readdir = noting(fs.promises.readdir);
syncBuiltinESMExports();
// The console's bundler reads its files in another process, and names them on this channel.
subscribe('tradewind.file-bundled', note);
