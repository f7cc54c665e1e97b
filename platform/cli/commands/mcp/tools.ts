import { z } from 'zod';

type Value = string | number | boolean | undefined;

/** A call of the command line. */
export interface Invocation {
  command: string[];
  options?: Record<string, Value>;
  operands?: (string | undefined)[];
  /** Whether it may change a platform's data. */
  writes?: boolean;
}

/** A tool that runs a command. */
export interface CommandTool {
  description: string;
  input: z.ZodObject;
  mayWrite?: true;
  invoke(input: unknown): Invocation;
}

function tool<Shape extends z.ZodRawShape>(
  description: string,
  shape: Shape,
  invoke: (input: z.output<z.ZodObject<Shape>>) => Invocation,
): CommandTool {
  const input = z.strictObject(shape);
  return { description, input, invoke: (given) => invoke(input.parse(given)) };
}

const text = (description: string) => z.string().min(1).describe(description);
const tenant = text('The tenant, in a system that has tenants.').optional();
const variants = {
  restores: z.boolean().describe('Also put databases back, or lose the log.').optional(),
  against: text('Upgrade from this git ref in each seed.').optional(),
};

export const COMMAND_TOOLS: Record<string, CommandTool> = {
  outline: tool(
    'Describes the system as its files declare it now: services, parts, messages, routes and the steps of sagas. Nothing needs to run.',
    {},
    () => ({ command: ['outline'], options: { json: true } }),
  ),
  simulate: tool(
    'Plays the workload on the files as they are now, while processes crash and messages are lost or repeated. It reports the first seed that breaks an invariant, ' +
      'or that no seed does. Use it after each change of a saga, an aggregate, a view or a worker. It needs no running system.',
    {
      seeds: z.int().min(1).default(30).describe('How many seeds to play.'),
      from: z.int().min(0).describe('The first seed.').optional(),
      ...variants,
    },
    (options) => ({ command: ['simulate'], options }),
  ),
  story: tool(
    'Replays one seed of `simulate`, and tells in order the requests, faults and events that lead to its breach.',
    {
      seed: z.int().min(0),
      about: text('The id of a saga or an aggregate, to see each call of a port that concerns it.').optional(),
      ...variants,
    },
    (options) => ({ command: ['simulate'], options }),
  ),
  status: tool('Says whether the running system is well, and what waits or is stuck.', {}, () => ({
    command: ['status'],
  })),
  saga: tool(
    'Shows where a saga of the running system stands, with its steps and events. Without an id, it lists the sagas.',
    { id: text("The saga's id.").optional(), saga: text('The name of the kind of saga.').optional(), tenant },
    ({ id, ...options }) => ({ command: ['sagas', id ? 'show' : 'list'], options, operands: [id] }),
  ),
  trace: tool(
    'Gives the spans of a request or a saga in the running `tradewind start`, with their errors. Without an id, it lists the newest traces.',
    { id: text('The id of a trace or of a saga.').optional() },
    ({ id }) => ({ command: ['local', 'trace'], options: { json: id !== undefined }, operands: [id] }),
  ),
  routes: tool('Lists the routes of the running system with their fields, for `call`.', {}, () => ({
    command: ['routes'],
  })),
  call: {
    ...tool(
      'Sends one request to the running system, with a token and an idempotency key. Only a local `tradewind start` takes methods other than GET.',
      {
        method: z.enum(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']),
        path: text('The path, with its parameters filled in, and its query.'),
        body: z.union([z.record(z.string(), z.unknown()), z.array(z.unknown())]).optional(),
        customer: text('Call as this customer, and not as an operator.').optional(),
        roles: text('The roles of that customer, separated by commas.').optional(),
        key: text('The idempotency key. Default: a new one.').optional(),
        tenant,
      },
      ({ method, path, body, ...options }) => ({
        command: ['call'],
        options: { ...options, json: true },
        operands: [method, path, body && JSON.stringify(body)],
        writes: method !== 'GET',
      }),
    ),
    mayWrite: true,
  },
};

/** Returns the arguments of an invocation, in a form in which no value can pass for an option. */
export function toArguments({ command, options = {}, operands = [] }: Invocation): string[] {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    return value === true ? `--${name}` : `--${name}=${value}`;
  });
  return [...command, ...flags, '--', ...operands.filter((each) => each !== undefined)];
}
