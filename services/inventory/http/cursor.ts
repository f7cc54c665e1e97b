import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { id } from 'tradewind';

const PREFIX = 'product:';

/** The pagination cursor of products, which holds the id of the last one on a page. */
export const productCursor = createCursorCodec<string>({
  write: (productId) => `${PREFIX}${productId}`,
  read: (text) => (text.startsWith(PREFIX) ? id.safeParse(text.slice(PREFIX.length)).data : undefined),
});
