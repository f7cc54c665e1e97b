import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { Decoder, parseWireType, wireType } from '@tradewind/messages/codec.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { describeIssues } from '@tradewind/messages/describe-issues.ts';
import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import { z } from 'zod';
import { checkEvents } from '../../parts/own-events.ts';
import { readStreamId } from '../../parts/stream-id.ts';
import { eventAttributes } from '../protocol.ts';
import { fitTo, fromDialect } from './dialects.ts';
import { programErrors } from './errors.ts';

export const message = z.object({ type: z.string(), data: z.unknown() });
const ownEvent = eventAttributes.extend(message.shape);

/** Reads an event that a program publishes by itself. @throws Problem `request-invalid` */
export function readOwnEvent(contract: Contract, body: Buffer, rules: { key: string; hasTenants: boolean }) {
  try {
    const { id, tenant, ...written } = parseBody(ownEvent, body);
    if (rules.hasTenants && !tenant) throw new Error('the event has no tenant');
    const event = decodeEvent(contract, written);
    for (const { data } of checkEvents(contract, event)) readStreamId(data, rules.key);
    return { id, tenant, event };
  } catch (error) {
    throw new Problem('request-invalid', errorMessage(error).replaceAll(/\s+/g, ' '));
  }
}

/** Returns an event of a program in its current version. */
export function decodeEvent({ service, events }: Contract, written: z.infer<typeof message>): Named {
  const decoder = new Decoder(Object.values(events));
  const versions = decoder.find(written)?.definition.versions;
  if (versions)
    return decoder.decode({ ...written, data: fitTo(versions[parseWireType(written.type).version - 1], written.data) });
  const known = Object.values(events).map(({ definition }) => wireType(definition));
  const fault = `${service} has no event of the type ${written.type.slice(0, 100)}, only ${known.join(', ')}`;
  throw programErrors.error('program-answer-invalid', fault);
}

/** Parses the JSON that a program has written in its own dialect. */
export function parseBody<Body>(schema: z.ZodType<Body>, body: Buffer): Body {
  try {
    return schema.parse(fromDialect(schema, parseExactJson(body.toString().replace(/^\uFEFF/, ''))));
  } catch (error) {
    const [fault = 'the body is not JSON'] = error instanceof z.ZodError ? describeIssues(error) : [];
    throw programErrors.error('program-answer-invalid', fault);
  }
}
