import { expect, test } from '@jest/globals';
import { defineMessage } from '@tradewind/messages/define-message.ts';
import { arbitraryOf } from '@tradewind/upkeep/evolution/schema/arbitrary.ts';
import * as fc from 'fast-check';
import { eventDefinitions, type EventName } from './catalogue.ts';
import { decodeEvent } from './codec.ts';

const old = (Object.keys(eventDefinitions) as EventName[]).flatMap((name) =>
  eventDefinitions[name].versions.map((schema, index) => ({ name, version: index + 1, schema })),
);

test.each(old)('$name of version $version decodes into the current schema', async ({ name, version, schema }) => {
  await fc.assert(
    fc.property(arbitraryOf(schema), (data) => {
      const decoded = decodeEvent({ type: `${eventDefinitions[name].type}.v${version}`, data });
      expect(decoded.type).toBe(name);
      expect(eventDefinitions[name].schema.safeParse(decoded.data).error).toBeUndefined();
    }),
    { numRuns: 20 },
  );
});

test('a definition without an upcaster from each version to the next is refused', () => {
  const { schema } = eventDefinitions.OrderConfirmed;
  expect(() =>
    defineMessage({
      type: 'tradewind.x',
      schema,
      versions: [eventDefinitions.OrderPlaced.schema, schema],
      summary: '',
    }),
  ).toThrow(/upcaster/);
  expect(() =>
    defineMessage({
      type: 'tradewind.x',
      schema,
      versions: [schema, eventDefinitions.OrderPlaced.schema],
      upcasters: [(data) => data],
      summary: '',
    }),
  ).toThrow(/upcaster/);
});
