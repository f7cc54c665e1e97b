import { hash } from 'node:crypto';
import path from 'node:path';
import type { Command } from 'commander';
import { findInstallation } from '../../../installation/find.ts';
import type { CommandContext } from '../../../terminal.ts';
import type { ImportOptions } from '../options.ts';
import type { ImportRoute } from '../route/route.ts';

/** Returns the file of the journal. Each platform, route, tenant and caller has its own, as it has its own keys. */
export async function findJournal(
  command: Command,
  context: CommandContext,
  { method, template }: ImportRoute,
  { journal, tenant, customer }: ImportOptions,
): Promise<string> {
  const name = `${template.replaceAll(/\W+/g, '-').slice(1, 60)}-${shorten([method, template, tenant, customer])}.jsonl`;
  if (journal !== undefined) return path.resolve(journal, name);
  await using installation = findInstallation(command, context);
  return path.join(await installation.locateImports(), name);
}

const shorten = (value: unknown) => hash('sha256', JSON.stringify(value)).slice(0, 16);
