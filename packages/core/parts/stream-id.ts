import { Refusal } from '@tradewind/messages/decider.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';

/**
 * Maximum size of an id. Ids become part of the names of streams, commands and receipts, which brokers and stores
 * limit.
 */
export const MAX_ID_BYTES = 128;

export const ID_RULE = `An id is a text of 1 to ${MAX_ID_BYTES} bytes without slashes and control characters.`;

/** An id must be usable as a URL path segment, or its aggregate could be written but never read. */
const FITS_A_PATH = /^(?!\.\.?$)[^\p{Cc}/\\]+$/u;

export function isStreamId(id: unknown): id is string {
  return typeof id === 'string' && FITS_A_PATH.test(id) && id.isWellFormed() && Buffer.byteLength(id) <= MAX_ID_BYTES;
}

/** Returns the scoped id of a tenant's thing; undefined if `id` is no id. The tenant's name counts towards the size. */
export function toStreamId(tenant: string | undefined, id: unknown): string | undefined {
  const fits = isStreamId(id) && Buffer.byteLength(id) + (tenant?.length ?? 0) <= MAX_ID_BYTES;
  return fits ? scopedId(tenant, id) : undefined;
}

/**
 * Reads and validates the stream id in a field of a message.
 * @returns the id, scoped by the tenant.
 * @throws Refusal `id-invalid`
 */
export function readStreamId(data: unknown, field: string, tenant?: string): string {
  const id = toStreamId(tenant, (data as Record<string, unknown>)[field]);
  if (id === undefined) throw new Refusal('id-invalid', `${field} is not a valid id. ${ID_RULE}`);
  return id;
}

/** The names of the fields of `Data` that hold a string. One may be optional, since a route makes an id that is left out. */
export type TextField<Data> = {
  [Field in keyof Data & string]: NonNullable<Data[Field]> extends string ? Field : never;
}[keyof Data & string];
