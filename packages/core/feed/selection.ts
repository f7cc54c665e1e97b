import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** Returns an event as the reader should get it, or undefined if the reader's filter excludes it. */
export type Select = (event: Envelope) => Envelope | undefined;

export interface Wanted {
  /** The requested wire types, with or without a version. An empty list selects all. */
  types: string[];
  upcast: boolean;
}

/**
 * Builds the type filter of a feed request. A version in a type says how far to upcast, and never filters: an event of
 * a newer version is returned as it was written.
 * @throws Problem `request-invalid` for a type that the topic does not have
 */
export function createSelection(offered: readonly EventType[], { types, upcast }: Wanted): Select {
  const definitions = offered.map(({ definition }) => definition);
  const targets = types.length > 0 ? types.map((type) => findTarget(type, definitions)) : definitions.map(newest);
  const byType = new Map(targets.map((target) => [target.definition.type, target]));
  return (event) => {
    const target = byType.get(parseWireType(event.type).type);
    if (!target) return types.length > 0 ? undefined : event;
    return upcast ? upcastTo(target, event) : event;
  };
}

interface Target {
  definition: MessageDefinition;
  version: number;
}

function newest(definition: MessageDefinition): Target {
  return { definition, version: definition.version };
}

function findTarget(wanted: string, definitions: MessageDefinition[]): Target {
  const whole = definitions.find(({ type }) => type === wanted);
  if (whole) return newest(whole);
  const { type, version } = parseWireType(wanted);
  const definition = definitions.find((each) => each.type === type);
  if (definition && Number.isInteger(version) && version >= 1 && version <= definition.version)
    return { definition, version };
  const detail = `This topic has no such type. It has ${definitions[0]?.type}, and \`tradewind asyncapi\` lists all.`;
  throw requestInvalid([{ pointer: '/query/type', detail }]);
}

/** Upcasts an event. If the upcaster throws, the event is returned as written, or a reader could never get past it. */
function upcastTo({ definition, version }: Target, event: Envelope): Envelope {
  const written = parseWireType(event.type).version;
  if (!(written >= 1 && written < version)) return event;
  try {
    let { data } = event;
    for (const step of definition.upcasters.slice(written - 1, version - 1)) data = step(data as never);
    return { ...event, type: `${definition.type}.v${version}`, data };
  } catch {
    return event;
  }
}
