import path from 'node:path';
import { CommandSession } from '../running/command-session.ts';
import { tourCommands } from '../running/command-tour.ts';
import { startPlatform } from '../running/platform.ts';
import { withProcesses } from '../running/processes.ts';
import type { Facts, Kind, Part, Surface } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';
import { hasHelm, readAlerts } from './alerts.ts';
import { readCharts } from './charts.ts';
import { readCommands } from './commands.ts';
import { readCrds } from './crd.ts';
import { describeErrors } from './errors.ts';
import { readExports } from './exports.ts';
import { generateDocuments, readReference } from './generate-documents.ts';
import { readMake } from './make.ts';
import { readAsyncApi, readMessages } from './messages.ts';
import { readMetrics } from './metrics.ts';
import { readOpenApi } from './openapi.ts';
import { readVariables } from './variables.ts';

export interface Reading {
  surface: Surface;
  /** The errors of readers that failed. The other readers go on. */
  failures: string[];
  /** Kinds that need a program which is not installed, with that program. */
  skipped: Partial<Record<Kind, string>>;
}

type Read = (kind: Kind, reader: () => Part | Promise<Part>) => Promise<void>;

/**
 * Reads a tree's whole public surface from its own code.
 * @param onRead called with each kind that has been read
 */
export async function readSurface(tree: Tree, onRead: (kind: Kind) => void): Promise<Reading> {
  const reading: Reading = { surface: {}, failures: [], skipped: hasHelm() ? {} : { alerts: 'helm' } };
  const attempt = (what: string, work: () => Promise<void>) =>
    work().catch((error: unknown) => {
      reading.failures.push(`Could not read ${what}: ${error instanceof Error ? error.message : String(error)}`);
    });
  const read: Read = (kind, reader) =>
    attempt(kind, async () => {
      if (kind in reading.skipped) return;
      reading.surface[kind] = await reader();
      onRead(kind);
    });
  await Promise.all([
    attempt('the generated documents', () => readFiles(tree, read)),
    attempt('what a platform serves', () => readRunning(tree, read)),
  ]);
  return reading;
}

async function readFiles(tree: Tree, read: Read): Promise<void> {
  await read('make', () => readMake(tree));
  await generateDocuments(tree);
  await read('asyncapi', () => readAsyncApi(tree));
  await read('messages', () => readMessages(tree));
  await read('errors', () => ({ facts: describeErrors(readReference(tree, 'errors.md')) }));
  await read('variables', () => readVariables(tree));
  await read('charts', () => readCharts(tree));
  await read('crd', () => readCrds(tree));
  await read('alerts', () => readAlerts(tree));
  await read('exports', () => readExports(tree));
}

async function readRunning(tree: Tree, read: Read): Promise<void> {
  const commands = await readCommands(tree);
  await read('commands', () => ({ facts: commands }));
  const platform = await startPlatform(tree, commands);
  const session = new CommandSession(tree, platform, commands);
  try {
    await read('output', async () => ({ facts: await runCommands(session) }));
    await withProcesses(tree, platform, async (processes) => {
      await read('openapi', () => readOpenApi(platform, processes));
      await read('metrics', () => readMetrics(platform, processes));
    });
  } finally {
    const ended = await platform.stop();
    // The output of `tradewind start` is complete only after the stop. `note` adds it to the facts that were already
    // read as the kind `output`.
    if (session.has('start')) session.note('start', ended);
  }
}

async function runCommands(session: CommandSession): Promise<Facts> {
  await tourCommands(session);
  // The demo plays one order, since with more its outcomes would depend on whether a cancellation comes in time.
  await session.run('demo', '--once --orders 1 --port 0', { DATA: path.join(session.tree.bed.folder, 'demo') });
  return session.facts;
}
