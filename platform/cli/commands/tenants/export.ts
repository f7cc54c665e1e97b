import { open, rename, rm } from 'node:fs/promises';
import { handOver, SOCKET_VARIABLE } from '@tradewind/kubernetes/job/hand-over.ts';
import type { ExportSummary } from '@tradewind/run/running-system/tenants/export.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { checkPlaceOfSecret } from '../../secret-file.ts';
import { INTERRUPTED, UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { formatCounts, section } from './format.ts';
import { fetchFromJob } from './hand-over.ts';
import { workOnTenants } from './work.ts';

interface Options {
  output: string;
  json?: true;
  withCopies?: true;
}

export function exportCommand(parent: Command, context: CommandContext): void {
  addCommand(parent, 'export', {
    summary: "write a tenant's events and rows into a file, in clear",
    description:
      "Writes a tenant's events, and its rows of views and tables, as one JSON value a line. Personal values are in clear. The file appears once it is whole, and only you can read it.",
    examples: ['tenants export north --output ~/north.ndjson'],
    exits: { 0: 'the file is written', [INTERRUPTED]: 'Ctrl-C ended it, and there is no file' },
  })
    .argument('<tenant>', 'the id of the tenant')
    .requiredOption('--output <file>', 'the new file')
    .option('--with-copies', 'add its receipts, errors, timers, commands, dead letters and parked records')
    .action(async (tenant: string, { output, json, withCopies }: Options, command: Command) => {
      context.mustFinish?.();
      const { exportTenant } = await import('@tradewind/run/running-system/tenants/export.ts');
      const socket = context.env[SOCKET_VARIABLE];
      const print = (summary: ExportSummary | void) =>
        summary &&
        writeResult(context, json, { tenant, file: output, ...summary }, () =>
          [
            `${output} has this of ${tenant}:`,
            formatCounts(summary.counts),
            ...section('Not included', summary.notIncluded),
          ].join('\n'),
        );
      await workOnTenants(command, context, {
        run(site): Promise<ExportSummary | void> {
          const lines = exportTenant(site, tenant, withCopies);
          return socket ? handOver(lines, socket, site.signal) : save(lines, output);
        },
        print,
        inCluster: async (cluster) => print(await fetchFromJob(cluster, context, (lines) => save(lines, output))),
      });
    });
}

/**
 * Writes an export into a new file, which appears only if the export ends with its counts.
 * @param texts whole lines, of which the last comes alone
 */
async function save(texts: AsyncIterable<string>, file: string): Promise<ExportSummary> {
  checkPlaceOfSecret(file);
  const unfinished = `${file}.${process.pid}.unfinished`;
  const handle = await open(unfinished, 'wx', 0o600).catch(({ code }: NodeJS.ErrnoException) => {
    throw new UserError(`${file} cannot be written (${code}): name a file in a folder of yours`);
  });
  try {
    let last = '';
    for await (last of texts) await handle.writeFile(last);
    if (!last.startsWith('{"kind":"counts"') || !last.endsWith(']}\n'))
      throw new UserError('the export broke off: check your right to `kubectl exec`, and run it again');
    const { counts, notIncluded = [] } = JSON.parse(last) as ExportSummary;
    await handle.sync();
    await rename(unfinished, file);
    return { counts, notIncluded };
  } finally {
    await handle.close().finally(() => rm(unfinished, { force: true }));
  }
}
