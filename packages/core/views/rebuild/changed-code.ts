import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { ingredientOfOption, ingredientsOfHandlers } from '../../parts/code/derivation.ts';
import {
  describeRebuild,
  judgeCode,
  ownEventsAmong,
  refuseChange,
  type DeclaredCode,
} from '../../parts/code/history.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import type { RunningView } from '../running-view.ts';
import { dropIfUnusedSince, isEmpty, type Generations } from './generations.ts';
import { wouldLackEvents } from './lost-events.ts';

/** Collects all that decides a view's rows. */
export function codeOf({ view, service }: Pick<RunningView, 'view' | 'service'>): DeclaredCode {
  const { handlers, key, events, personal } = view.fold;
  return {
    revision: view.revision,
    ingredients: [
      ...ingredientsOfHandlers(handlers, [key, ...Object.keys(view.row.shape)]),
      ingredientOfOption('key', key),
      ingredientOfOption('set of personal fields', personal.map(({ name }) => name).sort()),
    ],
    ownEvents: ownEventsAmong(events, service),
  };
}

/**
 * Makes sure that this process does not go on with rows that other code has made. Under `tradewind start` it drops such rows,
 * if the log can bring them back.
 * @returns the generations that are left
 * @throws CodedError `declaration-invalid`
 */
export async function checkCode(running: RunningView, stored: Generations): Promise<Generations> {
  if (isEmpty(stored)) return stored;
  const { view, catalogues, runtime } = running;
  const declared = codeOf(running);
  const [verdict, indexes] = [judgeCode(stored.code, declared), describeOtherIndexes(view, stored)];
  const what = indexes ? `it is stored with ${indexes}` : verdict.type === 'changed' && verdict.what;
  if (what && running.rebuildsChanged && !(await wouldLackEvents(running, view.fold.folds))) {
    runtime.logger.warn({ code: 'declaration-doubtful' }, describeRebuild(view, what));
    return catalogues.change((is) => dropIfUnusedSince(is, Infinity));
  }
  if (indexes)
    throw declarationErrors.error(
      'declaration-invalid',
      `version ${view.version} of the view ${view.name} is stored with ${indexes}: raise its version to change that`,
      { cause: view.declaredAt },
    );
  if (verdict.type === 'changed') refuseChange(view, verdict);
  if (verdict.history === stored.code) return stored;
  return catalogues.change((is) => {
    const again = judgeCode(is.code, declared);
    return again.type === 'changed' ? refuseChange(view, again) : { ...is, code: again.history };
  });
}

function describeOtherIndexes({ by, indexes }: RunningView['view'], stored: Generations): string | undefined {
  if (stored.by.toSorted().join() !== by.toSorted().join()) return `by: [${stored.by.join(', ')}]`;
  if ((stored.indexes ?? []).join() === indexNamesOf(indexes).join()) return undefined;
  return stored.indexes ? `the indexes [${stored.indexes.join(', ')}]` : 'no sort, search or totals';
}
