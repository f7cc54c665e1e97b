import { streamName } from '@tradewind/contracts/ids.ts';
import { id, part } from 'tradewind';
import { createCursorCodec } from 'tradewind/chassis/http/cursor.ts';

const PREFIX = streamName.customer('');

const cursors = createCursorCodec<string>({
  write: streamName.customer,
  read: (text) => (text.startsWith(PREFIX) ? id.safeParse(text.slice(PREFIX.length)).data : undefined),
});

/** Pages through the ids of the customers' streams, with cursors of a form that clients may keep. A new service would list a view. */
export const customerIds = part({
  create: ({ store }) => ({
    async value(cursor: string | undefined, limit: number) {
      const after = streamName.customer(cursor === undefined ? '' : cursors.decode(cursor));
      const ids = (await store.listStreams(PREFIX, after, limit)).map(({ stream }) => stream.slice(PREFIX.length));
      const last = ids[limit - 1];
      return { ids, ...(last !== undefined && { nextCursor: cursors.encode(last) }) };
    },
  }),
});
