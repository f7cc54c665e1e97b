import { createHmac, timingSafeEqual } from 'node:crypto';
import { toWritten } from '@tradewind/messages/codec.ts';
import type { Named, CommandType } from '@tradewind/messages/contract.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';

// This file is the protocol between a remote service and its program. docs/build/other-languages.md explains it.

export const COMMANDS_PATH = '/commands';
export const QUESTIONS_PATH = '/questions';
export const SIGNATURE_HEADER = 'tradewind-signature';

/** Returns the gateway's path at which a program publishes events of its own. */
export const eventsPathOf = (service: string) => `/programs/${service}/events`;

/**
 * Signs a body.
 * @param answers for an answer, the signature of its request. So no answer passes for that to another request.
 */
export function sign(secret: string, body: string | Buffer, answers = ''): string {
  return createHmac('sha256', secret).update(answers).update(body).digest('hex');
}

export function isSignature(given: string | undefined, right: string): boolean {
  const [one, other] = [Buffer.from(given?.toLowerCase() ?? ''), Buffer.from(right)];
  return one.length === other.length && timingSafeEqual(one, other);
}

const tenant = z.string().optional().describe('The tenant, in a system that has tenants.');

/** The attributes of a command, besides `type` and `data`. */
export const commandAttributes = z.object({
  specversion: z.literal('1.0'),
  id: z
    .string()
    .describe('The key. Each repeat of the command has the same, and no other command of any tenant has it.'),
  source: z.string(),
  subject: z.string().describe('The id of the saga or aggregate that the command is about.'),
  datacontenttype: z.literal('application/json'),
  undoes: z.string().optional().describe('For a compensation, the key of the command that it undoes.'),
  tenant,
  fencingtoken: z
    .string()
    .optional()
    .describe(
      'With limits: a decimal number that is higher than that of each earlier call for the same key of the limits.',
    ),
  traceparent: z.string().optional().describe('W3C trace context. It differs between repeats.'),
});

/** The attributes of a question, besides `type` and `data`. */
export const questionAttributes = z.object({ tenant });

/** The attributes of an event that a program publishes by itself, besides `type` and `data`. */
export const eventAttributes = z.object({
  id: z.string().min(1).describe('An event with an id that was taken before has no effect.'),
  tenant: z.string().nullish().describe('Required in a system that has tenants.'),
});

export const refusal = z.object({ code: z.string().min(1), detail: z.string().nullish() });

/** One call of a command. */
export interface CommandCall {
  command: CommandType;
  data: unknown;
  key: string;
  correlationid: string;
  undoes?: string | undefined;
  tenant?: string | undefined;
  fencingToken?: number | undefined;
  traceparent?: string | undefined;
}

/** Returns the CloudEvent in which a program gets a command. */
export function toCommandEvent(call: CommandCall) {
  const { command, data, key, correlationid, undoes, tenant, fencingToken, traceparent } = call;
  const attributes: z.infer<typeof commandAttributes> = {
    specversion: '1.0',
    id: key,
    source: sourceOf(command.service),
    subject: unscopedId(correlationid),
    datacontenttype: 'application/json',
    undoes,
    tenant,
    // A number of CloudEvents has only 32 bits.
    ...(fencingToken !== undefined && { fencingtoken: String(fencingToken) }),
    traceparent,
  };
  return { ...attributes, ...toWritten(command.definition, data) };
}

/** The adapter through which a remote service calls its program. */
export interface RemoteClient {
  perform(call: CommandCall, signal: AbortSignal): Promise<Named[]>;
  ask(type: string, data: unknown, tenant: string | undefined): Promise<unknown>;
  close?(): Promise<void>;
}
