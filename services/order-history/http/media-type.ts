import { Problem } from 'tradewind';

const offeredMediaTypes = ['application/json', 'text/plain'] as const;
export type MediaType = (typeof offeredMediaTypes)[number];

interface MediaRange {
  type: string;
  quality: number;
}

/**
 * Returns the offered media type that an Accept header (RFC 9110) prefers; JSON if it has no preference.
 * @throws Problem `not-acceptable`
 */
export function negotiateMediaType(header: string | undefined): MediaType {
  const ranges = (header ?? '*/*').split(',').map(parseMediaRange);
  const liked = offeredMediaTypes.map((type) => ({ type, quality: findQuality(type, ranges) }));
  const best = liked.reduce((one, other) => (other.quality > one.quality ? other : one));
  if (best.quality <= 0) throw new Problem('not-acceptable', `Accept ${offeredMediaTypes.join(' or ')}.`);
  return best.type;
}

function parseMediaRange(text: string): MediaRange {
  const [type = '', ...parameters] = text
    .toLowerCase()
    .split(';')
    .map((part) => part.trim());
  const quality = Number(parameters.find((part) => part.startsWith('q='))?.slice(2) ?? 1);
  return { type, quality: Number.isNaN(quality) ? 0 : quality };
}

/** Returns a media type's quality in an Accept header. The most specific range that matches decides. */
function findQuality(type: MediaType, ranges: MediaRange[]): number {
  const group = `${type.slice(0, type.indexOf('/'))}/*`;
  for (const wanted of [type, group, '*/*']) {
    const range = ranges.find((each) => each.type === wanted);
    if (range) return range.quality;
  }
  return 0;
}
