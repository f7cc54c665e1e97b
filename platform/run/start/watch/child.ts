import { on } from 'node:events';
import { TraceStore } from '@tradewind/console/traces/store.ts';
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
import { admitDebugger } from '../debugger.ts';
import { disposableDatabasesOf } from '../disposable-databases.ts';
import { adoptEnvironment } from '../env-file.ts';
import { startServices, toAnnouncement } from '../services.ts';
import type { ChildMessage, LoadMessage, PrepareMessage, StartMessage } from './messages.ts';
import { prepare, recordToolkit } from './prepare.ts';

// Runs one version of the user's files for `watchPlatform`. Node.js cannot unload a module, so each version has a
// process. It is started before the save, and has loaded Tradewind by then.

/** The timeout for stopping, which also applies if the supervisor was killed and PostgreSQL has gone with it. */
const STOP_WITHIN_MS = 5_000;
const say = (line: string) => void process.stderr.write(`${line}\n`);
const files = () => [...importedFiles];
const tell = (message: ChildMessage, then?: () => void) =>
  process.send?.(message, undefined, undefined, then ?? (() => undefined));
const fail = (line: string) => tell({ type: 'failed', line, files: files() }, () => process.exit(2));
const messages = on(process, 'message');
const nextMessage = async <Message>() => ((await messages.next()).value as [Message])[0];
const toolkit = recordToolkit();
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
  const { needed } = await nextMessage<PrepareMessage>();
  // The start meets a fault of the preparation again, and reports it.
  const plainConsole = needed && (await prepare(needed).catch(() => undefined));
  const { file, env } = await nextMessage<LoadMessage>();
  adoptEnvironment(env);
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
  const { saysFaults, inspect, spans, ...place } = await nextMessage<StartMessage>();
  // The version before has the debugger's port until now.
  if (inspect) await admitDebugger(inspect, !replicas);
  const [sayFault, isDebugged] = [saysFaults ? say : undefined, inspect !== undefined];
  const replaceProcess = (line: string) => tell({ type: 'hung', line, files: files() });
  const traces = new TraceStore();
  for (const span of spans) traces.add(span);
  void nextMessage().then(() => tell({ type: 'spans', spans: traces.spans(), files: [] }));
  const ofProcess = { say, sayFault, isDebugged, replaceProcess, plainConsole, traces };
  running = await startServices({ ...config, ...place, system, ...ofProcess });
  tell({ type: 'up', announcement: toAnnouncement(system, running, place.databases), toolkit, files: files() });
} catch (error) {
  fail(describeFault(error));
}
