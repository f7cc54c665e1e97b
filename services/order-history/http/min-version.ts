import { z } from 'tradewind';

const version = z.coerce
  .number()
  .int()
  .min(1)
  .max(2 ** 31 - 1);

/** An order's entity tag is its version, then a dot and a digest of 22 characters. The digest may be left out. */
const TAG = String.raw`[1-9][0-9]{0,8}(?:\.[A-Za-z0-9_-]{22})?`;
const entityTag = z
  .string()
  .regex(new RegExp(`^(?:W/)?(?:"${TAG}"|${TAG})$`))
  .transform((tag) => Number(/\d+/.exec(tag)?.[0]));

const HINT = "must be a version of 1 or more, or an order's ETag";

/** Strips the coding that a compressing proxy, such as Apache, may append to an entity tag. */
function withoutCoding(given: unknown): unknown {
  return typeof given === 'string' ? given.replace(/(?<=\.[\w-]{22})--?(gzip|br|zstd|deflate)(?="?$)/, '') : given;
}

/** The query parameter `minVersion`: a version of an order, or an entity tag that names one. */
export const minVersion = z.preprocess(withoutCoding, z.union([version, entityTag], HINT)).meta({
  description:
    "Wait until the view shows at least this version of the order's stream: the `version` in the answer to a change, or the order's `ETag`, with or without its quotes.",
});
