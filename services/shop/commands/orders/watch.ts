import { setTimeout as sleep } from 'node:timers/promises';
import {
  addCommand,
  apiPath,
  colourStates,
  flushOutput,
  INTERRUPTED,
  Option,
  parseDuration,
  refusalFrom,
  withApi,
  type Command,
  type CommandContext,
  type OperatorApi,
} from '@tradewind/cli/index.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { formatStatus, type Order } from './order.ts';

const POLL_INTERVAL_MS = 150;
/** How long to wait for an order to appear, since one that was just placed may not be in the read model yet. */
const APPEARS_WITHIN_MS = 3_000;

/** The exit codes of a command that follows an order, with their meanings for the help. */
export const watchExitCodes = (when = ''): Record<number, string> => ({
  0: `${when}confirmed`,
  1: `${when}cancelled`,
  3: `${when}its saga has not ended within --wait`,
  [INTERRUPTED]: `${when}interrupted; the order goes on`,
});

export function waitOption(): Option {
  return new Option('--wait <duration>', 'maximum time to follow the order').argParser(parseDuration);
}

interface FollowOptions {
  orderId: string;
  json: true | undefined;
  /** The longest time to follow the order. Default: no limit. */ waitMs?: number | undefined;
  /** How long to wait for the order to appear. Default: three seconds. */ appearsWithinMs?: number;
}

/** `tradewind orders watch`: follows an order until its saga has ended. */
export function watch(parent: Command, context: CommandContext): void {
  addCommand(parent, 'watch <order>', {
    summary: 'follow an order until its saga has ended',
    description:
      'Prints a line, or with --json an object on a line, for each change of the order or its saga, until the saga has ended.',
    examples: ['orders watch 7f3a', 'orders watch 7f3a --wait 30s && echo confirmed'],
    exits: watchExitCodes(),
  })
    .addOption(waitOption())
    .action((orderId: string, { wait, json }: { wait?: number; json?: true }, command: Command) =>
      withApi(command, context, (api) => follow(api, context, { orderId, json, waitMs: wait })),
    );
}

/** Prints each change of an order until its saga has ended, and sets the exit code. */
export async function follow(
  api: OperatorApi,
  context: CommandContext,
  { orderId, json, waitMs = Infinity, appearsWithinMs = APPEARS_WITHIN_MS }: FollowOptions,
): Promise<void> {
  const interrupted = context.interrupted();
  const begun = Date.now();
  for (let shown = ''; ;) {
    const order = await readOrder(api, orderId, begun + appearsWithinMs);
    const state = order ? formatState(order) : shown;
    if (state !== shown)
      context.out(json ? JSON.stringify(order) : colourStates(context, `${new Date().toISOString()}  ${state}`));
    shown = state;
    await flushOutput(context);
    const code = exitCodeOf(order, { interrupted: interrupted.aborted, over: Date.now() - begun >= waitMs });
    if (code !== undefined) return context.exit(code);
    await sleep(POLL_INTERVAL_MS, undefined, { signal: interrupted }).catch(() => undefined);
  }
}

function formatState({ status, reason, saga }: Order): string {
  return `${formatStatus(status, reason)}  saga ${saga ?? 'not begun'}`;
}

/** Returns the exit code for a followed order; undefined while there is more to come. */
function exitCodeOf(
  order: Order | undefined,
  { interrupted, over }: { interrupted: boolean; over: boolean },
): number | undefined {
  if (order?.saga === 'ended') return order.status === 'confirmed' ? 0 : 1;
  if (interrupted) return INTERRUPTED;
  return over ? 3 : undefined;
}

async function readOrder(api: OperatorApi, orderId: string, appearsBy: number): Promise<Order | undefined> {
  const reply = await api.send({ method: 'GET', path: apiPath`/orders/${platformId(orderId)}` });
  if (reply.status === 404 && Date.now() < appearsBy) return undefined;
  if (reply.status >= 400) throw refusalFrom(reply);
  return reply.body as Order;
}
