import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createRouter, splitTarget } from '@tradewind/chassis/http/router.ts';
import type { ClientReply, ClientRequest } from '@tradewind/client/client.ts';
import { escapeControlsInLines } from '@tradewind/run/loader/escape-controls.ts';
import { InvalidArgumentError, type Command } from 'commander';
import { callerOf, fieldAt, refusalFrom, withApi, type OperatorApi } from '../api.ts';
import { addCommand, idempotencyKeyOption, rolesOption, tenantOption } from '../command-help.ts';
import { toRequest } from '../request-words.ts';
import { fetchRoutes } from '../served-routes.ts';
import type { SystemNames } from '../system-names.ts';
import { UserError, type CommandContext } from '../terminal.ts';

interface Options {
  customer?: string;
  roles?: string[];
  tenant?: string;
  key?: string;
  output?: string;
  json?: true;
}

/** `tradewind call`: sends one request to any route, with a token and an idempotency key. */
export function call(program: Command, context: CommandContext): void {
  addCommand(program, 'call', {
    summary: 'call a route, with a token and an idempotency key',
    description:
      'Sends one request to the gateway, as an operator or as a customer, and prints the body of the answer; with --json, its status and headers too. ' +
      '`tradewind routes` lists the routes. The fields of a GET or a DELETE go into its query, those of other methods into a JSON body.',
    examples: [...examplesOf(context.system.names), 'call POST /PATH \'{"name":"Ada"}\' --customer ada --key my-first'],
    changes: true,
    exits: { 0: 'the status was below 400' },
  })
    .argument('<method>', 'GET, POST, PUT, PATCH or DELETE')
    .argument('<path>', 'path of the route, with its parameters filled in')
    .argument('[data...]', 'NAME=TEXT or NAME:=JSON for each field; or the whole body as JSON, or as @FILE')
    .option('--customer <id>', 'call as this customer instead of as an operator')
    .option('--output <file>', 'for a GET: write the body to this file as it is, such as a CSV export')
    .addOption(rolesOption())
    .addOption(tenantOption('call for this tenant'))
    .addOption(idempotencyKeyOption('each call gets a new key').argParser(parseKey))
    .action(async (method: string, path: string, data: string[], options: Options) => {
      const { tenant, key = randomUUID() } = options;
      const caller = callerOf(options);
      const request = withOutput(toRequest(method, path, data), options);
      const isRead = request.method === 'GET';
      const isKeyed = !isRead && (await withApi(program, context, (api) => takesKey(api, request)));
      const sent = isKeyed || options.key !== undefined ? { ...request, key } : request;
      await withApi(program, context, async (api) => print(context, options, await api.send(sent)), {
        ...(isKeyed && { key }),
        ...(caller && { caller }),
        tenant,
        // A write to a route without idempotency keys is not retried, since it could take effect twice.
        ...(!isRead && !isKeyed && { retryWindowMs: 0 }),
      });
    });
}

function withOutput(request: ClientRequest, { output, json }: Options): ClientRequest {
  if (output === undefined) return request;
  if (request.method !== 'GET' || json) throw new UserError('--output goes with a GET, and without --json');
  return { ...request, asBytes: true };
}

function examplesOf({ routes }: SystemNames): string[] {
  const example = (method: string, more: string) => {
    const { path = '/PATH' } = routes.find((route) => route.method === method) ?? {};
    return `call ${method} ${path.replaceAll(/\{([\w-]+)\+?\}/g, (_, name: string) => name.toUpperCase())}${more}`;
  };
  return [example('GET', ''), example('POST', ' NAME=TEXT NAME:=JSON')];
}

function parseKey(text: string): string {
  if (/^[!-~]{1,128}$/.test(text)) return text;
  throw new InvalidArgumentError('Write 1 to 128 visible ASCII characters.');
}

async function takesKey(api: OperatorApi, { method, path }: ClientRequest): Promise<boolean> {
  const match = createRouter(await fetchRoutes(api))(method, splitTarget(path).path);
  return match.type === 'found' && match.entry.idempotent;
}

/**
 * Prints a response.
 * @throws Refused for a problem, after `--json` has printed it.
 */
function print({ out }: CommandContext, { json, output }: Options, reply: ClientReply): void {
  const { status, headers, body } = reply;
  if (json) out(toText({ status, headers, body }));
  if (status >= 400) {
    const refusal = refusalFrom(reply, fieldAt);
    const hint = refusal.code === 'route-unknown' ? '; `tradewind routes` lists them' : '';
    throw Object.assign(refusal, { message: `${status} ${refusal.message}${hint}` });
  }
  if (output !== undefined) writeFileSync(output, body as Buffer);
  else if (!json && body !== '') out(toText(body));
}

/** Formats a response body with control characters escaped. JSON stays valid JSON. */
function toText(body: unknown): string {
  const text = typeof body === 'string' ? body.replace(/\r?\n$/, '') : JSON.stringify(body, null, 2);
  return escapeControlsInLines(text);
}
