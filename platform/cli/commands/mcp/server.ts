import { once } from 'node:events';
import path from 'node:path';
import { McpServer, type CallToolResult, type ServerContext } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { Launched } from '@tradewind/run/os/launch.ts';
import { z } from 'zod';
import { readPage, searchManual } from './manual.ts';
import { COMMAND_TOOLS, toArguments, type Invocation } from './tools.ts';

const LAUNCHER = path.resolve(import.meta.dirname, '../../tradewind');
/** The exit codes of a command that has answered, if only that it has found a fault. */
const ANSWERED = [0, 1, 3];
const PROGRESS_EVERY_MS = 2_000;
const INSTRUCTIONS =
  'Tradewind runs the event-sourced services of this project. Begin with `outline`, and read `manual` before you write a declaration. ' +
  'After a change, run `simulate`. If a seed has a breach, read its `story`, and mend the system, never the invariant.';

type Request = ServerContext['mcpReq'];

interface ServerOptions {
  version: string;
  /** The options that tell each command where the platform is. */
  target: string[];
  env: NodeJS.ProcessEnv;
  /** @throws UserError unless that platform is a `tradewind start` */
  assertLocalStart(): void;
  stopping: AbortSignal;
}

/** Serves the tools on standard input and output, until the client leaves. */
export async function serveTools(options: ServerOptions): Promise<void> {
  const connection = serveStdio(() => createServer(options));
  await Promise.race([once(process.stdin, 'end'), once(options.stopping, 'abort')]);
  await connection.close();
}

/** The SDK turns what a tool throws into a result that is marked as an error. */
function createServer(options: ServerOptions): McpServer {
  const server = new McpServer({ name: 'tradewind', version: options.version }, { instructions: INSTRUCTIONS });
  for (const [name, tool] of Object.entries(COMMAND_TOOLS))
    server.registerTool(
      name,
      { description: tool.description, inputSchema: tool.input, annotations: { readOnlyHint: !tool.mayWrite } },
      (input, { mcpReq }) => run(tool.invoke(input), options, mcpReq),
    );
  server.registerTool(
    'manual',
    {
      description:
        'Reads the manual of the installed version. Without arguments, it lists each page with the question that it answers.',
      inputSchema: z.strictObject({
        page: z.string().describe('A page, such as build/sagas.md.').optional(),
        search: z
          .string()
          .describe('A question in plain words, an option or an error code. The best pages come first.')
          .optional(),
      }),
      annotations: { readOnlyHint: true },
    },
    ({ page, search }) => toResult(search && !page ? searchManual(search) : readPage(page)),
  );
  return server;
}

/** Runs a command in a process of its own, which sees the user's files as they are now, and cannot spoil the protocol's stream. */
async function run(invocation: Invocation, options: ServerOptions, request: Request): Promise<CallToolResult> {
  if (invocation.writes) options.assertLocalStart();
  const env = { ...options.env, JSON_ON_ONE_LINE: '1' };
  const command = new Launched(LAUNCHER, [...options.target, ...toArguments(invocation)], {
    env,
    signal: request.signal,
  });
  const reporting = reportProgress(command, request);
  const { code, out, err } = await command.ended;
  clearInterval(reporting);
  return { ...toResult(`${out}${err}`.trim()), isError: code === null || !ANSWERED.includes(code) };
}

/** A client ends a request that is silent for a minute. So one that has asked for progress gets the seconds, with the command's last line. */
function reportProgress(command: Launched, { _meta, notify }: Request): NodeJS.Timeout | undefined {
  const progressToken = _meta?.progressToken;
  if (progressToken === undefined) return undefined;
  let progress = 0;
  const report = () => {
    const message = command.err.trim().split('\n').at(-1) || 'running';
    // A client that has left is noticed by the request's signal.
    notify({ method: 'notifications/progress', params: { progressToken, progress, message } }).catch(() => undefined);
    progress += PROGRESS_EVERY_MS / 1_000;
  };
  report();
  return setInterval(report, PROGRESS_EVERY_MS);
}

function toResult(text: string): CallToolResult {
  return { content: [{ type: 'text', text }] };
}
