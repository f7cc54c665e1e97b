import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { locate } from '@tradewind/run/loader/faults/describe-fault.ts';
import { loadOrExit } from '@tradewind/run/loader/faults/load-or-exit.ts';

/** The project's root inside an image, where Tradewind is installed in a subfolder. */
const PROJECT_FOLDER = path.resolve(import.meta.dirname, '../../../..');

// The entry point of a system's image: `main.ts gateway MANIFEST`, or `main.ts service|migrate FILE NAME`. It loads
// only what it runs.
const [, , verb, given = '', name = ''] = process.argv;
const file = path.resolve(PROJECT_FOLDER, given);
process.chdir(PROJECT_FOLDER);

if (verb === 'gateway') {
  const { runGateway } = await import('@tradewind/gateway/run.ts');
  await runGateway(JSON.parse(readFileSync(file, 'utf8')) as Manifest, process.env);
} else {
  const { loadNamedService } = await import('@tradewind/core/systems/load.ts');
  const declared = await loadOrExit(name, () => loadNamedService(file, name));
  const run =
    verb === 'migrate'
      ? (await import('@tradewind/host/migrate.ts')).runMigration
      : (await import('@tradewind/host/run-declared.ts')).runDeclared;
  await run(declared, process.env, { locate });
}
