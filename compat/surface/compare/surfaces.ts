import type { JsonObject } from '@tradewind/evolution/json.ts';
import { kinds, type Break, type Difference, type Part, type Surface } from '../surface.ts';
import { describeInSchema, isBreaking, type Finding } from './differ-findings.ts';
import { prepareDocument, wrapSchemas } from './differ-input.ts';
import { compareFacts } from './facts.ts';

/** Finds the changes between two OpenAPI documents. */
export type Differ = (before: JsonObject, after: JsonObject) => Promise<Finding[]>;

/** Lists the ways in which today's surface falls short of a release's. Kinds that were not read today are left out. */
export async function findBreaks(release: string, recorded: Surface, today: Surface, differ: Differ): Promise<Break[]> {
  const breaks: Break[] = [];
  for (const kind of kinds) {
    const [before, now] = [recorded[kind], today[kind]];
    if (!before || !now) continue;
    const differences = [
      ...compareFacts(before.facts ?? {}, now.facts ?? {}),
      ...(await compareSchemas(before, now, differ)),
      ...(await compareApis(before, now, differ)),
    ];
    const distinct = new Map(differences.map((each) => [`${each.what}: ${each.how}`, each]));
    breaks.push(...[...distinct.values()].map((each) => ({ release, kind, ...each })));
  }
  return breaks;
}

async function compareSchemas({ schemas: before }: Part, { schemas: now = {} }: Part, differ: Differ) {
  if (!before) return [];
  const findings = await differ(prepareDocument(wrapSchemas(before)), prepareDocument(wrapSchemas(now)));
  return findings
    .filter(isBreaking)
    .map((finding) => ({ what: finding.path?.slice(1) ?? '', how: plain(describeInSchema(finding)) }));
}

/**
 * Compares OpenAPI documents. A service's document is recorded without its public operations. Today's is merged with
 * the gateway's, since an operation may have become public since the release.
 */
async function compareApis({ apis: before = {} }: Part, { apis: now = {} }: Part, differ: Differ) {
  const differences: Difference[] = [];
  for (const [service, document] of Object.entries(before)) {
    const findings = await differ(prepareDocument(document), prepareDocument(now.gateway ?? {}, now[service] ?? {}));
    const prefix = service === 'gateway' ? [] : [service];
    for (const { operation, path, text } of findings.filter(isBreaking))
      differences.push({ what: [...prefix, operation, path].join(' '), how: plain(text) });
  }
  return differences;
}

function plain(text: string): string {
  return text.replaceAll('`', '');
}
