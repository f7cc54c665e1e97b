import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { tasksErrors, type DeadLetter, type Tasks } from '@tradewind/tasks/port.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import { z } from 'zod';
import { commandReportSchema, type CommandReport } from '../report.ts';
import { MAX_READ, type Archive } from './archive.ts';
import { archivedLetterSchema } from './schemas.ts';

/** The most dead letters that one request archives. */
const MAX_ARCHIVED = 1_000;

export interface DeadLetterPorts {
  tasks: Tasks;
  runtime: ServiceRuntime;
  archive: Archive;
  giveUp(commands: Envelope[]): Promise<void>;
  forgetSetAside(letters: DeadLetter[]): Promise<void>;
  reportOn(command: { id: string; undoes?: string }): Promise<CommandReport>;
}

export const deadLetterProblems: ProblemKinds = {
  'dead-letter-queue-unknown': {
    status: 404,
    title: 'The service has no such queue',
    help: "A queue's name begins with that of its service. `tradewind status` lists the queues.",
  },
};

const archiveBody = z
  .strictObject({
    queue: textLine(255),
    ids: z.array(textLine(500)).min(1).max(MAX_ARCHIVED).optional(),
    all: z
      .literal(true)
      .optional()
      .meta({ description: `Instead of \`ids\`: the oldest ${MAX_ARCHIVED}.` }),
    reason: textLine(500).meta({ description: 'It stays on record for ever, so write no personal data.' }),
  })
  .refine(({ ids, all }) => !ids !== !all, 'Give either ids or all.');

const archived = z
  .strictObject({
    queue: z.string(),
    archived: z.int().min(0),
    complete: z.boolean().meta({ description: 'False if `all` has left some. Send the request again.' }),
  })
  .meta({ id: 'ArchivedCount' });

const archiveList = z
  .strictObject({ letters: z.array(archivedLetterSchema), nextCursor: z.string().optional() })
  .meta({ id: 'ArchivedLetters' });

/** Creates the routes of a service's dead letters. They reach all tenants, so they are for operators of the platform. */
export function deadLetterRoutes(service: string, ports: DeadLetterPorts): Route[] {
  const describe = (verb: string, tail: string, summary: string) => ({
    path: `/dead-letters/${service}/${tail}`,
    operationId: `${verb}DeadLetters${pascalCase(service)}${pascalCase(tail)}`,
    summary,
    tag: 'Dead letters',
    audience: 'public' as const,
    roles: ['operator'],
  });
  return [
    defineRoute({
      ...describe('get', 'command', `The last error of a command to ${service}, and whether it is superseded.`),
      method: 'GET',
      query: z.strictObject({
        id: textLine(500).meta({ description: "The id of the command's message." }),
        undoes: textLine(500).optional().meta({ description: 'For a compensation: that attribute of its message.' }),
      }),
      responses: { 200: { description: 'Empty if nothing is known.', schema: commandReportSchema } },
      problems: [],
      async handle({ query: { id, undoes } }) {
        return { status: 200, body: await ports.reportOn({ id, ...(undoes !== undefined && { undoes }) }) };
      },
    }),
    defineRoute({
      ...describe('get', 'archive', `The archived dead letters of ${service}, the newest first.`),
      method: 'GET',
      query: z.strictObject({
        limit: z.coerce.number().int().min(1).max(200).default(50),
        cursor: z
          .string()
          .regex(/^[0-9a-f]{30}$/)
          .optional()
          .meta({ description: '`nextCursor` of the previous page.' }),
      }),
      responses: { 200: { description: 'One page.', schema: archiveList } },
      problems: [],
      async handle({ query: { limit, cursor } }) {
        const { letters, next } = await ports.archive.list(limit, cursor);
        return { status: 200, body: { letters, ...(next !== undefined && { nextCursor: next }) } };
      },
    }),
    defineRoute({
      ...describe(
        'post',
        'archive',
        `Give up dead letters of ${service} for good. They stay on record, with a reason.`,
      ),
      method: 'POST',
      body: archiveBody,
      responses: { 200: { description: 'An id that is no dead letter is not counted.', schema: archived } },
      problems: ['dead-letter-queue-unknown'],
      async handle({ body: { queue, ids, reason }, caller, traceparent }) {
        const by = formatCaller(caller);
        const { letters, others } = await readLetters(ports.tasks, service, queue, ids);
        const chosen = letters.slice(0, MAX_ARCHIVED).map((letter) => ({ letter, by, reason }));
        // A command is not given up while the operator keeps another copy of it, perhaps for a redrive.
        const kept = new Set(others.map(({ envelope }) => envelope.id));
        const count = await ports.archive.add('byHand', queue, chosen, async (recorded) => {
          await ports.giveUp(recorded.map(({ envelope }) => envelope).filter(({ id }) => !kept.has(id)));
          await ports.forgetSetAside(recorded);
        });
        ports.runtime.logger.info(
          { queue, letters: count, by, reason, ...traceFields(traceparent) },
          'dead letters were archived',
        );
        return { status: 200, body: { queue, archived: count, complete: letters.length <= MAX_ARCHIVED } };
      },
    }),
  ];
}

/**
 * Reads the dead letters with these ids, or all, and the others of their queue. All are without their data.
 * @throws Problem `dead-letter-queue-unknown`
 */
async function readLetters(
  tasks: Tasks,
  service: string,
  queue: string,
  ids?: string[],
): Promise<Record<'letters' | 'others', DeadLetter[]>> {
  const unknown = new Problem('dead-letter-queue-unknown', `${service} has no queue ${queue}.`);
  if (!queue.startsWith(`${service}.`)) throw unknown;
  const all = await tasks.deadLetters(queue, ids ? MAX_READ : MAX_ARCHIVED + 1, outlineOf).catch((error: unknown) => {
    throw tasksErrors.is(error, 'queue-unknown') ? unknown : error;
  });
  const wanted = ids && new Set(ids);
  const { letters = [], others = [] } = Object.groupBy(all, ({ id }) =>
    (wanted?.has(id) ?? true) ? 'letters' : 'others',
  );
  return { letters, others };
}
