import { existsSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { handOver, SOCKET_VARIABLE } from '@tradewind/kubernetes/job/hand-over.ts';
import type { Count } from '@tradewind/running-system/tenants/sweep.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { INTERRUPTED, UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { formatCounts } from './format.ts';
import { fetchFromJob } from './hand-over.ts';
import { workOnTenants } from './site.ts';

export function exportCommand(parent: Command, context: CommandContext): void {
  addCommand(parent, 'export', {
    summary: "write a tenant's events and rows into a file, in clear",
    description:
      "Writes a tenant's events, and its rows of views and tables, as one JSON value a line. Personal values are in clear. The file appears once it is whole, and only you can read it.",
    examples: ['tenants export north --output north.ndjson'],
    exits: { 0: 'the file is written', [INTERRUPTED]: 'Ctrl-C ended it, and there is no file' },
  })
    .argument('<tenant>', 'the id of the tenant')
    .requiredOption('--output <file>', 'the new file')
    .action(async (tenant: string, { output, json }: { output: string; json?: true }, command: Command) => {
      const { exportTenant } = await import('@tradewind/running-system/tenants/export.ts');
      const socket = context.env[SOCKET_VARIABLE];
      const print = (counts: Count[] | void) =>
        counts &&
        writeResult(
          context,
          json,
          { tenant, file: output, counts },
          () => `${output} has this of ${tenant}:\n${formatCounts(counts)}`,
        );
      await workOnTenants(command, context, {
        run: (site): Promise<Count[] | void> =>
          socket ? handOver(exportTenant(site, tenant), socket, site.signal) : save(exportTenant(site, tenant), output),
        print,
        inCluster: async (cluster) => print(await fetchFromJob(cluster, context, (lines) => save(lines, output))),
      });
    });
}

/**
 * Writes an export into a new file, which appears only if the export ends with its counts.
 * @param texts whole lines, of which the last comes alone
 */
async function save(texts: AsyncIterable<string>, file: string): Promise<Count[]> {
  if (existsSync(file)) throw new UserError(`${file} exists already: name a new file`);
  const unfinished = `${file}.${process.pid}.unfinished`;
  const handle = await open(unfinished, 'wx', 0o600).catch(({ code }: NodeJS.ErrnoException) => {
    throw new UserError(`${file} cannot be written (${code}): name a file in a folder of yours`);
  });
  try {
    let last = '';
    for await (last of texts) await handle.writeFile(last);
    if (!last.startsWith('{"kind":"counts"'))
      throw new UserError('the export broke off: check your right to `kubectl exec`, and run it again');
    await handle.sync();
    await rename(unfinished, file);
    return (JSON.parse(last) as { counts: Count[] }).counts;
  } finally {
    await handle.close();
    await rm(unfinished, { force: true });
  }
}
