import type { Design } from '../design/design.ts';
import { flatten, partsOf } from '../design/lookups.ts';
import { traitsOf, type Finding } from './observed.ts';

/**
 * A system starts, unless it has a misspelt field.
 * @param refusal why its declaration was refused, if it was.
 */
export function judgeDeclaration(design: Design, hasMisspelt: boolean, refusal: string | undefined): Finding[] {
  if (hasMisspelt === (refusal !== undefined)) return [];
  return refusal === undefined
    ? [{ oracle: 'a-misspelt-field-is-refused', part: design.misspelt!, detail: 'the system starts' }]
    : [{ oracle: 'a-valid-system-starts', part: '', detail: refusal }];
}

/** A second edition may be refused only if it would give stored data another meaning without saying so. */
export function judgeRefusedRelease(design: Design, refusal: string): Finding[] {
  const steps = partsOf(design, 'saga').flatMap((saga) => flatten(saga.steps));
  const changes = [...design.parts, ...steps].flatMap((item) => ('change' in item ? [String(item.change)] : []));
  if (design.discount?.change || changes.includes('reweighed') || changes.includes('other-fee')) return [];
  const traits = traitsOf({ linted: changes.includes('linted') });
  return [{ oracle: 'a-harmless-release-starts', part: '', detail: refusal, traits }];
}
