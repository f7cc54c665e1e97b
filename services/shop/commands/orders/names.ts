import { apiPath, type OperatorApi } from '@tradewind/cli/index.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';

/** Returns the display name for an id. */
export type NameOf = (id: string) => string;

/** Matches the hashed id of a name that is too long to be encoded. */
const HASHED = /^-\.[\w-]{43}$/;

/** Fetches the names of hashed ids, which cannot be decoded. If that fails, the id is shown. */
export async function fetchNames(
  api: OperatorApi,
  ids: { customers?: string[]; products?: string[] },
): Promise<NameOf> {
  const names = new Map<string, string>();
  for (const [collection, all] of Object.entries(ids))
    for (const id of new Set(all.filter((each) => HASHED.test(each)))) {
      const reply = await api.send({ method: 'GET', path: apiPath`/${collection}/${id}` }).catch(() => undefined);
      if (reply?.status !== 200) break;
      names.set(id, (reply.body as { name: string }).name);
    }
  return (id) => names.get(id) ?? readableId(id);
}
