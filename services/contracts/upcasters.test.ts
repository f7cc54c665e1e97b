import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { arbitraryOf } from '@tradewind/messages/arbitrary.ts';
import { decodeEvent } from './codec.ts';
import { commandDefinitions, eventDefinitions, type EventName } from './catalogue.ts';
import { defineMessage } from '@tradewind/messages/define-message.ts';

const steps = Object.entries({ ...eventDefinitions, ...commandDefinitions }).flatMap(([name, kind]) =>
  kind.upcasters.map((upcast, index) => ({
    name,
    from: index + 1,
    upcast: upcast as (data: unknown) => unknown,
    before: kind.versions[index],
    after: kind.versions[index + 1],
  })),
);

test('there is at least one real second version', () => {
  expect(steps).not.toEqual([]);
});

test.each(steps)(
  'whatever $name of version $from allows, its upcaster turns into the next version',
  ({ upcast, before, after }) => {
    fc.assert(
      fc.property(arbitraryOf(before!), (data) => {
        const copy = structuredClone(data);
        expect(after!.safeParse(upcast(data)).error).toBeUndefined();
        expect(data).toEqual(copy);
      }),
      { numRuns: 100 },
    );
  },
);

const old = (Object.keys(eventDefinitions) as EventName[]).flatMap((name) =>
  eventDefinitions[name].versions.map((schema, index) => ({ name, version: index + 1, schema })),
);

test.each(old)('$name of version $version decodes into the current schema', ({ name, version, schema }) => {
  fc.assert(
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
