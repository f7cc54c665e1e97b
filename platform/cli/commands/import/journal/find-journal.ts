import { hash } from 'node:crypto';
import { homedir } from 'node:os';
import path from 'node:path';
import { readGatewayUrl } from '@tradewind/kubernetes/gateway-url.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { IMPORTS_FOLDER } from '@tradewind/run/running-system/data-folder.ts';
import { withOneDatabase } from '../../../one-database.ts';
import type { PlatformTarget } from '../../../target.ts';
import type { CommandContext } from '../../../terminal.ts';
import type { ImportOptions } from '../options.ts';
import type { ImportRoute } from '../route/route.ts';

/** A database keeps the time of its first migration under any address, and a database that is made anew has another. */
const CREATED = 'select extract(epoch from min(run_on))::numeric(20, 3)::text as at from platform_migrations';

/** Returns the file of the journal. Each platform, route, tenant and caller has its own, as it has its own keys. */
export async function findJournal(
  target: PlatformTarget,
  context: CommandContext,
  { method, template }: ImportRoute,
  { journal, tenant, customer }: ImportOptions,
): Promise<string> {
  const name = `${template.replaceAll(/\W+/g, '-').slice(1, 60)}-${shorten([method, template, tenant, customer])}.jsonl`;
  if (journal !== undefined) return path.resolve(journal, name);
  if (target.type === 'folder') return path.join(target.platform.folder, IMPORTS_FOLDER, name);
  const state = context.env.XDG_STATE_HOME || path.join(homedir(), '.local/state');
  return path.join(state, 'tradewind/imports', shorten(await identify(target, context)), name);
}

async function identify(target: PlatformTarget, context: CommandContext): Promise<unknown> {
  if (target.type === 'database') return withOneDatabase(context, ({ session }) => session.query(CREATED));
  if (target.type !== 'kubernetes') return readGatewayUrl(context.env);
  const { cluster } = target;
  return [cluster.context ?? (await kubectl(cluster, ['config', 'current-context'])), cluster.namespace];
}

const shorten = (value: unknown) => hash('sha256', JSON.stringify(value)).slice(0, 16);
