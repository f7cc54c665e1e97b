import { once } from 'node:events';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { isTables } from '@tradewind/core/tables/definition.ts';
import { pathsOfMigrations } from '@tradewind/core/tables/postgres/migrating/files.ts';
import { describeFault } from '../../loader/faults/describe-fault.ts';
import { onUncaught } from '../../loader/faults/uncaught.ts';
import { loadSystemFile } from '../../loader/load-system.ts';
import { acceptUserModules, importedFiles, noteImport } from '../../loader/user-modules.ts';
import { embeddedDatabasesOf } from '../../running-system/databases.ts';
import { readLocalConfig, readLoadOptions } from '../../running-system/local-config.ts';
import type { RunningServices } from '../../running-system/platform.ts';
import { disposableDatabasesOf } from '../disposable-databases.ts';
import { startServices, toAnnouncement } from '../services.ts';
import type { ChildMessage, StartMessage } from './messages.ts';

// Runs one version of the user's files for `watchPlatform`. Node.js cannot unload a module, so each version has a
// process.

/** The timeout for stopping, which also applies if the supervisor was killed and PostgreSQL has gone with it. */
const STOP_WITHIN_MS = 5_000;
const [, , file = ''] = process.argv;
const say = (line: string) => void process.stderr.write(`${line}\n`);
const files = () => [...importedFiles];
const tell = (message: ChildMessage, then?: () => void) =>
  process.send?.(message, undefined, undefined, then ?? (() => undefined));
const fail = (line: string) => tell({ type: 'failed', line, files: files() }, () => process.exit(2));
let running: RunningServices | undefined;

function end(): void {
  setTimeout(() => process.exit(), STOP_WITHIN_MS);
  void Promise.resolve(running?.stop()).finally(() => process.exit());
}

onUncaught(fail);
process.once('disconnect', end);
if (!process.connected) end();
acceptUserModules();
try {
  const system = await loadSystemFile(file, readLoadOptions(process.env));
  const tables = system.services.flatMap(({ ports }) => ports.filter(isTables));
  tables.flatMap(({ definition }) => pathsOfMigrations(definition)).forEach(noteImport);
  const config = readLocalConfig(system, process.env);
  const { port, data, replicas } = config;
  const databases = embeddedDatabasesOf(system);
  tell({
    type: 'loaded',
    manifest: manifestOf(system),
    databases,
    abandoned: disposableDatabasesOf(system),
    port,
    data,
    inOneProcess: !replicas,
    files: files(),
  });
  const [{ saysFaults, ...place }] = (await once(process, 'message')) as [StartMessage];
  running = await startServices({ ...config, ...place, system, say, sayFault: saysFaults ? say : undefined });
  tell({ type: 'up', announcement: toAnnouncement(system, running, place.databases), files: files() });
} catch (error) {
  fail(describeFault(error));
}
