import {
  addCommand,
  apiPath,
  colourStates,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';

/** `tradewind orders events`: prints the audit trail of an order. */
export function events(parent: Command, context: CommandContext): void {
  addCommand(parent, 'events <order>', {
    summary: 'show what has happened to an order in all services, and who did it',
    examples: ['orders events 7f3a', "orders events 7f3a --json | jq -r '.items[].event'"],
    exits: { 0: 'shown' },
  }).action((orderId: string, { json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) => {
      const request = { method: 'GET', path: apiPath`/orders/${platformId(orderId)}/events` } as const;
      if (json) return writeResult(context, json, await api.request(request), () => '');
      const story = await api.request<string>({ ...request, accept: 'text/plain' });
      context.out(colourStates(context, story.trimEnd()));
    }),
  );
}
