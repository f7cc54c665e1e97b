import { SECRET_HEADER } from '@tradewind/console/secret-header.ts';
import { placeOf } from '@tradewind/console/traces/attributes.ts';
import type { TraceSummary, TraceView } from '@tradewind/console/traces/store.ts';
import { openConsoleSecret } from '@tradewind/run/running-system/console-secret.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import type { LocalPlatform } from '../../installation/local-platform.ts';
import { formatTable } from '../../table.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { findLocalStart } from './local-start.ts';

const ANSWER_WITHIN_MS = 10_000;

/** `tradewind local trace`: prints a trace that the console has, or lists the newest. */
export function trace(parent: Command, context: CommandContext): void {
  addCommand(parent, 'trace [id]', {
    summary: 'show the trace of a request or a saga, or list the newest',
    description:
      "Prints the spans that the console of the running `tradewind start` has for a trace's id, a saga's id, or the `instance` of a problem. A restart forgets them.",
    examples: ['local trace', 'local trace 7f3a --json'],
    exits: { 0: 'shown' },
  }).action(async (id: string | undefined, { json }: { json?: true }, command: Command) => {
    const platform = findLocalStart(command, context);
    if (id === undefined) {
      const { traces } = await askConsole<{ traces: TraceSummary[] }>(platform, 'traces');
      const rows = traces.map((each) => [
        each.traceId,
        each.name,
        each.failed ? 'failed' : '',
        each.correlationIds.join(' '),
      ]);
      return writeResult(context, json, traces, () => formatTable(['TRACE', 'NAME', 'RESULT', 'ABOUT'], rows));
    }
    const found = await askConsole<TraceView>(platform, `traces/${encodeURIComponent(id)}`);
    if (found.spans.length === 0) throw new UserError(`there is no trace of ${id}; a restart forgets all traces`);
    const rows = found.spans.map((span) => [
      span.service,
      span.logLevel ? `logs ${span.logLevel}: ${span.name}` : span.name,
      span.duration.toFixed(1),
      [placeOf(span), span.error].filter(Boolean).join(': '),
    ]);
    writeResult(context, json, found, () => formatTable(['SERVICE', 'SPAN', 'MS', 'ERROR'], rows));
  });
}

async function askConsole<Body>({ gateway, folder }: LocalPlatform, what: string): Promise<Body> {
  const response = await fetch(new URL(`/console/api/${what}`, gateway), {
    headers: { [SECRET_HEADER]: openConsoleSecret(folder) ?? '' },
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  }).catch((cause: unknown) => {
    throw new UserError(`the platform does not answer at ${gateway}`, { cause });
  });
  if (!response.ok) throw new UserError(`the console at ${gateway} answers with ${response.status}`);
  return (await response.json()) as Body;
}
