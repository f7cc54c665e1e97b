import { z } from 'zod';

// Records hold the patterns and digests of zod's own formats. zod rewrites some of them from one version to the next, which must not
// look like a change of a contract. So a description spells them as the first records did.

type Keywords = Record<string, unknown>;

/** The formats that mean no more than their patterns. */
export const PATTERN_FORMATS = /^(regex|starts_with|ends_with|includes|lowercase|uppercase)$/;

/** Returns a pattern without its anchors, as it stands within other patterns. */
const bodyOf = ({ source }: RegExp) => source.slice(1, -1);

const UUID = bodyOf(z.regexes.uuid());
const IPV6 =
  '((G:){7}G|(G:){1,7}:|(G:){1,6}:G|(G:){1,5}(:G){1,2}|(G:){1,4}(:G){1,3}|(G:){1,3}(:G){1,4}|(G:){1,2}(:G){1,5}|G:((:G){1,6})|:((:G){1,7}|:))';

const SPELLINGS: [today: string, recorded: string][] = [
  [UUID, UUID.replace('[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12}', 'ffffffff-ffff-ffff-ffff-ffffffffffff')],
  [bodyOf(z.regexes.ipv6), IPV6.replaceAll('G', '[0-9a-fA-F]{1,4}')],
];

/** The digests of the function that tests a format's pattern, and of `slugify`. */
const DIGESTS = new Map([
  ['c8f07235', '31de0978'],
  ['688f4071', '5c37d639'],
]);

export function digestAsRecorded(digest: string): string {
  return DIGESTS.get(digest) ?? digest;
}

/** Gives the JSON Schema of a text the patterns and the format that records have for these checks. */
export function spellAsRecorded(node: Keywords & { allOf?: Keywords[] }, checks: Keywords[] = []): void {
  for (const each of [node, ...(node.allOf ?? [])])
    for (const [today, recorded] of SPELLINGS)
      if (typeof each.pattern === 'string') each.pattern = each.pattern.replaceAll(today, recorded);
  const { format } = checks.findLast(({ check }) => check === 'string_format') ?? {};
  if (format === 'regex') delete node.format;
  else if (PATTERN_FORMATS.test(String(format))) node.format = format;
}
