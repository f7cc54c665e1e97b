import { ingredientOfOption, ingredientsOfHandlers } from '../parts/code/derivation.ts';
import { ownEventsAmong, type DeclaredCode } from '../parts/code/history.ts';
import type { RunningView } from './running-view.ts';

/** Collects all that decides a view's rows. */
export function codeOf({ view, service }: Pick<RunningView, 'view' | 'service'>): DeclaredCode {
  const { handlers, key, appendsTo, events, personal } = view.fold;
  return {
    revision: view.revision,
    ingredients: [
      ...ingredientsOfHandlers(handlers, [key, ...Object.keys(view.row.shape)]),
      ingredientOfOption('key', appendsTo === undefined ? key : { appendsTo }),
      ingredientOfOption('set of personal fields', personal.map(({ name }) => name).sort()),
    ],
    ownEvents: ownEventsAmong(events, service),
  };
}
